// Matches a CSV or TSV file with the table that has its name. Both dialects load the result.

import Histories
import SQLSyntax
import Simulation

/// The rows of a file whose first line names the columns.
struct CSVTable {
  typealias Cell = SeparatedValues.Cell

  let table: Int
  /// The columns that get values. The database computes generated columns itself.
  let columns: [Int]
  /// The first byte of each row, and a cell for each of `columns`.
  private(set) var rows: [(offset: Int, cells: [Cell])] = []

  init(_ file: DataFile, _ tables: [SQLTable]) throws {
    table = try Self.table(of: file.path, in: tables)
    let layout: SQLTable = tables[table]
    let values: SeparatedValues = try SeparatedValues(file.text)
    let records = values.records.drop { $0.allSatisfy(\.isBlank) }
    guard let header = records.first else {
      throw SQLFailure("the file is empty; its first line must name the columns")
    }
    let named: [Int?] = try Self.columns(in: header, of: layout)
    let places: [Int] = named.indices.filter { place in
      named[place].map { !layout.columns[$0].isGenerated } ?? false
    }
    columns = places.compactMap { named[$0] }
    let width: Int = (named.lastIndex { $0 != nil } ?? 0) + 1
    // Spreadsheets write empty rows. Only a table without any required column can have a real one.
    let hasEmptyRows: Bool = layout.declaredColumns.indices.allSatisfy {
      named.contains($0) && !layout.columns[$0].isNotNull
    }
    // The header shows whether a space belongs to the separator, as in `id, name`.
    let isSpaced: Bool = header.count > 1 && header.dropFirst().allSatisfy(\.startsWithSpace)
    for whole in records.dropFirst() {
      let record: [Cell] = isSpaced ? [whole[0]] + whole.dropFirst().map(\.withoutSpace) : whole
      if record.allSatisfy(\.isBlank), !hasEmptyRows || record.count < width { continue }
      guard record.count >= width, record.dropFirst(named.count).allSatisfy(\.isBlank) else {
        throw SQLFailure("expected \(width) columns, found \(record.count)", at: record[0].offset)
      }
      if let (cell, _) = zip(record, named).first(where: { $1 == nil && !$0.isBlank }) {
        throw SQLFailure("the first line has no name for this column", at: cell.offset)
      }
      if values.isTabSeparated, let cell = record.first(where: { $0.text == "\\N" && !$0.isQuoted })
      {
        throw SQLFailure("\\N can be a text or NULL\(Self.nullAdvice)", at: cell.offset)
      }
      rows.append((record[0].offset, places.map { record[$0] }))
    }
  }

  private static let nullAdvice: String = "; for NULL, leave the cell empty"

  /// Returns the error for a cell that its column cannot store.
  static func failure(_ message: String, in cell: Cell, of column: String) -> SQLFailure {
    let spellings: [String] = ["na", "n/a", "#n/a", "null", "none", "nil", "nan", "\\n", "-", "?"]
    let word: String = cell.text.trimmingSpaces.lowercased()
    let advice: String =
      word.isEmpty || spellings.contains(word)
      ? nullAdvice
      : word.contains(where: \.isNumber) && word.contains(where: ",$€£%' \u{a0}".contains)
        && !word.contains(where: \.isLetter) && !word.contains(where: "/:{[".contains)
        ? "; write a number as in 1200.5, without separators or units" : ""
    return SQLFailure("column \(column): \(message)\(advice)", at: cell.offset)
  }

  /// Returns the position of the name that is spelled most like a name in a file.
  private static func position(of name: String, among names: [String]) -> Int? {
    func folded(_ text: String) -> String {
      String(text.lowercased().map { $0 == "-" || $0 == " " ? "_" : $0 })
    }
    return names.firstIndex(of: name) ?? names.firstIndex(of: name.lowercased())
      ?? names.firstIndex { folded($0) == folded(name) }
  }

  private static func table(of path: String, in tables: [SQLTable]) throws -> Int {
    let parts = (path.split(separator: "/").last ?? "").split(separator: ".")
      .dropLast(path.lowercased().hasSuffix(".gz") ? 2 : 1)
    let name: String = parts.dropFirst(parts.count > 1 && parts.first == "public" ? 1 : 0)
      .joined(separator: ".")
    guard let table = position(of: name, among: tables.map(\.name)) else {
      throw SQLFailure.missing("table", name, among: tables.map(\.name), at: 0)
    }
    return table
  }

  /// Returns the column of each cell of the header, or nil for a cell without a name.
  private static func columns(in header: [Cell], of table: SQLTable) throws -> [Int?] {
    let names: [String] = table.declaredColumns.map(\.name)
    var columns: [Int?] = []
    for cell in header {
      let name: String = cell.text.trimmingSpaces
      let column: Int? = position(of: name, among: names)
      guard column != nil || name.isEmpty else {
        var failure = SQLFailure(
          "the first line must name columns of \(table.name), and \"\(name.cut(to: 60))\" is not one",
          at: cell.offset)
        failure.unknown = (name, names)
        throw failure
      }
      guard column == nil || !columns.contains(column) else {
        throw SQLFailure("column \"\(name)\" is given twice", at: cell.offset)
      }
      columns.append(column)
    }
    return columns
  }
}

extension String {
  var trimmingSpaces: String {
    guard utf8.first == 32 || utf8.last == 32 else { return self }
    return String(drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
  }
}
