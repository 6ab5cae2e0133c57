// SQLite seeds `random()` and `randomblob()` once per process from the operating system. A scenario's SQL gets replacements that
// draw from the run's seed.

import CSQLite
import Simulation

/// The stream that a connection's random functions draw from.
package final class Generator {
  package var random: Random
  package init(_ random: Random) { self.random = random }

  fileprivate static func of(_ context: OpaquePointer?) -> Generator {
    Unmanaged<Generator>.fromOpaque(sqlite3_user_data(context)).takeUnretainedValue()
  }
}

extension Connection {
  private typealias Function =
    @convention(c) (
      OpaquePointer?, Int32, UnsafeMutablePointer<OpaquePointer?>?
    ) -> Void

  /// Makes `random()` and `randomblob()` draw from a stream.
  package func seedRandomFunctions(_ generator: Generator) {
    func define(_ name: String, arguments: Int32, _ body: Function) {
      sqlite3_create_function_v2(
        handle, name, arguments, SQLITE_UTF8, Unmanaged.passRetained(generator).toOpaque(), body,
        nil, nil, { pointer in pointer.map { Unmanaged<Generator>.fromOpaque($0).release() } })
    }
    define("random", arguments: 0) { context, _, _ in
      // Like SQLite's own, it never returns the one integer whose abs() overflows.
      sqlite3_result_int64(
        context, max(-.max, Int64(bitPattern: Generator.of(context).random.next())))
    }
    define("randomblob", arguments: 1) { context, _, arguments in
      let size = max(1, sqlite3_value_int64(arguments?[0]))
      let limit = sqlite3_limit(sqlite3_context_db_handle(context), SQLITE_LIMIT_LENGTH, -1)
      guard size <= limit else { return sqlite3_result_error_toobig(context) }
      guard let bytes = sqlite3_malloc64(UInt64(size)) else {
        return sqlite3_result_error_nomem(context)
      }
      let generator = Generator.of(context)
      for place in 0..<Int(size) {
        bytes.storeBytes(
          of: UInt8(truncatingIfNeeded: generator.random.next()), toByteOffset: place,
          as: UInt8.self)
      }
      sqlite3_result_blob64(context, bytes, UInt64(size), { sqlite3_free($0) })
    }
  }
}
