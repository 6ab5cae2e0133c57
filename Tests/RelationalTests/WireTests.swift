// PostgreSQL's protocol without sockets. Tests/Applications compares real drivers on the simulator and on PostgreSQL.

import Relational
import SQLExecution
import SQLSchema
import SQLSyntax
import SQLTypes
import Simulation
import Testing

@testable import WorkerFunctions

@Suite struct WireTests {
  static func compiler() throws -> StatementCompiler {
    let schema = "CREATE TABLE t (id int PRIMARY KEY, n numeric, at timestamptz, tags text[])"
    return StatementCompiler(
      try DatabaseSchema(DeclaredSchema(Array(schema.utf8), dialect: .postgres)))
  }

  /// A whole conversation: the startup, a simple query, and an extended one with binary values.
  static let conversation: [UInt8] = {
    var writer = WireWriter()
    writer.add(Int32(4 + 4 + 8))
    writer.add(Int32(3 << 16))
    for text in ["user", "a", ""] { writer.add(string: text) }
    writer.message("Q") { $0.add(string: "BEGIN; SAVEPOINT x; UPDATE t SET n = 1.5 WHERE id = 7") }
    writer.message("P") { body in
      for text in ["s", "INSERT INTO t VALUES ($1, $2, $3, $4) RETURNING *"] {
        body.add(string: text)
      }
      body.add(Int16(0))
    }
    writer.message("D") { $0.add(string: "Ss") }
    writer.message("B") { body in
      for text in ["", "s"] { body.add(string: text) }
      for number: Int16 in [1, 1, 4] { body.add(number) }
      let values: [(SQLType.Kind, String)] = [
        (.integer, "7"), (.numeric, "-10.25"), (.timestamptz, "2020-01-01"),
        (.array(.text), "{a,NULL}"),
      ]
      for (kind, text) in values { body.add(value: try? kind.binary(of: kind.value(from: text))) }
      body.add(Int16(0))
    }
    writer.message("E") { $0.bytes += [0, 0, 0, 0, 0] }
    writer.message("S")
    writer.message("Q") { $0.add(string: "COMMIT") }
    return writer.bytes
  }()

  /// Returns the types of the server's messages, and the steps that it has taken.
  static func serve(_ bytes: [UInt8], _ compiler: StatementCompiler) throws -> (
    types: String, steps: [String]
  ) {
    var connection = WireConnection(compiler)
    (connection.input, connection.isAtEnd) = (bytes[...], true)
    var steps: [String] = []
    while let action = try connection.advance() {
      if case .send(let sql, _) = action { steps.append(sql) } else { steps.append("\(action)") }
      connection.replies.append(.result(StatementResult()))
    }
    #expect(connection.session.phase == .closed && !connection.session.client.transaction.hasBegun)
    var output = connection.takeOutput()[...]
    var types = ""
    while let message = try ClientMessage(takingFrom: &output, hasType: true) {
      types += message.type.map(String.init) ?? ""
    }
    #expect(output.isEmpty)
    return (types, steps)
  }

  @Test func aConversationBecomesSteps() throws {
    let (types, steps) = try Self.serve(Self.conversation, Self.compiler())
    #expect(types == "RSSSSSSSSKZ" + "CCCZ" + "1tT2CZ" + "CZ")
    #expect(
      steps == [
        "SAVEPOINT s0", "UPDATE t SET n = :n WHERE id = :id",
        "INSERT INTO t VALUES (:value, :value_2, :value_3, :value_4) RETURNING *",
        "endTransaction(commits: true)",
      ])
  }

  @Test func anUnknownMessageEndsTheConnectionWithAnError() throws {
    let startup = Self.conversation.prefix(16)
    for rest: [UInt8] in [[63, 0, 0, 0, 4], [81, 127, 0, 0, 0], [81, 0, 0, 0, 6, 255, 0]] {
      #expect(try Self.serve(startup + rest, Self.compiler()).types.hasSuffix("ZE"))
    }
  }

  @Test(.slow) func damagedBytesGetWholeMessagesAndNoTrap() throws {
    let compiler = try Self.compiler()
    var random = Random(seed: 1)
    var errors = 0
    for _ in 0..<2_000 {
      var bytes = Self.conversation
      for _ in 0...random.below(3) {
        let place = random.below(bytes.count)
        switch random.below(4) {
        case 0: bytes.remove(at: place)
        case 1: bytes[place] = random.pick([0, 127, 128, 255])
        default: bytes[place] = UInt8(random.below(256))
        }
      }
      // Damaged SQL is an obstacle, which ends the test of an application.
      do {
        if try Self.serve(bytes, compiler).types.contains("E") { errors += 1 }
      } catch is Obstacle {}
    }
    #expect(errors > 500)
  }

  @Test(
    arguments: [
      ("0", [0, 0, 0, 0]), ("-10000.50", [3, 1, 0x4000, 2, 1, 0, 5000]),
      ("0.00001", [1, 0xfffe, 0, 5, 1000]),
      ("120000000", [2, 2, 0, 0, 1, 2000]),
    ] as [(String, [UInt16])])
  func aNumericHasDigitsInBaseTenThousand(text: String, words: [UInt16]) throws {
    let bytes = words.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
    let kind = SQLType.Kind.numeric
    #expect(try kind.binary(of: kind.value(from: text)) == bytes)
    #expect(try kind.text(of: kind.value(fromBinary: bytes[...])) == text)
  }

  @Test(arguments: [
    (
      "SELECT a FROM t WHERE \"t\".\"B\" = 'x' ORDER BY 1 LIMIT 2",
      "SELECT a FROM t WHERE \"t\".\"B\" = :b ORDER BY 1 LIMIT 2"
    ),
    (
      "INSERT INTO t VALUES (1, 'a'::char(2)), (2, f(3))",
      "INSERT INTO t VALUES (:value, :value_2::char(2)), (:value_3, f(3))"
    ),
    (
      "SELECT a + 1 FROM t WHERE a = $1 GROUP BY a + 1",
      "SELECT a + 1 FROM t WHERE a = :a GROUP BY a + 1"
    ),
    (
      "SELECT now() - interval '1 day' WHERE a IN (SELECT 1, 2)",
      "SELECT now() - interval '1 day' WHERE a IN (SELECT 1, 2)"
    ),
    ("UPDATE t SET a = -1, b = b - 2", "UPDATE t SET a = :a, b = b - :b"),
  ])
  func onlyOperandsBecomeParameters(sql: String, template: String) throws {
    #expect(try ClientText.all(in: sql).map { StatementTemplate($0).sql } == [template])
  }
}
