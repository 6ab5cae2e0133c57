// The rows and the rules of each region at one time, side by side.

import Analysis
import Histories
import ScenarioFile
import Simulation
import Support

struct RegionTables {
  private static let mostRows: Int = 8
  private static let mostTables: Int = 4
  private static let mostColumns: Int = 3

  let topology: Topology
  let invariants: [Invariant]

  func markup(_ sample: DataSeries.Sample, isFinal: Bool) -> Markup {
    let (names, words) = (sample.rows.map(\.table).distinct, words)
    let tables = (names.filter { words.contains($0.lowercased()) } + names).distinct.prefix(
      Self.mostTables
    ).map { name -> [DataSeries.Row] in
      let rows = sample.rows.filter { $0.table == name }
      let differing = rows.indices.filter { Set(rows[$0].cells).count > 1 }
      return (differing + rows.indices).distinct.prefix(Self.mostRows).map { rows[$0] }
        .sorted { Self.order(of: $0) < Self.order(of: $1) }
    }
    let regions = sample.regions.enumerated().map { place, region -> Markup in
      let rules = zip(invariants, sample.rules.dropFirst(place).first ?? []).map {
        invariant, result -> Markup in
        // A rule that applies only at the end may fail before it.
        let applies = isFinal || invariant.when != .atEnd
        let sign = result.validity == .holds ? "✓ " : result.validity == .violated ? "✗ " : ""
        let value = result.value.cut(to: 24)
        return
          "<li>\(invariant.name) \(applies ? Markup.badge(sign + value, result.validity) : Markup.unbroken(value))</li>"
      }
      return """
        <div class="region"><h3>\(topology.name(of: region))</h3><ul>\(rules)</ul>\(tables.map { table($0, in: place) })</div>
        """
    }
    return
      "<div class=\"regions\" tabindex=\"0\" role=\"group\" aria-label=\"The rows of each region\">\(regions)</div>"
  }

  /// Rows are sorted by their first column, and numbers by their value.
  private static func order(of row: DataSeries.Row) -> (Int, String) {
    let first = row.cells.compactMap { $0?.first }.first ?? ""
    return (Int(first) ?? 0, first)
  }

  /// Three regions must fit side by side. The first column comes first, then those that differ, and then those that a rule names.
  private func shownColumns(of rows: [DataSeries.Row]) -> [Int] {
    let all = rows[0].columns.indices
    let differing = all.filter { column in
      rows.contains { Set($0.cells.compactMap { $0?.dropFirst(column).first }).count > 1 }
    }
    let named = all.filter { words.contains(rows[0].columns[$0].lowercased()) }
    return (all.prefix(1) + differing + named + all).distinct.prefix(Self.mostColumns).sorted()
  }

  /// The words in the queries of the rules.
  private var words: [String] {
    invariants.flatMap { $0.sql.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" } }
      .map(String.init)
  }

  private func table(_ rows: [DataSeries.Row], in region: Int) -> Markup {
    let columns: [Int] = shownColumns(of: rows)
    let lines = rows.map { row -> Markup in
      guard let cells = row.cells[region] else {
        return "<tr><td colspan=\"\(columns.count)\"><mark>no row</mark></td></tr>"
      }
      let texts = columns.filter(cells.indices.contains).map { column -> Markup in
        let text: String = cells[column]
        let differs = row.cells.contains { $0?.dropFirst(column).first != text }
        // Keys and times often differ only at their ends.
        let short = text.count > 14 ? "\(text.prefix(4))…\(text.suffix(9))" : text
        let title: Markup = short == text ? "" : " title=\"\(text.cut(to: 200))\""
        return differs ? "<td\(title)><mark>\(short)</mark></td>" : "<td\(title)>\(short)</td>"
      }
      return "<tr>\(texts)</tr>"
    }
    let names: [String] = rows[0].columns
    let head = columns.map { column -> Markup in "<th scope=\"col\">\(names[column])</th>" }
    let part = columns.count < names.count ? ", \(columns.count) of \(names.count) columns" : ""
    return "<table><caption>\(rows[0].table)\(part)</caption><tr>\(head)</tr>\(lines)</table>"
  }
}
