// Files that appear whole or not at all: written beside their place under another name, synced, then
// renamed (Pillai et al., "All File Systems Are Not Created Equal", 2014, section 2: the update protocol
// that survives). What goes wrong says whether nothing could be made there or writing failed, since
// scripts tell the two apart.

#if canImport(Darwin)
  import Darwin
#elseif canImport(Musl)
  import Musl
#else
  import Glibc
#endif

/// A file or folder that could not be made, or not be written: the environment's failure, not ours.
package struct FileFailure: Error, Sendable, CustomStringConvertible {
  /// What could not be done.
  package enum Kind: Sendable { case make, write }
  package let kind: Kind
  package let path: String
  /// As the operating system says it.
  package let reason: String

  package init(_ kind: Kind, _ path: String, reason: String) {
    self.kind = kind
    self.path = path
    self.reason = reason
  }

  /// The failure of the last system call.
  init(_ kind: Kind, _ path: String) {
    self.init(kind, path, reason: String(cString: strerror(errno)))
  }

  package var description: String {
    "\(path): cannot be \(kind == .make ? "created" : "written"): \(reason)"
  }
}

/// Files that appear whole or not at all.
package enum WholeFile {
  /// When a file that is about to be replaced gets a backup from `FileGuard`.
  package enum Backup { case always, ifYAML, never }

  /// Writes a text. Text for standard output or standard error is escaped for a terminal.
  package static func write(
    _ text: String, to path: String, backup: Backup = .ifYAML
  ) throws(FileFailure) {
    let isShown = [STDOUT_FILENO, STDERR_FILENO].contains(stream(named: path) ?? -1)
    let text = isShown ? Escape.terminal(text, keepsLines: true) : text
    try write(Array(text.utf8), to: path, backup: backup)
  }

  /// Writes bytes.
  package static func write(
    _ bytes: [UInt8], to path: String, backup: Backup = .ifYAML
  ) throws(FileFailure) {
    let failure: FileFailure? = bytes.withUnsafeBytes { bytes in
      do throws(FileFailure) { try write(bytes, to: path, backup: backup) } catch { return error }
      return nil
    }
    if let failure { throw failure }
  }

  /// Writes bytes; whatever was there before is there still if that fails.
  package static func write(
    _ bytes: UnsafeRawBufferPointer, to path: String, backup: Backup = .ifYAML
  ) throws(FileFailure) {
    guard !FileGuard.isInput(path) else {
      throw FileFailure(.make, path, reason: "it is an input of this command")
    }
    if let stream = stream(named: path) {
      let file = dup(stream)
      guard file >= 0 else { throw FileFailure(.make, path) }
      return try fill(file, bytes, path, isDevice: true)
    }
    // Through a symbolic link, so that the link stays one.
    let place = resolved(path)
    var status = stat()
    let isThere = stat(place, &status) == 0
    guard !isThere || status.st_mode & S_IFMT == S_IFREG else {
      // A device or a pipe cannot be replaced.
      let file = open(place, O_WRONLY)
      guard file >= 0 else { throw FileFailure(.make, path) }
      return try fill(file, bytes, path, isDevice: true)
    }
    let isYAML = [".yaml", ".yml"].contains(where: place.lowercased().hasSuffix)
    if isThere, backup == .always || backup == .ifYAML && isYAML {
      try FileGuard.backUp(path, before: bytes)
    }
    let temporary = place + ".\(getpid()).part"
    let file = PartialFiles.open(temporary)
    guard file >= 0 else { throw FileFailure(.make, path) }
    if isThere { fchmod(file, status.st_mode & 0o7777) }
    do throws(FileFailure) { try fill(file, bytes, path) } catch {
      PartialFiles.remove(temporary)
      throw error
    }
    if let reason = PartialFiles.finish(temporary, as: place) {
      throw FileFailure(.make, path, reason: String(cString: strerror(reason)))
    }
  }

  /// Makes a folder and those above it that are missing.
  package static func makeFolder(_ path: String) throws(FileFailure) {
    var made = path.hasPrefix("/") ? "/" : ""
    for part in path.split(separator: "/") {
      made += (made.isEmpty || made.hasSuffix("/") ? "" : "/") + part
      guard mkdir(made, 0o777) != 0, !isFolder(made) else { continue }
      if errno == EEXIST { errno = ENOTDIR }
      throw FileFailure(.make, made)
    }
  }

  /// Makes a folder, and finds out whether files can be written there: before hours of work, not after.
  package static func tryFolder(_ path: String) throws(FileFailure) {
    try makeFolder(path)
    try tryWriting("\(path)/.splitbrain", for: path)
  }

  /// The open stream that a path names. It may lead to a file, which others write to as well: that is added to, not replaced.
  package static func stream(named path: String) -> Int32? {
    switch path {
    case "/dev/stdout": return STDOUT_FILENO
    case "/dev/stderr": return STDERR_FILENO
    default:
      let folder = ["/dev/fd/", "/proc/self/fd/"].first { path.hasPrefix($0) }
      return folder.flatMap { Int32(path.dropFirst($0.count)) }
    }
  }

  /// Finds out whether a file can be written, and leaves what is there alone.
  package static func tryFile(_ path: String) throws(FileFailure) {
    if let stream = stream(named: path) {
      guard fcntl(stream, F_GETFD) >= 0 else { throw FileFailure(.make, path) }
      return
    }
    let place = resolved(path)
    var status = stat()
    if stat(place, &status) == 0, status.st_mode & S_IFMT != S_IFREG {
      guard status.st_mode & S_IFMT != S_IFDIR else {
        errno = EISDIR
        throw FileFailure(.make, path)
      }
      return
    }
    try tryWriting(place, for: path)
  }

  /// Writes a page to a file beside a place that is gone again.
  private static func tryWriting(_ place: String, for path: String) throws(FileFailure) {
    let probe = place + ".\(getpid()).probe"
    let file = PartialFiles.open(probe)
    guard file >= 0 else { throw FileFailure(.make, path) }
    // It needs no name to be written, and without one nothing stays of it, whatever ends us.
    PartialFiles.remove(probe)
    let page = [UInt8](repeating: 0, count: 4096)
    let failure: FileFailure? = page.withUnsafeBytes { bytes in
      do throws(FileFailure) { try fill(file, bytes, path) } catch { return error }
      return nil
    }
    if let failure { throw failure }
  }

  /// Writes all of it to an open file and closes that.
  private static func fill(
    _ file: Int32, _ bytes: UnsafeRawBufferPointer, _ path: String, isDevice: Bool = false
  ) throws(FileFailure) {
    var done = 0
    while done < bytes.count {
      let count = unsafeWrite(file, bytes, from: done)
      if count < 0, errno == EINTR { continue }
      guard count > 0 else {
        let failure = FileFailure(.write, path)
        close(file)
        throw failure
      }
      done += count
    }
    // Some file systems only now say that there is no room.
    guard isDevice || fsync(file) == 0 else {
      let failure = FileFailure(.write, path)
      close(file)
      throw failure
    }
    guard close(file) == 0 else { throw FileFailure(.write, path) }
  }

  private static func unsafeWrite(
    _ file: Int32, _ bytes: UnsafeRawBufferPointer, from start: Int
  ) -> Int {
    guard let base = bytes.baseAddress else { return 0 }
    #if canImport(Darwin)
      return Darwin.write(file, base + start, bytes.count - start)
    #elseif canImport(Musl)
      return Musl.write(file, base + start, bytes.count - start)
    #else
      return Glibc.write(file, base + start, bytes.count - start)
    #endif
  }

  private static func isFolder(_ path: String) -> Bool {
    let saved = errno
    defer { errno = saved }
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
  }

  /// What a path stands for if it is a symbolic link.
  private static func resolved(_ path: String) -> String {
    guard let real = realpath(path, nil) else { return path }
    defer { free(real) }
    return String(cString: real)
  }
}
