// SQLite's date and time functions in the time zone UTC. The built-in ones read the machine's time zone for the modifiers 'utc' and
// 'localtime', which a statement can also compute. These replacements drop both modifiers, and call the built-in function on a
// connection of their own.
//
// In a CHECK constraint, an index or a generated column, SQLite fails a call that uses the clock or the time zone. A replacement cannot
// see where it is called from, so `withPureDates` changes such calls in the DDL.

import CSQLite
import Histories
import SQLSyntax
import Storage

/// The replacement of one built-in function.
final class DateFunction {
  /// Each name with the position of its first modifier.
  fileprivate static let all: [String: Int] = [
    "date": 1, "time": 1, "datetime": 1, "julianday": 1, "unixepoch": 1, "strftime": 2,
  ]

  /// Takes the name of a function and the place of the call, followed by the function's arguments.
  fileprivate static let pureName: String = "splitbrain_pure_date"
  fileprivate static let zoneModifiers: [String] = ["utc", "localtime"]

  /// Nil for `pureName`.
  private let name: String?
  private let vfs: SandboxVFS
  private var plain: Connection?

  private init(_ name: String?, _ vfs: SandboxVFS) { (self.name, self.vfs) = (name, vfs) }

  /// - Parameter vfs: Supplies the time for `'now'`.
  static func replaceAll(on handle: OpaquePointer, _ vfs: SandboxVFS) {
    for name in all.keys.sorted() + [pureName] {
      let function = Unmanaged.passRetained(DateFunction(name == pureName ? nil : name, vfs))
      sqlite3_create_function_v2(
        handle, name, -1, SQLITE_UTF8 | SQLITE_DETERMINISTIC | SQLITE_INNOCUOUS,
        function.toOpaque(),
        { context, count, arguments in
          unsafeBitCast(sqlite3_user_data(context), to: Unmanaged<DateFunction>.self)
            .takeUnretainedValue().call((0..<Int(count)).map { arguments?[$0] }, context)
        }, nil, nil, { unsafeBitCast($0, to: Unmanaged<DateFunction>.self).release() })
    }
  }

  /// Returns an empty string for a value that is no text.
  private static func text(_ value: OpaquePointer?) -> String {
    guard case .text(let text) = Datum(sqliteValue: value) else { return "" }
    return text
  }

  private func call(_ given: [OpaquePointer?], _ context: OpaquePointer?) {
    let leading: [String] = name == nil ? given.prefix(2).map(Self.text) : []
    guard let name = name ?? leading.first, let firstModifier = Self.all[name] else {
      return sqlite3_result_error(context, "no such date function", -1)
    }
    let arguments: [OpaquePointer?] = Array(given.dropFirst(leading.count))
    let modifiers = arguments.dropFirst(firstModifier).filter {
      !Self.zoneModifiers.contains(Self.text($0).lowercased())
    }
    let kept = Array(arguments.prefix(firstModifier)) + modifiers
    var isDeterministic: Bool {
      kept.count == arguments.count && arguments.count >= firstModifier
        && Self.text(arguments[firstModifier - 1]).lowercased() != "now"
    }
    do {
      let connection = try plain ?? Connection(path: ":memory:", vfs: vfs.name)
      (plain, connection.owner) = (connection, vfs)
      let places = kept.map { _ in "?" }.joined(separator: ", ")
      let statement = try connection.cached("SELECT \(name)(\(places))")
      defer { statement.reset() }
      for (place, value) in kept.enumerated() {
        sqlite3_bind_value(statement.handle, Int32(place + 1), value)
      }
      guard statement.step() == SQLITE_ROW else { throw connection.error() }
      if let place = leading.last, !isDeterministic, !statement.datum(0).isNull {
        throw SQLiteError(refusing: "non-deterministic use of \(name)() in \(place)", at: nil)
      }
      sqlite3_result_value(context, sqlite3_column_value(statement.handle, 0))
    } catch {
      sqlite3_result_error(context, (error as? SQLiteError)?.message ?? "\(error)", -1)
    }
  }
}

extension UserDatabase.Object {
  /// The same object, in which the calls fail that SQLite refuses as non-deterministic. A default may use the clock.
  var withPureDates: UserDatabase.Object {
    guard kind == "table" || kind == "index" else { return self }
    let tokens: [Lexeme] = Lexeme.all(in: sql, dialect: .sqlite)
    var edits: [TextEdit] = []
    /// For each open bracket, the kind of expression that it is in.
    var places: [String?] = []
    for index in tokens.indices.dropFirst() {
      if tokens[index].key == ")" { _ = places.popLast() }
      guard tokens[index].key == "(" else { continue }
      let word: Lexeme = tokens[index - 1]
      let enclosing: String? = places.last ?? nil
      let opened: String? = ["check": "a CHECK constraint", "as": "a generated column"][word.key]
      let place: String? = kind == "index" ? "an index" : enclosing ?? opened
      places.append(place)
      let name: String = word.isName ? word.text.lowercased() : ""
      guard let place, let firstModifier = DateFunction.all[name],
        tokens[..<index].dropLast().last?.key != "on",
        Self.canBeImpure(tokens[(index + 1)...], firstModifier: firstModifier)
      else { continue }
      let separator: String = tokens[index + 1].key == ")" ? "" : ", "
      edits.append(
        (
          word.offset..<tokens[index].range.upperBound,
          "\(DateFunction.pureName)('\(name)', '\(place)'\(separator)"
        ))
    }
    var bytes: [UInt8] = Array(sql.utf8)
    for edit in edits.reversed() { bytes.replaceSubrange(edit.range, with: edit.text.utf8) }
    return Self(kind: kind, name: name, table: table, sql: String(decoding: bytes, as: UTF8.self))
  }

  /// Whether a call lacks its time, or has a literal for the clock or the time zone. Other calls stay as they are, so that
  /// queries and ON CONFLICT still match an index on them.
  ///
  /// - Parameter tokens: The tokens after the call's opening bracket.
  private static func canBeImpure(_ tokens: ArraySlice<Lexeme>, firstModifier: Int) -> Bool {
    var (depth, count): (Int, Int) = (0, tokens.first?.key == ")" ? 0 : 1)
    for token in tokens where depth >= 0 {
      depth += token.key == "(" ? 1 : token.key == ")" ? -1 : 0
      if depth == 0, token.key == "," { count += 1 }
      // SQLite also reads an unknown name in double quotes as a string.
      let isText: Bool = token.kind == .string || token.kind == .quotedName
      if isText, (DateFunction.zoneModifiers + ["now"]).contains(token.text.lowercased()) {
        return true
      }
    }
    return count < firstModifier
  }
}
