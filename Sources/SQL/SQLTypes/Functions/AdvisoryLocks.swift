// The functions that take and release advisory locks.

import SQLSyntax

/// A lock whose meaning the application defines.
package struct AdvisoryLock: Sendable {
  /// One `bigint`, or two integers. The two forms do not overlap.
  package let key: Int64
  package let isPair: Bool
  package let mode: LockMode
  /// Whether the connection holds it beyond the end of the transaction.
  package let outlastsTransaction: Bool
}

extension Builtin {
  static let advisoryLocks: [Builtin] = ["bigint", "integer, integer"].flatMap { parameters in
    ["", "_shared"].flatMap { suffix -> [Builtin] in
      @Sendable func lock(_ arguments: Arguments, _ scope: String) -> AdvisoryLock {
        let second: Int64? = arguments[optional: 1]?.integer
        return AdvisoryLock(
          key: second.map { arguments[0].integer << 32 | $0 & 0xffff_ffff } ?? arguments[0].integer,
          isPair: second != nil, mode: suffix.isEmpty ? .exclusive : .share,
          outlastsTransaction: scope.isEmpty)
      }
      let taking: [Builtin] = ["", "xact_"].flatMap { scope in
        [
          Builtin("pg_advisory_\(scope)lock\(suffix)(\(parameters)) void", .volatile) {
            _ = try $0.environment.acquire(lock($0, scope), .wait)
            return .text("")
          },
          Builtin("pg_try_advisory_\(scope)lock\(suffix)(\(parameters)) boolean", .volatile) {
            .boolean(try $0.environment.acquire(lock($0, scope), .skipLocked))
          },
        ]
      }
      return taking + [
        Builtin("pg_advisory_unlock\(suffix)(\(parameters)) boolean", .volatile) {
          .boolean(try $0.environment.release(lock($0, "")))
        }
      ]
    }
  }
}
