// What reading a history file costs, from memory: Jepsen's EDN and our JSON Lines, against a loop that only finds where lines end.

import Histories

enum ReadCost {
  static func run() throws {
    print("read: history files, against finding their line ends, CPU s, best of \(Rounds.count)")
    let registers = MadeHistory.register(500_000, processes: 50, hasStaleRead: false)
    let lists = MadeHistory.lists(100_000, processes: 20)
    for (name, lines) in [("register", registers), ("list-append", lists)] {
      let history = try History(jsonLines: lines)
      try measure("\(name), EDN", history.events(.edn), history.count) { try History(edn: $0) }
      try measure("\(name), JSON Lines", lines, history.count) { try History(jsonLines: $0) }
    }
  }

  private static func measure(
    _ name: String, _ file: [UInt8], _ rows: Int, _ read: ([UInt8]) throws -> History
  ) throws {
    var best = Rounds()
    var (found, lines) = (0, 0)
    for _ in 0..<Rounds.count {
      let reading = try timed { found = try read(file).count }
      let finding = timed { lines = file.reduce(0) { $0 + ($1 == 0x0a ? 1 : 0) } }
      best.add([reading, finding])
    }
    let (reading, finding) = (best.seconds[0], best.seconds[1])
    let megabytes = Double(file.count) / 1e6
    print("  \(name): \(fixed(megabytes, 0)) MB, \(lines) lines")
    print("    line ends       \(fixed(finding, 3)) s")
    print(
      "    reading         \(fixed(reading, 3)) s, \(fixed(megabytes / reading, 0)) MB a CPU second"
    )
    expect(found, rows, "operations")
  }
}
