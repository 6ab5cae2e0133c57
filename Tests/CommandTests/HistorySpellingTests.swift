// Random histories, written in every format and spelling, get the verdict that their construction implies.

import Checking
import Foundation
import Histories
import Splitbrain
import TestSupport
import Testing

@Suite struct HistorySpellingTests {
  /// An operation on a register. Times are milliseconds.
  private struct Request {
    let process: Int
    let call: Int
    let isWrite: Bool
    let key: String
    var value: String?
    let ok: Bool?

    var end: Int { call + 7 }
  }

  private struct Dice {
    var state: UInt64

    mutating func below(_ bound: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % bound
    }

    mutating func pick<Item>(_ items: [Item]) -> Item { items[below(items.count)] }

    mutating func shuffled<Item>(_ items: [Item]) -> [Item] {
      items.map { (below(1_000), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
    }
  }

  /// Serial requests. If `isStale`, the last read returns a value that was overwritten 250 ms before it began.
  private static func requests(_ dice: inout Dice, isStale: Bool) -> [Request] {
    var state: [String: String] = [:]
    var requests: [Request] = []
    func add(isWrite: Bool, key: String, ok: Bool?) {
      let written = "\(dice.pick(["v", "a, b; c", "say \"x\"", "ü\n"]))\(requests.count)"
      requests.append(
        Request(
          process: dice.below(3), call: 257 * requests.count, isWrite: isWrite, key: key,
          value: isWrite ? written : ok == true ? state[key] : nil, ok: ok))
      if isWrite, ok == true { state[key] = written }
    }
    for _ in 0..<6 {
      add(
        isWrite: dice.below(2) == 0, key: dice.pick(["x", "y z"]),
        ok: dice.pick([true, true, true, false, nil]))
    }
    for isWrite in [true, true, false] { add(isWrite: isWrite, key: "x", ok: true) }
    if isStale { requests[8].value = requests[6].value }
    return requests
  }

  private static func quoted(_ text: String) -> String {
    String(decoding: [UInt8](quoting: text), as: UTF8.self)
  }

  private enum Clock: CaseIterable {
    case milliseconds, nanoseconds, epochSeconds, utc, offsets

    var unit: TimeUnit? {
      switch self {
      case .milliseconds: .milliseconds
      case .nanoseconds: .nanoseconds
      case .epochSeconds: .seconds
      case .utc, .offsets: nil
      }
    }

    /// The dates cross midnight at the end of a leap day.
    func text(_ time: Int) -> String {
      let (second, fraction) = (time / 1_000, String(1_000 + time % 1_000).dropFirst())
      let utc = second == 0 ? "2028-02-29T23:59:59" : "2028-03-01T00:00:0\(second - 1)"
      return switch self {
      case .milliseconds: "\(time)"
      case .nanoseconds: "\(time * 1_000_000)"
      case .epochSeconds: "\(1_767_261_600 + second).\(fraction)"
      case .offsets where second == 1: "2028-03-01 05:30:00.\(fraction)000+05:30"
      case .offsets where second == 2: "2028-02-29 16:00:01.\(fraction)-08"
      case .utc, .offsets: "\(utc).\(fraction)Z"
      }
    }

    func literal(_ time: Int) -> String { unit == nil ? quoted(text(time)) : text(time) }
  }

  private enum Layout: CaseIterable { case jsonLines, csv, edn, jsonEvents, csvEvents }

  /// A field, with its value in JSON and as the text of a cell. The text is nil for null.
  private typealias Field = (name: String, literal: String, text: String?)

  private static func records(
    _ requests: [Request], _ clock: Clock, asEvents: Bool, write: String
  ) -> [[Field]] {
    func text(_ name: String, _ text: String?) -> Field { (name, text.map(quoted) ?? "null", text) }
    func time(_ name: String, _ time: Int?) -> Field {
      (name, time.map(clock.literal) ?? "null", time.map(clock.text))
    }
    return requests.flatMap { request -> [[Field]] in
      let common = [
        text("process", "c\(request.process)"), text("f", request.isWrite ? write : "read"),
        text("key", request.key), text("region", request.process == 0 ? "eu-west-1" : "us-east-1"),
        text("data", "note \(request.call)"),
      ]
      let value = text("value", request.value)
      guard asEvents else {
        let ok: Field = (
          "ok", request.ok.map { "\($0)" } ?? "null", request.ok.map { $0 ? "TRUE" : "False" }
        )
        return [
          common + [
            value, ok, time("call", request.call),
            time("return", request.ok.map { _ in request.end }),
          ]
        ]
      }
      let type = request.ok.map { $0 ? "ok" : "fail" } ?? "info"
      return [
        common + [
          request.isWrite ? value : text("value", nil), text("type", "invoke"),
          time("time", request.call),
        ],
        common + [value, text("type", type), time("time", request.end)],
      ]
    }
  }

  private static func file(
    _ requests: [Request], _ layout: Layout, _ clock: Clock, write: String, _ dice: inout Dice
  ) -> String {
    var records = Self.records(
      requests, clock, asEvents: layout != .jsonLines && layout != .csv, write: write)
    let order = dice.shuffled(Array(records[0].indices))
    let style = dice.below(3)
    records = records.map { record in
      order.map { place in
        let (name, literal, text) = record[place]
        return ([name, name.uppercased(), name.capitalized][style], literal, text)
      }
    }
    if layout == .jsonLines || layout == .csv { records = dice.shuffled(records) }
    var lines: [String]
    switch layout {
    case .jsonLines, .jsonEvents:
      lines = records.map {
        "{" + $0.map { "\"\($0.name)\": \($0.literal)" }.joined(separator: ", ") + "}"
      }
    case .edn:
      lines = records.map {
        "{" + $0.map { ":\($0.name) \($0.text == nil ? "nil" : $0.literal)" }.joined(separator: " ")
          + "}"
      }
    case .csv, .csvEvents:
      let (separator, null) = (dice.pick([",", ";", "\t"]), dice.pick(["", "None", "NULL"]))
      let quotesAll = dice.below(2) == 0
      func cell(_ text: String) -> String {
        quotesAll || text.contains(where: ",;\"\n".contains)
          ? "\"\(text.replacing("\"", with: "\"\""))\"" : text
      }
      lines = ([records[0].map(\.name)] + records.map { $0.map { $0.text ?? null } })
        .map { $0.map(cell).joined(separator: separator) }
      if dice.below(2) == 0 { lines.insert(contentsOf: ["Failover drill", ""], at: 0) }
    }
    let end = dice.pick(["\n", "\r\n"])
    return dice.pick(["", "\u{FEFF}"]) + lines.joined(separator: end)
      + dice.pick(["", end, end + end])
  }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 3, of: 0..<8))
  func everySpellingHasTheSameVerdict(
    seed: Int
  ) throws {
    var dice = Dice(state: UInt64(seed))
    let isStale = seed % 2 == 1
    let requests = Self.requests(&dice, isStale: isStale)
    for layout in Layout.allCases {
      for clock in Clock.allCases {
        let write = dice.pick(["write", "PUT", "store"])
        let text = Self.file(requests, layout, clock, write: write, &dice)
        let path = try Scratch.file(text, "history")
        var check = HistoryCheck()
        check.timeUnit = clock.unit
        if write == "store" { check.names = ["store": "write"] }
        let history = try check.read(path)
        #expect(
          history.calls.map { $0 - history.calls[0] }
            == requests.map { Int64($0.call) * 1_000_000 }, "\(text)")
        #expect(history.regionName(of: 0) == (requests[0].process == 0 ? "eu-west-1" : "us-east-1"))
        #expect(try check.run(history).result.validity == (isStale ? .violated : .holds), "\(text)")
        check.models = ["bounded-staleness"]
        for (bound, holds) in [("249ms", !isStale), ("251ms", true)] {
          check.maxStaleness = bound
          #expect(try check.run(history).result.validity == (holds ? .holds : .violated), "\(text)")
        }
      }
    }
  }
}
