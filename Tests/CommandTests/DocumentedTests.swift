// A program that follows the docs of the last release keeps working. Tests/Documented has a copy of
// what those docs tell users to write. `make examples` compiles its Programs.swift.
//
// A deliberate break edits that folder, in the commit that adds its upgrade step to the changelog.

import Foundation
import Splitbrain
import SplitbrainCommand
import Storage
import TestSupport
import Testing

@Suite struct DocumentedTests {
  private static let folder = URL(filePath: #filePath + "/../../Documented").standardized.path

  private func lines(of name: String, after prefix: String) throws -> [String] {
    let text = try String(contentsOfFile: "\(Self.folder)/\(name)", encoding: .utf8)
    let lines = text.split(separator: "\n").filter { $0.hasPrefix(prefix) }
    try #require(!lines.isEmpty)
    return lines.map { String($0.dropFirst(prefix.count)) }
  }

  @Test(.slow) func scenariosValidate() throws {
    let names = try FileManager.default.contentsOfDirectory(atPath: Self.folder)
      .filter { $0.hasSuffix(".yaml") }
    #expect(names.count > 10)
    for name in names {
      let result = try Workspace().run("splitbrain validate '\(Self.folder)/\(name)'")
      #expect(result.status == 0, "\(result.errors)")
    }
  }

  @Test(.slow) func commandsParse() throws {
    for line in try lines(of: "commands.txt", after: "splitbrain ") {
      let words = line.matches(of: /'([^']*)'|"([^"]*)"|(\S+)/).compactMap { $0.1 ?? $0.2 ?? $0.3 }
      do { _ = try SplitbrainCommand.parseAsRoot(words.map(String.init)) } catch {
        #expect(SplitbrainCommand.exitCode(for: error).isSuccess, "\(line): \(error)")
      }
    }
  }

  @Test func resultsHaveTheirKeys() throws {
    let schema = try Workspace().run("splitbrain schema --results").output
    let keys = Set(schema.matches(of: /"(\w+)": \{/).map { String($0.1) })
    #expect(try lines(of: "keys.txt", after: "json ").filter { !keys.contains($0) } == [])
  }

  @Test func resultsFilesHaveTheirColumns() throws {
    let database = try Connection(path: ":memory:")
    try database.execute(ResultsSchema.text)
    let columns = try database.rows(
      "SELECT t.name || '.' || c.name FROM sqlite_master t, pragma_table_info(t.name) c", []
    ).map { $0[0] }
    #expect(try lines(of: "keys.txt", after: "column ").filter { !columns.contains($0) } == [])
  }
}
