// Drawn applications in which a row ID identifies the rows of one table, because it has no usable primary key.

import Splitbrain
import TestSupport
import Testing

@testable import Auditing

@Suite struct KeylessTableTests {
  struct Application {
    static let data = "INSERT INTO teams VALUES (1, 0), (2, 0), (3, 0);"
    static let identities = [
      "", "ALTER TABLE members REPLICA IDENTITY FULL;",
      "ALTER TABLE members ADD UNIQUE (team_id, person);",
      "ALTER TABLE members ADD PRIMARY KEY (team_id, person) DEFERRABLE;",
      """
      CREATE UNIQUE INDEX once ON members (team_id, person);
      ALTER TABLE members REPLICA IDENTITY USING INDEX once;
      """,
    ]

    let schema: String
    var transactions: [[String]] = []
    /// The team of each member after the last transaction.
    var members: [(team: Int, person: String)] = []

    init(seed: Int) {
      var random = Random(seed: UInt64(seed))
      let reference = random.pick(["", "REFERENCES teams", "REFERENCES teams ON DELETE CASCADE"])
      schema = """
        CREATE TABLE teams (id int PRIMARY KEY, size int NOT NULL);
        CREATE TABLE members (team_id int NOT NULL \(reference), person text NOT NULL, rank int);
        \(Self.identities[seed % Self.identities.count])
        """
      for team in 1...3 { join(team) }
      for _ in 0..<4 {
        let member = random.pick(members)
        let condition = "team_id = \(member.team) AND person = '\(member.person)'"
        switch random.below(4) {
        case 0: join(member.team)
        case 1: transactions.append(["UPDATE members SET rank = rank + 1 WHERE \(condition)"])
        case 2: transactions.append(["SELECT * FROM members WHERE \(condition)"])
        default:
          transactions.append([
            "SELECT rank FROM members WHERE \(condition)\(random.pick(["", " FOR UPDATE"]))",
            "UPDATE teams SET size = size + 1 WHERE id = \(member.team)",
          ])
        }
      }
      // This transaction needs a row that did not exist when the log began.
      transactions.append([
        "DELETE FROM members WHERE team_id = 3", "DELETE FROM teams WHERE id = 3",
      ])
      members.removeAll { $0.team == 3 }
    }

    private mutating func join(_ team: Int) {
      let person = "p\(transactions.count)"
      members.append((team, person))
      transactions.append(["INSERT INTO members VALUES (\(team), '\(person)', 0)"])
    }
  }

  let folder = Folder()

  func options(for application: Application) throws -> AuditOptions {
    var options = AuditOptions()
    options.presets = ["pglogical"]
    options.log = try folder.write("log", log(transactions: application.transactions))
    options.data = try folder.write("data.sql", Application.data)
    return options
  }

  @Test(arguments: 0..<SampleSize.of(quick: 5, full: 100))
  func aRowIsFoundByItsRowID(seed: Int) throws {
    let application = Application(seed: seed)
    let auditor = try Auditor(
      SchemaSource(text: application.schema), options(for: application), catalog: .standard)
    let stored = try #require(auditor.replay).rows
    let key = stored.schema.tables[1].key
    let members = stored.rows(of: 1, where: [], are: [], at: stored.version)
    #expect(members.count == application.members.count)
    for row in members {
      let identity = key.map { row[$0] }
      #expect(stored.rows(of: 1, where: key, are: identity, at: stored.version) == [row])
      #expect(stored.rows(of: 1, where: key, are: identity, at: 0).isEmpty)
    }
  }

  @Test(.slow, arguments: 0..<SampleSize.of(quick: 5, full: 100))
  func everyUseOfTheLogHasAnAnswer(seed: Int) throws {
    let application = Application(seed: seed)
    let source = SchemaSource(text: application.schema)
    let options = try options(for: application)

    let result = try Audit(source, options, catalog: .standard)
    #expect(result.verdict == .notReady && !result.writableEverywhere.contains("members"))
    #expect(result.coverage?.replayed == application.transactions.count)

    let (_, planned) = try AuditPlan.propose(for: source, options, catalog: .standard)
    let migration = try MigrationAudit(
      source, migration: SchemaSource(text: "ALTER TABLE members ALTER rank SET NOT NULL;"),
      options, catalog: .standard)
    let reasons = (result.gaps + planned.gaps + migration.gaps).map(\.reason)
    #expect(reasons.filter { $0.contains("please report") } == [])

    let workload = try LoggedWorkload(
      AuditSchema(source, reading: .postgreSQL), log: options.log ?? "", data: options.data,
      redacts: false
    ) { _, _ in }
    let script = workload.script(name: "teams", schemaPath: nil, dataPath: options.data)
    #expect(try verdict(of: script) != .violated)
  }
}
