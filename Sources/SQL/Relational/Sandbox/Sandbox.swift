// An in-memory SQLite database in which users' SQL runs: deterministic, without files, and with limits on time and size.
//
// Its connections share one cache, so they see the same tables, and each has its own settings for triggers and constraints.
// Changing those settings on one connection would prepare every statement again.

import CSQLite
import Histories
import SQLExecution
import Simulation
import Storage

/// One database for users' SQL. Used by one thread.
final class Sandbox {
  /// SQLite's virtual machine steps for one transaction, and for loading or checking a whole database.
  static let transactionSteps = 20_000_000
  static let databaseSteps = 300_000_000
  static let largestValue = 1_000_000
  /// In pages of 4 kB.
  private static let largestDatabase = 131_072
  static let stepsPerCheck = 10_000

  let vfs: SandboxVFS
  let generator = Generator(Random(seed: 0))
  /// Returns the next value of a sequence.
  var nextValue: (String) -> Int64 = { _ in 0 }
  private var steps = databaseSteps
  private var stepsLeft = databaseSteps
  /// The steps of all its statements so far. It grows only by whole multiples of `stepsPerCheck`.
  private(set) var totalSteps: Int = 0
  private var hasOpened: Bool = false
  private let expressions: ExpressionFunction?

  /// - Parameters:
  ///   - schema: The schema whose expressions the tables use, in PostgreSQL's dialect.
  ///   - template: The database file from which it starts.
  init(_ schema: DatabaseSchema? = nil, template: [UInt8] = []) {
    expressions = schema.map(ExpressionFunction.init)
    vfs = SandboxVFS(template: template)
  }

  /// Starts counting steps anew.
  func allow(steps: Int) { (self.steps, stepsLeft) = (steps, steps) }

  /// Runs a query of Splitbrain's own, whose steps do not count.
  func unlimited<Value>(_ body: () throws -> Value) rethrows -> Value {
    let left = stepsLeft
    stepsLeft = .max
    defer { stepsLeft = left }
    return try body()
  }

  func open(triggers: Bool, foreignKeys: Bool, checks: Bool = true) throws -> Connection {
    let connection = try Connection(
      path: "file:region?cache=shared", vfs: vfs.name,
      flags: SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_URI)
    let handle = connection.handle
    connection.owner = self
    connection.enableTriggers(triggers)
    splitbrain_sqlite3_set_option(handle, SQLITE_DBCONFIG_ENABLE_FKEY, foreignKeys ? 1 : 0)
    splitbrain_sqlite3_set_option(handle, SQLITE_DBCONFIG_DEFENSIVE, 1)
    sqlite3_enable_load_extension(handle, 0)
    sqlite3_limit(handle, SQLITE_LIMIT_LENGTH, Int32(Self.largestValue))
    sqlite3_limit(handle, SQLITE_LIMIT_ATTACHED, 0)
    connection.seedRandomFunctions(generator)
    defineFunctions(on: handle)
    expressions?.define(on: handle)
    DateFunction.replaceAll(on: handle, vfs)
    UnicodeEscapes.define(on: handle)
    CaselessCollation.define(on: handle)
    // These settings belong to the shared cache.
    if !hasOpened {
      try connection.execute(
        "PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = MEMORY; PRAGMA cache_size = \(Self.largestDatabase)"
      )
      hasOpened = true
    }
    try connection.execute(
      "PRAGMA max_page_count = \(Self.largestDatabase); PRAGMA ignore_check_constraints = \(!checks)"
    )
    sqlite3_progress_handler(
      handle, Int32(Self.stepsPerCheck),
      { context in
        let sandbox = Sandbox.of(context)
        sandbox.stepsLeft -= Sandbox.stepsPerCheck
        sandbox.totalSteps += Sandbox.stepsPerCheck
        return sandbox.stepsLeft < 0 ? 1 : 0
      }, Unmanaged.passUnretained(self).toOpaque())
    return connection
  }

  /// Explains an error that comes from one of the limits, and returns nil for any other.
  func exceededLimit(_ error: SQLiteError) -> String? {
    switch error.code & 0xff {
    case SQLITE_INTERRUPT: "the SQL does not finish within the limit of \(grouped(steps)) steps"
    case SQLITE_TOOBIG:
      "a text, blob or row exceeds the limit of \(grouped(Self.largestValue)) bytes"
    case SQLITE_FULL: "the database exceeds 512 MB, or a temporary result exceeds 256 MB"
    default: nil
    }
  }

  func message(_ error: SQLiteError) -> String { exceededLimit(error) ?? error.message }

  // MARK: Functions

  private static func of(_ pointer: UnsafeMutableRawPointer?) -> Sandbox {
    unsafeBitCast(pointer, to: Unmanaged<Sandbox>.self).takeUnretainedValue()
  }

  private typealias Function =
    @convention(c) (OpaquePointer?, Int32, UnsafeMutablePointer<OpaquePointer?>?) -> Void

  /// Adds the PostgreSQL functions that translated schemas use in defaults.
  private func defineFunctions(on handle: OpaquePointer) {
    func define(_ name: String, arguments: Int32, _ body: Function) {
      let owner = Unmanaged.passUnretained(self).toOpaque()
      sqlite3_create_function_v2(handle, name, arguments, SQLITE_UTF8, owner, body, nil, nil, nil)
    }
    define("nextval", arguments: 1) { context, _, arguments in
      let name = sqlite3_value_text(arguments?[0]).map { String(cString: $0) } ?? ""
      sqlite3_result_int64(context, Sandbox.of(sqlite3_user_data(context)).nextValue(name))
    }
    for name in ["uuid", "gen_random_uuid"] {
      define(name, arguments: 0) { context, _, _ in
        let text = Sandbox.of(sqlite3_user_data(context)).generator.random.uuid()
        sqlite3_result_text(context, text, -1, unsafeBitCast(-1, to: sqlite3_destructor_type.self))
      }
    }
    define("now", arguments: 0) { context, _, _ in
      // SQLite formats the VFS's time.
      var statement: OpaquePointer?
      let sql = "SELECT strftime('%Y-%m-%d %H:%M:%f')"
      sqlite3_prepare_v2(sqlite3_context_db_handle(context), sql, -1, &statement, nil)
      if sqlite3_step(statement) == SQLITE_ROW {
        sqlite3_result_value(context, sqlite3_column_value(statement, 0))
      }
      sqlite3_finalize(statement)
    }
  }
}

extension Random {
  /// A version 4 UUID as text.
  mutating func uuid() -> String {
    let bits = UInt128(next() & ~0xf000 | 0x4000) << 64 | UInt128(next() >> 2 | 1 << 63)
    return String(unsafeUninitializedCapacity: 36) { bytes in
      var shift = 128
      for place in 0..<36 {
        if place == 8 || place == 13 || place == 18 || place == 23 {
          bytes[place] = UInt8(ascii: "-")
        } else {
          shift -= 4
          let digit = UInt8(truncatingIfNeeded: bits >> shift) & 15
          bytes[place] = digit + (digit < 10 ? 48 : 87)
        }
      }
      return 36
    }
  }
}

extension Connection {
  func enableTriggers(_ areEnabled: Bool) {
    splitbrain_sqlite3_set_option(handle, SQLITE_DBCONFIG_ENABLE_TRIGGER, areEnabled ? 1 : 0)
  }

  /// Returns all rows of a query, with their types.
  func values(_ sql: String, _ bindings: [Datum] = []) throws -> [[Datum]] {
    let statement = try cached(sql)
    statement.bind(bindings)
    var rows: [[Datum]] = []
    try statement.each(self) {
      rows.append($0)
      return true
    }
    return rows
  }

  /// Returns the first value of a query, if it is an integer.
  func integer(_ sql: String) -> Int64? { (try? values(sql))?.first?.first?.integer }

  /// The whole database as the bytes of a file.
  func serialized() throws -> [UInt8] {
    var size: Int64 = 0
    guard let bytes = sqlite3_serialize(handle, "main", &size, 0) else { throw error() }
    defer { sqlite3_free(bytes) }
    return Array(UnsafeBufferPointer(start: bytes, count: Int(size)))
  }
}
