// Files and logs for the tests of audits.

import Foundation
import Splitbrain

/// A temporary folder.
final class Folder {
  let path = NSTemporaryDirectory() + "splitbrain-audit-" + UUID().uuidString

  deinit { try? FileManager.default.removeItem(atPath: path) }

  @discardableResult func write(_ name: String, _ text: String) throws -> String {
    try write(name, bytes: Array(text.utf8))
  }

  @discardableResult func write(_ name: String, bytes: [UInt8]) throws -> String {
    let url = URL(fileURLWithPath: "\(path)/\(name)")
    try FileManager.default.createDirectory(
      at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
    try Data(bytes).write(to: url)
    return url.path
  }
}

/// A stderr log. Each entry is a process and a statement, or a message that starts with its severity.
func log(_ entries: [(Int, String)]) -> String {
  entries.map { process, text in
    let message = text.contains(":  ") ? text : "LOG:  statement: \(text)"
    return "2026-03-01 09:00:00.000 UTC [\(process)] \(message.replacing("\n", with: "\n\t"))\n"
  }.joined()
}

/// A log in which one connection runs transactions, each given as its statements.
func log(transactions: [[String]]) -> String {
  log(transactions.flatMap { ["BEGIN"] + $0 + ["COMMIT"] }.map { (1, $0) })
}

/// An audit under pglogical. With a log, its sequences are interleaved.
func audit(
  _ schema: String, data: String? = nil, log: String? = nil,
  _ change: (inout AuditOptions) throws -> Void = { _ in }
) throws -> Audit {
  let folder = Folder()
  var options = AuditOptions()
  options.presets = ["pglogical"]
  options.settings = log == nil ? [] : ["strategy.sequences=interleaved"]
  options.log = try log.map { try folder.write("postgresql.log", $0) }
  options.data = try data.map { try folder.write("data.sql", $0) }
  try change(&options)
  return try withExtendedLifetime(folder) {
    try Audit(SchemaSource(text: schema), options, catalog: .standard)
  }
}

extension Audit {
  func outcomes(_ race: AuditCase.Race) -> [AuditOutcome] {
    findings.flatMap(\.trials).filter { $0.race == race }.map(\.outcome)
  }

  /// The outcome of each pair that is not preserved, by the names of its types.
  var openPairs: [[String]: AuditOutcome] {
    Dictionary(
      uniqueKeysWithValues: pairs.filter { $0.worst.counts && $0.outcome != .preserved }.map {
        pair in
        (pair.types.map { transactionTypes[$0].name }.sorted(), pair.outcome)
      })
  }
}

/// The verdict of a scenario's run.
func verdict(of scenario: String?) throws -> Validity {
  let loaded = try Scenario.load((scenario ?? "").utf8, file: "replay.yaml")[0]
  return try Runner.run(loaded, seed: loaded.seed).run.verdict
}
