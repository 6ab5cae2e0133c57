// Histories that a program builds, and checks in one call.

import Foundation
import Splitbrain
import Testing

@Suite struct BuiltHistoryTests {
  @Test(arguments: [(Int64(5), Validity.holds), (20, .violated)])
  func aReadMayMissOnlyAConcurrentWrite(start: Int64, expected: Validity) throws {
    var history = History()
    history.append(.write(1, process: 0, during: 0...10))
    history.append(.read(nil, process: 1, during: start...30))
    #expect(try history.check("linearizable").validity == expected)
    #expect(try history.check("sequential").validity == .holds)
    #expect(throws: HistoryCheckError.self) { try history.check("linearisible") }
  }

  @Test(arguments: [[1, 2], [2, 1], [1], []] as [[ValueID]])
  func aListHasItsAppendsInOrder(list: [ValueID]) throws {
    var history = History()
    history.append(.append(1, process: 0, during: 0...10))
    history.append(.append(2, process: 1, during: 20...30))
    history.append(.read(process: 2, during: 40...50), list: list)
    #expect(try history.check("linearizable").validity == (list == [1, 2] ? .holds : .violated))
  }

  @Test func anEmptyHistoryDoesNotPass() {
    #expect(throws: HistoryCheckError.self) { try History().check() }
  }

  @Test func theVerdictIsThatOfTheSameFile() throws {
    let path = NSTemporaryDirectory() + UUID().uuidString + ".jsonl"
    defer { try? FileManager.default.removeItem(atPath: path) }
    var seen: Set<Validity> = []
    for seed in UInt64(1)...60 {
      var random = Random(seed: seed)
      var history = History()
      var text = ""
      for process in Int32(0)..<4 {
        let time = Int64(process) * 10...Int64(process) * 10 + 1 + Int64(random.below(25))
        let isWrite = process == 0 || random.below(3) == 0
        let value = isWrite ? Int(process) + 1 : random.below(3)
        let isKnown = random.below(5) > 0 || !isWrite
        history.append(
          isWrite
            ? .write(
              ValueID(value), process: process, during: time, completion: isKnown ? .ok : .info)
            : .read(value == 0 ? nil : ValueID(value), process: process, during: time))
        text += """
          {"process": \(process), "f": "\(isWrite ? "write" : "read")", "key": 0, "value": \(value == 0 ? "null" : "\(value)"), \
          "call": \(time.lowerBound), "return": \(time.upperBound), "ok": \(isKnown ? "true" : "null")}\n
          """
      }
      try text.write(toFile: path, atomically: false, encoding: .utf8)
      let expected = try HistoryCheck().run(path: path).result.validity
      #expect(try history.check().validity == expected, "\(text)")
      seen.insert(expected)
    }
    #expect(seen.isSuperset(of: [.holds, .violated]))
  }
}
