// Applies the rollback journal or the write-ahead log of a SQLite database, which are part of its contents.
//
// SQLite recovers a database when it opens it, and changes its files in doing so. It therefore opens a private copy here.

import Foundation
import Relational

/// The files beside a SQLite database.
enum SQLiteJournals {
  private static let suffixes: [String] = ["-journal", "-wal"]
  /// The first bytes of a rollback journal. They are also its last if it names a super-journal.
  private static let journalMagic: [UInt8] = [0xd9, 0xd5, 0x05, 0xf9, 0x20, 0xa1, 0x63, 0xd7]

  /// Returns the database with its committed transactions, and no others.
  ///
  /// - Parameters:
  ///   - database: The contents of the main file.
  ///   - path: Its path without symbolic links.
  ///   - read: Returns the contents of a file.
  static func committed(
    _ database: [UInt8], at path: String, mostBytes: Int,
    read: (String) throws(SQLError) -> [UInt8]
  ) throws(SQLError) -> [UInt8] {
    var files: [String: [UInt8]] = [:]
    for suffix in suffixes where FileManager.default.fileExists(atPath: path + suffix) {
      do { files[suffix] = try read(path + suffix) } catch {
        throw SQLError("\(path + suffix) is part of the database: \(error.message)")
      }
    }
    guard files.values.contains(where: { !$0.isEmpty }) else { return database }
    // Recovery would look for the super-journal among the user's files, and delete it.
    guard files["-journal"]?.suffix(journalMagic.count).elementsEqual(journalMagic) != true else {
      throw SQLError(
        "\(path)-journal has an unfinished transaction on several databases; open the database with sqlite3 to recover it"
      )
    }
    guard try read(path) == database else {
      throw SQLError(
        "a program is writing to the database; pass a copy from `sqlite3 FILE '.backup COPY'`")
    }
    files[""] = database
    var template: [CChar] = Array(
      FileManager.default.temporaryDirectory.appending(path: "splitbrain-XXXXXX").path.utf8CString)
    guard mkdtemp(&template) != nil else {
      throw SQLError("cannot create a temporary folder to recover the database")
    }
    let folder: String = String(
      decoding: template.dropLast().map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let copy: String = folder + "/copy"
    for (suffix, bytes) in files {
      do { try Data(bytes).write(to: URL(fileURLWithPath: copy + suffix)) } catch {
        throw SQLError("cannot copy the database to recover it: \(error.localizedDescription)")
      }
    }
    return try DatabaseFile.recovered(copyAt: copy, mostBytes: mostBytes)
  }
}
