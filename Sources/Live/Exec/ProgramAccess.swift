// The tool's access to a program's databases, whichever role owns their tables.

import Foundation
import Simulation

extension PostgresCluster {
  /// The program's databases that take connections. An interrupted DROP DATABASE leaves a limit of -2.
  func databases(in region: Region.ID) throws -> [String] {
    try control(region).run(
      "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 AND datname NOT IN ('postgres', 'template1')"
    ).compactMap { $0[0] }
  }

  /// Lets the reader see the tables of the roles from `--admin-setup`. pg_read_all_data would also show it the subscriptions' passwords.
  func admitReader(in region: Region.ID) throws {
    guard testbed.application?.adminSetup != nil, !isStandby(region) else { return }
    let reader = ApplicationDatabase.reader
    for database in try databases(in: region) {
      try connect(to: region, asUser: false, with: ["dbname": database]).runEach(
        """
        SELECT format('GRANT CONNECT ON DATABASE %I TO \(reader)', current_database())
        WHERE NOT has_database_privilege('\(reader)', current_database(), 'CONNECT')
        UNION ALL
        SELECT format('GRANT USAGE ON SCHEMA %s TO \(reader); GRANT SELECT ON %s TO \(reader)', relnamespace::regnamespace, oid::regclass)
        FROM pg_class WHERE relkind IN ('r', 'p') AND \(ApplicationDatabase.isProgramRelation())
          AND NOT (has_table_privilege('\(reader)', oid, 'SELECT') AND has_schema_privilege('\(reader)', relnamespace, 'USAGE'))
        """)
    }
  }

  /// Rolls back the prepared transactions, whose locks would block replication and the checks. Returns their names.
  @discardableResult func rollBackPrepared(in region: Region.ID) throws -> [String] {
    guard !isStandby(region) else { return [] }
    let query = "SELECT quote_literal(gid), database FROM pg_prepared_xacts ORDER BY 1"
    return try control(region).run(query).map { row in
      let name = row[0] ?? ""
      try connect(to: region, asUser: false, with: ["dbname": row[1] ?? ""]).run(
        "ROLLBACK PREPARED \(name)")
      return name
    }
  }

  /// A command of pg_dump that leaves out the objects of the tool and of replication.
  func dumpCommand(of database: String, in region: Region.ID, to file: String) throws -> [String] {
    [
      program("pg_dump"), "--dbname",
      try commandLineAddress(of: region) + Self.parameter("dbname", database),
      "--file", file, "--exclude-schema=splitbrain|pglogical", "--no-publications",
      "--no-subscriptions", "--no-sync",
    ]
  }

  /// Removes this run's passwords from a text, even if a message has cut one short, and any literal after PASSWORD.
  func redacted(_ text: String) -> String {
    let starts = [password, userPassword].map { String($0.prefix(8)) }
    guard (starts + ["PASSWORD '", "password '"]).contains(where: { strstr(text, $0) != nil })
    else { return text }
    return text.replacingOccurrences(
      of:
        "(\(starts.joined(separator: "|")))[-0-9A-F]{0,28}|(?i)(?<=\\b(ROLE|USER) [^';]{1,100} PASSWORD ')([^']|'')+",
      with: "********", options: .regularExpression)
  }
}
