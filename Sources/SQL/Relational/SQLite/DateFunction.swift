// SQLite's date and time functions in the time zone UTC. The built-in ones read the machine's time zone for the modifiers 'utc' and
// 'localtime', which a statement can also compute. These replacements drop both modifiers, and call the built-in function on a
// connection of their own.

import CSQLite
import Storage

/// The replacement of one built-in function.
final class DateFunction {
  /// Each name with the position of its first modifier.
  private static let all = [
    ("date", 1), ("time", 1), ("datetime", 1), ("julianday", 1), ("unixepoch", 1), ("strftime", 2),
  ]

  private let name: String
  private let firstModifier: Int
  private let vfs: SandboxVFS
  private var plain: Connection?

  private init(_ name: String, firstModifier: Int, _ vfs: SandboxVFS) {
    (self.name, self.firstModifier, self.vfs) = (name, firstModifier, vfs)
  }

  /// - Parameter vfs: Supplies the time for `'now'`.
  static func replaceAll(on handle: OpaquePointer, _ vfs: SandboxVFS) {
    for (name, firstModifier) in all {
      let function = Unmanaged.passRetained(DateFunction(name, firstModifier: firstModifier, vfs))
      sqlite3_create_function_v2(
        handle, name, -1, SQLITE_UTF8 | SQLITE_DETERMINISTIC | SQLITE_INNOCUOUS,
        function.toOpaque(),
        { context, count, arguments in
          unsafeBitCast(sqlite3_user_data(context), to: Unmanaged<DateFunction>.self)
            .takeUnretainedValue().call((0..<Int(count)).map { arguments?[$0] }, context)
        }, nil, nil, { unsafeBitCast($0, to: Unmanaged<DateFunction>.self).release() })
    }
  }

  private func call(_ arguments: [OpaquePointer?], _ context: OpaquePointer?) {
    let modifiers = arguments.dropFirst(firstModifier).filter { value in
      let text = sqlite3_value_text(value).map { String(cString: $0).lowercased() }
      return text != "utc" && text != "localtime"
    }
    let kept = Array(arguments.prefix(firstModifier)) + modifiers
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
      sqlite3_result_value(context, sqlite3_column_value(statement.handle, 0))
    } catch {
      sqlite3_result_error(context, (error as? SQLiteError)?.message ?? "\(error)", -1)
    }
  }
}
