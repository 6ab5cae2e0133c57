// Runs the audits in the folder Cases. Cases/README.md describes their form.

import Foundation
import Splitbrain
import TestSupport
import Testing

struct AuditCaseFile: Sendable, CustomTestStringConvertible {
  let testDescription: String
  var sections: [String: [String]]

  static func all() throws -> [AuditCaseFile] {
    let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appending(
      path: "Cases")
    let names = try FileManager.default.contentsOfDirectory(atPath: folder.path)
    return try names.filter { $0.hasSuffix(".txt") }.sorted().flatMap { name in
      var (shared, cases, section) = ([String: [String]](), [AuditCaseFile](), "")
      for line in try String(contentsOf: folder.appending(path: name), encoding: .utf8).split(
        separator: "\n")
      {
        if line.hasPrefix("=== ") {
          cases.append(
            AuditCaseFile(testDescription: "\(name): \(line.dropFirst(4))", sections: shared))
        } else if line.hasPrefix("--- ") {
          section = String(line.dropFirst(4))
          if cases.isEmpty {
            shared[section] = []
          } else {
            cases[cases.count - 1].sections[section] = []
          }
        } else if !line.hasPrefix("# ") {
          if cases.isEmpty {
            shared[section]?.append(String(line))
          } else {
            cases[cases.count - 1].sections[section]?.append(String(line))
          }
        }
      }
      return cases
    }
  }

  func text(_ name: String) -> String? { sections[name].map { $0.map { $0 + "\n" }.joined() } }

  var logText: String? {
    sections["log"]?.map { line in
      guard let (_, process, text) = line.wholeMatch(of: /(\d+)> (.*)/)?.output else {
        return line + "\n"
      }
      return log([(Int(process) ?? 0, String(text))])
    }.joined()
  }

  func pairs(_ name: String) -> [(key: String, value: String)] {
    (sections[name] ?? []).map { line in
      let key = line.prefix { $0 != ":" }
      return (String(key), String(line.dropFirst(key.count + 2)))
    }
  }

  func apply(to options: inout AuditOptions) throws {
    for (key, value) in pairs("options") {
      switch key {
      case "preset": (options.presets, options.settings) = ([value], [])
      case "set": options.settings.append(value)
      case "rollout": options.rollout = MigrationRollout(rawValue: value)
      case "regions": options.regions = value.components(separatedBy: ",")
      default:
        options.assumptions[
          keyPath: try #require(AuditAssumptions.lists.first { $0.name == key }).path
        ].append(value)
      }
    }
  }

  func check(_ found: [String: [String]]) throws {
    #expect(pairs("expect").contains { $0.key == "verdict" })
    for (key, value) in pairs("expect") {
      let isWanted = !key.hasPrefix("no ")
      let lines = try #require(found[String(key.dropFirst(isWanted ? 0 : 3))])
      let isPresent = lines.contains {
        ["verdict", "understood"].contains(key) ? $0 == value : value.isEmpty || $0.contains(value)
      }
      #expect(
        isPresent == isWanted, "\(key): \(value), but \(found.filter { $0.key != "irrelevant" })")
    }
  }
}

@Suite struct CaseFileTests {
  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 25, optimizedOneIn: 4,
      of: try AuditCaseFile.all().filter { $0.text("migration") != nil }))
  func migrations(_ file: AuditCaseFile) throws {
    var options = AuditOptions()
    options.presets = ["pglogical"]
    try file.apply(to: &options)
    let result = try MigrationAudit(
      SchemaSource(text: file.text("schema") ?? ""),
      migration: SchemaSource(text: file.text("migration") ?? ""), options, catalog: .standard)
    let plan = result.products[0].procedure?.plan
    let steps = (plan?.steps ?? []).map { $0.text + " " + $0.script.replacing("\n", with: " ") }
    try file.check([
      "verdict": [result.verdict.rawValue], "worst": [result.worst?.rawValue ?? "none"],
      "way": [plan?.way.id ?? "none"],
      "gap": result.gaps.map { "\($0.subject): \($0.reason)" },
      "step": steps + (plan?.assumptions ?? []),
    ])
    if let whole = result.scenario(of: result.products[0], name: "whole") {
      #expect(try verdict(of: whole) == .holds)
      #expect(!whole.contains("without writes"))
    }
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 6, optimizedOneIn: 2,
      of: try AuditCaseFile.all().filter { $0.text("migration") == nil })) func audits(
      _ file: AuditCaseFile
    ) throws
  {
    let result = try audit(
      try #require(file.text("schema")), data: file.text("data"), log: file.logText
    ) { options in
      try file.apply(to: &options)
    }
    let found: [String: [String]] = [
      "verdict": [result.verdict.rawValue],
      "understood": result.coverage.map { ["\($0.replayed) of \($0.committed)"] } ?? [],
      "gap": result.gaps.map { "\($0.subject): \($0.reason)" },
      "warning": result.warnings.map { "\($0.rule): \($0.subjects.joined(separator: ", "))" },
      "irrelevant": result.ledger.entries.filter { $0.fate == .irrelevant }.map(\.reason),
      "hazard": result.hazards.flatMap { finding in
        finding.trials.filter(\.isBlocking).map {
          "\(finding.table): \(finding.subject): \($0.race.id): \($0.outcome.rawValue), by \($0.mechanism.rawValue)"
        }
      },
    ]
    try file.check(found)
    #expect(!result.gaps.contains { $0.reason.contains("please report") })
  }
}
