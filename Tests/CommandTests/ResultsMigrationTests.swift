// Results files of earlier releases open and merge with every value in its own column.
//
// The files in Tests/Fixtures were written by released builds. Never regenerate them.

import Foundation
import Histories
import Reports
import Storage
import Scenarios
import TestSupport
import Testing

@testable import Experiments
@testable import ScenarioFile

@Suite struct ResultsMigrationTests {
  /// A row by column name. NULL values are omitted, so a missing column equals a column of NULLs.
  private typealias Values = [String: Datum]
  private typealias Tables = [String: Set<Values>]

  private static let tables = ["sweep", "designs"] + ResultsSchema.ofRuns
  private static let fixtures = Repository.root.appendingPathComponent("Tests/Fixtures").path
  private static let scenario = "\(fixtures)/results-bdd7cbb.yaml"
  /// Seeds 1 to 3, and seeds 3 and 4, of the same sweep.
  private static let first = "results-bdd7cbb.db"
  private static let second = "results-bdd7cbb-seeds-3-4.db"

  /// Returns the path of a copy of a fixture, changed by SQL statements.
  private func copy(_ fixture: String = first, applying sql: String = "") throws -> String {
    let path = Scratch.path(".db")
    try bytes("\(Self.fixtures)/\(fixture)").write(to: URL(fileURLWithPath: path))
    try Connection(path: path).execute(sql)
    return path
  }

  private func bytes(_ path: String) throws -> Data {
    try Data(contentsOf: URL(fileURLWithPath: path))
  }

  private func contents(_ connection: Connection) throws -> Tables {
    var tables: Tables = [:]
    for table in Self.tables {
      let statement = try connection.prepare("SELECT * FROM \(table)")
      var rows: Set<Values> = []
      try statement.each(connection) { row in
        rows.insert(
          Values(uniqueKeysWithValues: zip(statement.columns, row).filter { $1 != .null }))
        return true
      }
      tables[table] = rows
    }
    return tables
  }

  /// Reads a file with SQLite alone.
  private func contents(_ path: String) throws -> Tables { try contents(Connection(path: path)) }

  /// The expected result of merging both fixtures.
  private func union() throws -> Tables {
    let first = try contents(copy(applying: "UPDATE sweep SET seeds = 4"))
    let second = try contents(copy(Self.second, applying: "DELETE FROM sweep"))
    return first.merging(second) { $0.union($1) }
  }

  /// Runs `splitbrain merge` and returns the output file.
  private func merge(_ parts: String..., into out: String = Scratch.path(".db")) throws -> String {
    let result = try Tool.run(["merge"] + parts + ["--out", out])
    #expect(result.status == 0, "\(result.errors)")
    return out
  }

  private func version(_ path: String) throws -> Int? {
    Int(try Connection(path: path).rows("PRAGMA user_version")[0][0])
  }

  /// Returns a copy of a fixture with the columns of every table in reverse order.
  private func reversed(_ fixture: String) throws -> String {
    let path = try copy(fixture)
    let connection = try Connection(path: path)
    for name in Self.tables {
      let columns = try ResultsTable(name, of: connection).columns
      let key = columns.filter(\.isKey).map(\.sql).joined(separator: ", ")
      let definitions =
        columns.reversed().map { "\($0.sql) \($0.type)" }
        + (key.isEmpty ? [] : ["PRIMARY KEY (\(key))"])
      let names = columns.map(\.sql).joined(separator: ", ")
      try connection.execute(
        """
        ALTER TABLE \(name) RENAME TO old;
        CREATE TABLE \(name) (\(definitions.joined(separator: ", ")));
        INSERT INTO \(name) (\(names)) SELECT \(names) FROM old;
        DROP TABLE old
        """)
    }
    return path
  }

  // MARK: Reading

  @Test func opensWithEveryValue() throws {
    let path = try copy()
    let stored = try contents(path)
    #expect(try version(path) == 0 && stored["runs"]?.count == 6)
    let file = try ResultsFile(path: path)
    #expect(try contents(file.connection) == stored)
    #expect(try file.plan.tool == "0.1.0" && Data(file.plan.text.utf8) == bytes(Self.scenario))
    let metrics = Measure.standard.map(ResultsSchema.column).joined(separator: ", ")
    #expect(try file.rows("SELECT \(metrics) FROM runs").count == 6)
  }

  @Test(arguments: [
    ("4937997", "0.2.0+57e6b1d59e3c"), ("cc92fd0f", "0.3.0+b6fccfb469d0"),
    ("1122397b", "0.4.0+dec61ffb7b85"),
  ])
  func aFileOfVersionOneOpensAndMergesWithEveryValue(commit: String, tool: String) throws {
    let path = try copy("results-\(commit).db")
    let stored = try contents(path)
    #expect(try version(path) == 1 && stored["runs"]?.count == 6)
    let file = try ResultsFile(path: path)
    #expect(try contents(file.connection) == stored && file.plan.tool == tool)
    #expect(try contents(merge(path, path)) == stored)
    let report = try Tool.run("results", path)
    #expect(report.output.contains("failover lost 48 acknowledged writes"), "\(report.errors)")
  }

  @Test func aFileWithInvariantsOpensWithItsScorecard() throws {
    let path = try copy("results-3eb503cf.db")
    let stored = try contents(path)
    #expect(try contents(ResultsFile(path: path).connection) == stored)
    let merged = try merge(path, path)
    #expect(try contents(merged) == stored)
    for file in [path, merged] {
      let report = try Tool.run("results", file, "--details").output
      #expect(report.contains(/primary +✓ +✓ +✗ 28 lost/), "\(report)")
      #expect(report.contains(/crdt counters +✓ +✗ in 1 of 2 +✓/))
      #expect(report.contains(/the\s+lowest\s+balance\s+is\s+-27/))
    }
  }

  @Test func aFileWithAStoredScorecardOpensWithIt() throws {
    let path = try copy("results-a7ca9727.db")
    let stored = try contents(path)
    #expect(try contents(ResultsFile(path: path).connection) == stored)
    let merged = try merge(path, path)
    #expect(try contents(merged) == stored)
    for file in [path, merged] {
      let report = try Tool.run("results", file, "--details").output.replacing(/\s+/, with: " ")
      #expect(report.contains("primary ✓ ✓ ✗ 25 of 105 lost"), "\(report)")
      #expect(report.contains("crdt counters ✓ ✗ -66 ✓") && report.contains("hold 666 of 800"))
      #expect(report.contains("raft ! 83.29 % 378 ms 7.18 s") && report.contains("lost service"))
    }
  }

  @Test func aFileRetainsAHealedViolationAMissedLimitAndLostService() throws {
    let path = try copy("results-90e0973e.db")
    let stored = try contents(path)
    #expect(try contents(ResultsFile(path: path).connection) == stored)
    let merged = Scratch.path(".db")
    // The missed limit fails the merged sweep too.
    #expect(try Tool.run("merge", path, path, "--out", merged).status == 1)
    #expect(try contents(merged) == stored)
    for file in [path, merged] {
      let report = try Tool.run("results", file, "--details").output.replacing(/\s+/, with: " ")
      #expect(report.contains("counters ✗ value -40 for 4.26 s"), "\(report)")
      #expect(report.contains("raft missed write-p99 < 20ms in 2 of 2 runs"), "\(report)")
      #expect(report.contains("raft lost service in 2 of 2 runs. For 2.1 to 3.2 s"), "\(report)")
    }
  }

  @Test func aFileRetainsItsRequirementsAndTheOutcomeOfAHealedRule() throws {
    let path = try copy("results-65076d6e.db")
    let stored = try contents(path)
    let merged = Scratch.path(".db")
    #expect(try Tool.run("merge", path, path, "--out", merged).status == 0)
    #expect(try contents(merged) == stored)
    let report = try Tool.run("results", merged, "--details").output.replacing(/\s+/, with: " ")
    #expect(report.contains("counters ✗ value -40 for 1.60 s"), "\(report)")
    #expect(report.contains("raft missed write-p99 <= 20ms"), "\(report)")
  }

  @Test(arguments: [0o644, 0o444])
  func readingDoesNotModifyTheFile(permissions: Int) throws {
    let path = try copy(applying: "ALTER TABLE runs DROP COLUMN availability; DROP TABLE figures")
    try FileManager.default.setAttributes([.posixPermissions: permissions], ofItemAtPath: path)
    let before = try bytes(path)
    let report = try Tool.run("results", path, "--since", path)
    #expect(report.status == 0 && report.output.hasPrefix("kept: "), "\(report.errors)")
    let sql = """
      SELECT rto, rpo, availability IS NULL AS missing, (SELECT count(*) FROM figures) AS figures
      FROM runs WHERE variant = 'failover' AND seed = 1
      """
    let answer = try Tool.run("results", path, "--sql", sql, "--format", "csv")
    #expect(answer.output == "rto,rpo,missing,figures\n4.45846845,5.854563013,1,0\n")
    _ = try merge(path)
    #expect(try bytes(path) == before)
  }

  // MARK: Merging

  @Test func mergesWithItself() throws {
    let path = try copy()
    let merged = try merge(path, path)
    #expect(try contents(merged) == contents(path) && version(merged) == ResultsSchema.version)
  }

  @Test func mergesWithAnotherPartOfTheSameBuild() throws {
    #expect(try contents(merge(copy(), copy(Self.second))) == union())
  }

  @Test func mergesReorderedColumns() throws {
    #expect(try contents(merge(reversed(Self.first), copy(Self.second))) == union())
    #expect(try contents(merge(copy(Self.second), into: reversed(Self.first))) == union())
  }

  @Test func mergingIntoAnOldFileMigratesIt() throws {
    let sql = "ALTER TABLE runs DROP COLUMN rpo; DROP TABLE figures"
    let file = try ResultsFile(path: copy(applying: sql))
    try file.merge(ResultsFile(path: copy(Self.second)))
    let lacking = "UPDATE runs SET rpo = NULL WHERE seed < 3"
    let expected = try merge(copy(), copy(Self.second))
    try Connection(path: expected).execute(lacking)
    #expect(try contents(file.path) == contents(expected))
    #expect(try contents(file.connection) == contents(expected))
    #expect(try version(file.path) == ResultsSchema.version)
  }

  @Test func aMissingMetricStaysNull() throws {
    let path = try copy(applying: "ALTER TABLE runs DROP COLUMN rto_first")
    #expect(try contents(merge(path)) == contents(path))
  }

  @Test func unknownColumnsSurviveAMerge() throws {
    let additions = Self.tables.map {
      #"ALTER TABLE \#($0) ADD COLUMN "a ""new"" one" TEXT NOT NULL DEFAULT '007';"#
    }
    let extended = try copy(
      applying: additions.joined()
        + "ALTER TABLE runs ADD COLUMN later REAL; UPDATE runs SET later = seed / 7.0")
    let expected = try contents(extended)
    #expect(try contents(merge(extended)) == expected)
    #expect(try contents(merge(extended, copy())) == expected)
    #expect(try contents(merge(copy(), extended)) == expected)
    #expect(try contents(merge(copy(), into: extended)) == expected)
  }

  @Test func runsAreInsertedByColumnName() throws {
    let scenario = try Scenario.load(path: Self.scenario)[0]
    let run = try Runner.run(scenario, seed: 4, .forSearching).run
    let file = try ResultsFile(path: reversed(Self.first))
    try file.extend(to: file.plan)
    try file.add(RunRecord(run))
    let row = try #require(try contents(file.path)["runs"]?.first { $0["seed"] == .integer(4) })
    #expect(row["digest"] == .text(run.digest))
    for measure in Measure.standard {
      #expect(row[ResultsSchema.column(measure)] == Sample(run)[measure].map(Datum.real))
    }
  }

  // MARK: Refusals

  /// Expects that a command fails as bad input, with a message that has all phrases, and leaves a file unchanged.
  private func expectRefusal(_ arguments: [String], of path: String, saying phrases: String...)
    throws
  {
    let before = try bytes(path)
    let result = try Tool.run(arguments)
    #expect(result.status == 65)
    for phrase in phrases { #expect(result.errors.contains(phrase)) }
    #expect(try bytes(path) == before)
  }

  @Test func aNewerFormatIsRefused() throws {
    let newer = ResultsSchema.version + 1
    let path = try copy(applying: "PRAGMA user_version = \(newer)")
    for arguments in [
      ["results", path], ["merge", path, "--out", Scratch.path()],
      ["merge", try copy(), "--out", path], ["sweep", Self.scenario, "--resume", "--out", path],
    ] {
      try expectRefusal(arguments, of: path, saying: "format version \(newer)", "Upgrade")
    }
  }

  @Test func aMissingRequiredColumnIsRefused() throws {
    let path = try copy(applying: "ALTER TABLE runs DROP COLUMN digest")
    try expectRefusal(["results", path], of: path, saying: "0.1.0")
  }

  @Test func resumingWithAnotherBuildIsRefused() throws {
    let path = try copy()
    try expectRefusal(
      ["sweep", Self.scenario, "--resume", "--seeds", "4", "--out", path], of: path,
      saying: "splitbrain 0.1.0", "splitbrain \(ToolVersion.text)", "another --out")
  }

  @Test(.slow) func mergingDifferentBuildsIsRefused() throws {
    let (old, new) = (try copy(), Scratch.path(".db"))
    _ = try Tool.run("sweep", Self.scenario, "--seeds", "1", "--out", new)
    #expect(try version(new) == ResultsSchema.version)
    // The first part is valid, but must not be merged either.
    try expectRefusal(
      ["merge", try copy(Self.second), new, "--out", old], of: old,
      saying: "splitbrain 0.1.0", "splitbrain \(ToolVersion.text)", "separately")
  }

  /// Two tools with the same version differ if a strategy from another package has changed.
  @Test(.slow) func everyVariantIdentifiesTheBuild() throws {
    let path = Scratch.path(".db")
    let sweep = ["sweep", Self.scenario, "--seeds", "1", "--resume", "--out", path]
    _ = try Tool.run(sweep)
    let file = try ResultsFile(path: path)
    let digests = try file.rows("SELECT digest FROM runs ORDER BY variant").map { $0[0] }
    #expect(digests.count == 2 && file.plan.sample == digests.joined(separator: "\n"))
    try file.connection.run("UPDATE sweep SET sample = ?", [.text(digests[0] + "\nchanged")])
    try expectRefusal(sweep, of: path, saying: "digest changed", "digest \(digests[1])")
  }
}
