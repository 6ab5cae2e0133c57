import FuzzedSQLSyntax
import FuzzedSchemaImport

/// Detects the dialect of the input, and translates the input as each dialect.
func fuzzDDL(_ bytes: [UInt8]) {
  let text = String(decoding: bytes, as: UTF8.self)
  _ = SQLDialect.detect(text)
  for dialect in SQLDialect.allCases { _ = try? TranslatedSchema(text, dialect: dialect) }
}
