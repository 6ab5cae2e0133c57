// Copies the highest rates from the benchmark's transcript in docs/curves.md into the README's table.

import Foundation
import Histories
import Testing

enum ReadmeRates {
  private static let head: String = "| highest rate |"

  /// Returns the README with the current rates in the table's last column, and with the fastest strategies first.
  static func updating(_ readme: String, from curves: String) throws -> String {
    let rates: [String: Int] = try rates(in: curves)
    var lines: [String] = readme.components(separatedBy: "\n")
    let first: Int = try #require(lines.firstIndex { $0.hasSuffix(head) }) + 2
    let table: ArraySlice<String> = lines[first...].prefix { $0.hasPrefix("|") }
    try #require(
      table.flatMap(strategies).sorted() == rates.keys.sorted(),
      "The README's table must name each design of the benchmark once.")
    let rows: [(text: String, highest: Int)] = table.map { row in
      let own: [Int] = strategies(in: row).compactMap { rates[$0] }
      let shown: [Int] = Set(own).count == 1 ? [own[0]] : own
      let cell: String = shown.map { "\(grouped($0))/s" }.joined(separator: ", ")
      return (row.replacing(/\|[^|]*\|$/, with: "| \(cell) |"), own.max() ?? 0)
    }
    lines.replaceSubrange(table.indices, with: rows.sorted { $0.highest > $1.highest }.map(\.text))
    return lines.joined(separator: "\n")
  }

  /// The names in a row's first cell.
  private static func strategies(in row: String) -> [String] {
    row.dropFirst().prefix { $0 != "|" }.matches(of: /`([^`]+)`/).map { String($0.1) }
  }

  /// The requests per second of each strategy, with all regions.
  private static func rates(in curves: String) throws -> [String: Int] {
    let command: Range<String.Index> = try #require(
      curves.range(of: "$ splitbrain curve ycsb-a --max-rate"))
    let transcript: String = curves[command.upperBound...].components(separatedBy: "```")[0]
    let rates: [(String, Int)] = transcript.split(separator: "\n").compactMap { line in
      guard let match = line.prefixMatch(of: /\s+([a-z][a-z -]*?)\s\s+([0-9,]+)\/s/),
        let rate = Int(match.2.filter(\.isNumber))
      else { return nil }
      return (String(match.1.replacing(" ", with: "-")), rate)
    }
    return Dictionary(rates) { withAllRegions, _ in withAllRegions }
  }
}
