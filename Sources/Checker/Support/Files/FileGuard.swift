// Protects the user's files from a command's output. Code that opens an input records it here, and `WholeFile` consults this record
// before every write. A file is identified by its device and inode, so links and other spellings of a path do not matter.

import Synchronization

#if canImport(Darwin)
  import Darwin
#elseif canImport(Musl)
  import Musl
#else
  import Glibc
#endif

/// The inputs of this process. It does nothing until `enable` is called, because a library's user may rewrite a file on purpose.
package enum FileGuard {
  private struct Identity: Hashable {
    let device: dev_t
    let inode: ino_t

    /// Returns nil unless the path leads to a regular file. `-` is standard input.
    init?(_ path: String) {
      var status = stat()
      guard (path == "-" ? fstat(STDIN_FILENO, &status) : stat(path, &status)) == 0,
        status.st_mode & S_IFMT == S_IFREG
      else { return nil }
      (device, inode) = (status.st_dev, status.st_ino)
    }
  }

  private struct State {
    var inputs: Set<Identity> = []
    let onInput: @Sendable () -> Void
    let onBackup: @Sendable (_ path: String, _ backup: String) -> Void
  }

  private static let state = Mutex<State?>(nil)

  /// Starts to protect inputs, and to back up scenario files before they are replaced.
  ///
  /// - Parameter onInput: Called after each input is recorded.
  package static func enable(
    onInput: @escaping @Sendable () -> Void,
    onBackup: @escaping @Sendable (_ path: String, _ backup: String) -> Void
  ) {
    state.withLock { $0 = State(onInput: onInput, onBackup: onBackup) }
  }

  /// Records a file that the command reads. `-` is standard input.
  package static func recordInput(_ path: String) {
    guard let identity = Identity(path) else { return }
    let onInput = state.withLock { state in
      state?.inputs.insert(identity)
      return state?.onInput
    }
    onInput?()
  }

  /// Whether a path leads to a recorded input.
  package static func isInput(_ path: String) -> Bool {
    guard let identity = Identity(path) else { return false }
    return state.withLock { $0?.inputs.contains(identity) == true }
  }

  /// Copies a file to the first unused name of `PATH.bak`, `PATH.bak.2` and so on, unless replacing it loses nothing.
  static func backUp(_ path: String, before new: UnsafeRawBufferPointer) throws(FileFailure) {
    guard let onBackup = state.withLock({ $0?.onBackup }) else { return }
    let file = open(path, O_RDONLY)
    guard file >= 0 else { throw FileFailure(.make, path) }
    defer { close(file) }
    var status = stat()
    guard fstat(file, &status) == 0, let old = FileBytes.contents(file) else {
      throw FileFailure(.make, path)
    }
    if old.isEmpty || old.elementsEqual(new) { return }
    for number in 1... {
      let backup = path + ".bak" + (number == 1 ? "" : ".\(number)")
      // Reserves the name, even against another process.
      let reserved = open(backup, O_WRONLY | O_CREAT | O_EXCL, status.st_mode & 0o777)
      if reserved < 0, errno == EEXIST { continue }
      guard reserved >= 0 else { throw FileFailure(.make, backup) }
      close(reserved)
      do { try WholeFile.write(old, to: backup) } catch {
        unlink(backup)
        throw error
      }
      return onBackup(path, backup)
    }
  }
}
