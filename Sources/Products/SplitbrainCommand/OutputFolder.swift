// A folder that commands fill repeatedly. A hidden manifest lists the files that they wrote, with checksums, so that a later command
// can remove its outdated files and no others.

import Foundation
import Splitbrain

/// A folder of generated files. Names are relative to the folder.
final class OutputFolder {
  private let path: String
  /// The checksum of each file that earlier commands wrote.
  private let earlier: [String: String]
  private lazy var earlierByFolder = Dictionary(grouping: earlier.keys.sorted()) { name in
    String(name.dropLast(name.reversed().prefix { $0 != "/" }.count))
  }
  /// The checksum of each file that this command wrote.
  private var written: [String: String] = [:]

  init(_ path: String) {
    self.path = path
    earlier = Self.readManifest(in: path)
  }

  /// Writes a file. A scenario that it replaces gets a backup, unless that is generated and unchanged.
  func write(_ bytes: [UInt8], named name: String) throws(FileFailure) {
    let needsBackup = name.hasSuffix(".yaml") && !isUnchanged(name)
    try WholeFile.write(bytes, to: "\(path)/\(name)", backup: needsBackup ? .always : .never)
    written[name] = bytes.checksum
  }

  /// Lists a file that other code has written.
  func adopt(_ name: String) { written[name] = checksum(of: name) }

  /// Returns the files of earlier commands in one subfolder.
  ///
  /// - Parameter prefix: The subfolder with a final slash, or empty for the folder itself.
  func earlierNames(withPrefix prefix: String = "") -> [String] { earlierByFolder[prefix] ?? [] }

  /// Removes those of the files that this command has not written. A file that is the user's work stays, with a warning.
  func removeOutdated(among names: [String]) {
    for name in names where written[name] == nil {
      let file = "\(path)/\(name)"
      guard FileManager.default.fileExists(atPath: file), !FileGuard.isInput(file) else { continue }
      if isUnchanged(name), unlink(file) == 0 { continue }
      Terminal.error(
        "\(file): warning: this file is not from this command. It may be your work, so it was not removed"
      )
    }
  }

  /// Updates the manifest. If that fails, later commands only warn about outdated files.
  func save() {
    guard !written.isEmpty || !earlier.isEmpty else { return }
    // Another process may have saved in the meantime.
    let entries = Self.readManifest(in: path).merging(written) { $1 }
      .filter { FileManager.default.fileExists(atPath: "\(path)/\($0.key)") }
    let lines = entries.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)\n" }
    try? WholeFile.write(lines.joined(), to: Self.manifest(in: path))
  }

  private func isUnchanged(_ name: String) -> Bool {
    earlier[name] != nil && earlier[name] == checksum(of: name)
  }

  private func checksum(of name: String) -> String? {
    FileManager.default.contents(atPath: "\(path)/\(name)").map { [UInt8]($0).checksum }
  }

  private static func manifest(in folder: String) -> String { "\(folder)/.splitbrain-files" }

  private static func readManifest(in folder: String) -> [String: String] {
    let text = (try? String(contentsOfFile: manifest(in: folder), encoding: .utf8)) ?? ""
    var checksums: [String: String] = [:]
    for line in text.utf8.split(separator: UInt8(ascii: "\n")) {
      let fields = line.split(separator: UInt8(ascii: " "), maxSplits: 1).map {
        String(decoding: $0, as: UTF8.self)
      }
      // A name must not lead out of the folder.
      if fields.count == 2, !fields[1].contains("../") { checksums[fields[1]] = fields[0] }
    }
    return checksums
  }
}
