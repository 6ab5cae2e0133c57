// Finds rows without a parent. Logical replication checks no foreign key, so regions can agree on such rows without a conflict.

import Reports
import Simulation

extension PostgresCluster {
  /// Lists each validated foreign key with its table, and with a query that counts the rows which violate it.
  private static let foreignKeys: String = """
    SELECT conrelid::regclass, conname, format(
      'SELECT count(*) FROM %s %s c WHERE %s AND NOT EXISTS (SELECT FROM %s %s p WHERE %s)',
      CASE child.relkind WHEN 'r' THEN 'ONLY' END, conrelid::regclass, present,
      CASE parent.relkind WHEN 'r' THEN 'ONLY' END, confrelid::regclass, equal)
    FROM pg_constraint JOIN pg_class child ON child.oid = conrelid JOIN pg_class parent ON parent.oid = confrelid,
    LATERAL (
      SELECT string_agg(format('c.%I IS NOT NULL', c.attname), ' AND ') AS present,
        string_agg(format('p.%I OPERATOR(%s.%s) c.%I', p.attname, oprnamespace::regnamespace, oprname, c.attname), ' AND ') AS equal
      FROM unnest(conkey, confkey, conpfeqop) AS pair (own, referenced, operator)
      JOIN pg_attribute c ON (c.attrelid, c.attnum) = (conrelid, own)
      JOIN pg_attribute p ON (p.attrelid, p.attnum) = (confrelid, referenced)
      JOIN pg_operator o ON o.oid = operator) terms
    WHERE contype = 'f' AND convalidated AND conparentid = 0 AND child.relpersistence <> 't'
      AND child.relowner = '\(UserRole.name)'::regrole
    ORDER BY conrelid::regclass::text, conname
    """

  func violatedForeignKeys(in region: Region.ID) throws -> [ExecReport.ViolatedForeignKey] {
    let connection = try reader(in: region, database: ApplicationDatabase.name)
    return try connection.run(Self.foreignKeys).compactMap { key in
      let count = try connection.value(key[2] ?? "").flatMap { Int($0) } ?? 0
      return count == 0 ? nil : (servers[region.index].name, key[0] ?? "", key[1] ?? "", count)
    }
  }
}
