import FuzzedSQLSyntax

/// Parses the input as statements in PostgreSQL's dialect, and the bodies of its functions as PL/pgSQL.
func fuzzPostgreSQL(_ bytes: [UInt8]) {
  var parser = SQLParser(bytes)
  while let statement = try? parser.next() {
    guard case .definition(.createFunction(_, let function)) = statement.kind,
      let body = function.body
    else { continue }
    _ = try? SQLParser.procedure(body, in: bytes)
  }
}
