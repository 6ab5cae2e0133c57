// The ledger accounts for all input, and a damaged log of a hazardous application does not pass.

import Splitbrain
import TestSupport
import Testing

@Suite struct LedgerTests {
  static let schema = """
    CREATE TABLE rooms (id integer PRIMARY KEY);
    CREATE TABLE bookings (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), room_id integer REFERENCES rooms, day text);
    CREATE TABLE events (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), note text);
    ALTER TABLE events OWNER TO app;
    """

  /// One booking checks that its day is free. Everything else is harmless. Each message has its number and its own time.
  static let lines: [String] = [
    "LOG:  statement: SELECT 1", "LOG:  statement: INSERT INTO events (note) VALUES ('before')",
    "LOG:  statement: BEGIN",
    "LOG:  execute <unnamed>: /* check */\n\tSELECT id FROM bookings\n\tWHERE room_id = $1 AND day = $2",
    "DETAIL:  Parameters: $1 = '1', $2 = 'monday'",
    "LOG:  execute <unnamed>: INSERT INTO bookings (room_id, day)\n\tVALUES ($1, $2)",
    "DETAIL:  Parameters: $1 = '1', $2 = 'monday'", "LOG:  statement: COMMIT",
    "LOG:  statement: INSERT INTO events (note) VALUES ('after')",
  ].enumerated().flatMap { number, text in
    "2026-03-01 09:00:00.\(100 + number) UTC [7]: [\(number + 1)-1] \(text)".split(separator: "\n")
      .map(String.init)
  }

  static func audited(_ lines: [String]) throws -> Audit {
    try audit(schema, data: "INSERT INTO rooms VALUES (1);", log: lines.map { $0 + "\n" }.joined())
  }

  @Test func everyLineAndStatementHasOneFate() throws {
    let result = try Self.audited(Self.lines)
    func count(_ input: AuditLedger.Input, _ fate: AuditLedger.Fate) -> Int {
      result.ledger.entries.filter { $0.input == input && $0.fate == fate }.map(\.count).reduce(
        0, +)
    }
    #expect(result.verdict == .notReady && result.gaps.isEmpty)
    #expect([count(.log, .tested), count(.log, .irrelevant)] == [Self.lines.count - 3, 3])
    #expect([count(.schema, .tested), count(.schema, .irrelevant)] == [3, 1])
  }

  /// Drops, swaps, prefixes and cuts the lines of the booking. The line numbers and the parameters leave a trace of each.
  @Test(.slow, arguments: 0..<4) func aDamagedLogDoesNotPass(kind: Int) throws {
    for seed in 0..<SampleSize.of(quick: 2, full: 150) {
      var (random, lines) = (Random(seed: UInt64(seed * 4 + kind)), Self.lines)
      for _ in 0...seed % 3 {
        let (one, other) = (
          2 + Int(random.next() % UInt64(lines.count - 3)), Int(random.next() % UInt64(lines.count))
        )
        switch kind {
        case 0: lines.remove(at: one)
        case 1: lines.swapAt(one, other)
        case 2:
          let prefix = ["> ", "db | ", "[812] ", "x\t", "2026-03-01T09:00:00Z ", "host app[3]: "][
            other % 6]
          lines = lines.enumerated().map { seed % 2 == 0 || $0 == one ? prefix + $1 : $1 }
        default:
          let length = 1 + Int(random.next() % UInt64(lines[one].count))
          lines[one] = String(seed % 2 == 0 ? lines[one].prefix(length) : lines[one].suffix(length))
        }
      }
      guard let result = try? Self.audited(lines) else { continue }
      #expect(result.validity != .holds, "seed \(seed):\n\(lines.joined(separator: "\n"))")
      let counted = result.ledger.entries.filter { $0.input == .log }.map(\.count).reduce(0, +)
      #expect(
        counted == lines.count && !result.gaps.contains { $0.reason.contains("please report") },
        "seed \(seed)")
    }
  }

  @Test func everyOptionOfAStrategyHasARole() throws {
    let topology = try Scenario.load(
      "{regions: [a, b, c], strategy: {kind: raft}}".utf8, file: "s.yaml")[0].topology
    let types = Catalog.standard.strategies.compactMap { $0 as? any AuditableStrategy.Type }
    #expect(types.count >= 5)
    for type in types {
      var options = Options.defaults(in: topology)
      let strategy = type.init(&options)
      for field in options.fields {
        #expect(DesignOption(field.name, of: strategy).role != .unknown, "\(field.name)")
      }
    }
  }

  @Test func theIDsOfRacesAndWaysNeverChange() {
    let ids = AuditCase.Race.allCases.map(\.id) + RolloutPlan.Way.allCases.map(\.id)
    let released = """
      product lone-write contradiction counted-keys random-keys inserts updates increments columns update-and-delete \
      duplicate-inserts duplicate-updates same-key overlap orphan guarded firing skew one-server \
      logged region-by-region code-last replicated writer-last writer-first paused resent
      """
    #expect(Set(released.split(separator: " ").map(String.init)).isSubset(of: ids))
  }
}
