// The file system and the clock of users' SQL. It opens no real file. SQLite's temporary files, for sorting and the like, are in
// memory and limited in size. The time is whatever the simulation sets.

import CSQLite
import Storage

/// A SQLite VFS for one database.
final class SandboxVFS {
  static let largestTemporaryFile = 256 << 20
  /// Simulated time starts at 2026-01-01 00:00:00 UTC, in milliseconds since Julian day 0.
  private static let epoch: Int64 = 212_633_985_600_000

  /// What `'now'` means, in simulated nanoseconds.
  var now: Int64 = 0
  let name: String
  private let vfs = UnsafeMutablePointer<sqlite3_vfs>.allocate(capacity: 1)
  private let nameBytes: UnsafeMutableBufferPointer<CChar>

  init() {
    _ = SimulatedVFS.ready
    name = "sandbox-\(UInt(bitPattern: vfs))"
    nameBytes = .allocate(capacity: name.utf8CString.count)
    _ = nameBytes.initialize(from: name.utf8CString)
    vfs.initialize(to: sqlite3_vfs_find(nil).pointee)
    vfs.pointee.zName = UnsafePointer(nameBytes.baseAddress)
    vfs.pointee.pAppData = Unmanaged.passUnretained(self).toOpaque()
    vfs.pointee.szOsFile = Int32(MemoryLayout<TemporaryFile>.size)
    vfs.pointee.xDlOpen = { _, _ in nil }
    vfs.pointee.xDelete = { _, _, _ in SQLITE_OK }
    vfs.pointee.xCurrentTimeInt64 = { vfs, result in
      guard let owner = vfs?.pointee.pAppData else { return SQLITE_ERROR }
      let now = Unmanaged<SandboxVFS>.fromOpaque(owner).takeUnretainedValue().now
      result?.pointee = SandboxVFS.epoch + now / 1_000_000
      return SQLITE_OK
    }
    vfs.pointee.xOpen = { _, name, file, _, _ in
      file?.pointee.pMethods = nil
      guard name == nil, let file else { return SQLITE_CANTOPEN }
      UnsafeMutableRawPointer(file).storeBytes(
        of: TemporaryFile(
          base: sqlite3_file(pMethods: TemporaryFile.methods), content: .passRetained(.init())),
        as: TemporaryFile.self)
      return SQLITE_OK
    }
    sqlite3_vfs_register(vfs, 0)
  }

  deinit {
    sqlite3_vfs_unregister(vfs)
    vfs.deallocate()
    nameBytes.deallocate()
  }
}

/// An open file as SQLite holds it.
private struct TemporaryFile {
  final class Content { var bytes: [UInt8] = [] }

  let base: sqlite3_file
  let content: Unmanaged<Content>

  static func content(of file: UnsafeMutablePointer<sqlite3_file>?) -> Unmanaged<Content> {
    unsafeBitCast(file, to: UnsafePointer<TemporaryFile>.self).pointee.content
  }

  nonisolated(unsafe) static let methods: UnsafePointer<sqlite3_io_methods> = {
    var methods = sqlite3_io_methods()
    methods.iVersion = 1
    methods.xClose = { file in
      TemporaryFile.content(of: file).release()
      return SQLITE_OK
    }
    methods.xRead = { file, buffer, count, offset in
      let target = UnsafeMutableRawBufferPointer(start: buffer, count: Int(count))
      let bytes = TemporaryFile.content(of: file).takeUnretainedValue().bytes
      let found = bytes.dropFirst(Int(offset)).prefix(Int(count))
      target.initializeMemory(as: UInt8.self, repeating: 0)
      found.withUnsafeBytes { target.copyMemory(from: $0) }
      return found.count == count ? SQLITE_OK : SQLITE_IOERR | 2 << 8
    }
    methods.xWrite = { file, buffer, count, offset in
      let content = TemporaryFile.content(of: file).takeUnretainedValue()
      let range = Int(offset)..<Int(offset) + Int(count)
      guard range.upperBound <= SandboxVFS.largestTemporaryFile else { return SQLITE_FULL }
      content.bytes += repeatElement(0, count: max(0, range.upperBound - content.bytes.count))
      content.bytes.replaceSubrange(
        range, with: UnsafeRawBufferPointer(start: buffer, count: Int(count)))
      return SQLITE_OK
    }
    methods.xTruncate = { file, size in
      let content = TemporaryFile.content(of: file).takeUnretainedValue()
      content.bytes.removeLast(max(0, content.bytes.count - Int(size)))
      return SQLITE_OK
    }
    methods.xFileSize = { file, size in
      size?.pointee = Int64(TemporaryFile.content(of: file).takeUnretainedValue().bytes.count)
      return SQLITE_OK
    }
    methods.xSync = { _, _ in SQLITE_OK }
    methods.xLock = { _, _ in SQLITE_OK }
    methods.xUnlock = { _, _ in SQLITE_OK }
    methods.xCheckReservedLock = { _, _ in SQLITE_OK }
    methods.xFileControl = { _, _, _ in SQLITE_NOTFOUND }
    methods.xSectorSize = { _ in 4096 }
    methods.xDeviceCharacteristics = { _ in 0 }
    let pointer = UnsafeMutablePointer<sqlite3_io_methods>.allocate(capacity: 1)
    pointer.initialize(to: methods)
    return UnsafePointer(pointer)
  }()
}
