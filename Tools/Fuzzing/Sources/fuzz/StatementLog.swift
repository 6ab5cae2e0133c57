import FuzzedStatementLogs
import FuzzedSupport

/// Reads the input as a server log of PostgreSQL, and writes each of its statements again.
func fuzzStatementLog(_ bytes: [UInt8]) {
  let log: StatementLog? = try? bytes.withView { try StatementLog($0) }
  for statement in log?.transactions.flatMap(\.statements) ?? [] { _ = statement.text }
}
