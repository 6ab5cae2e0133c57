// What a long run relies on: packed write requests, and a progress bar that does not change the run.

import Splitbrain
import Synchronization
import Testing

@Suite struct LongRunTests {
  @Test func writeRequestsSurvivePacking() throws {
    let operations: [Operation] = [
      .write(3, -7), .compareAndSet(4, expected: 1, new: 2), .increment(5, by: -2, floor: nil),
      .increment(5, by: 2, floor: 0), .insert(6, 8), .remove(6, 9), .append(7, 10),
    ]
    let outcomes =
      [Outcome.info, .ok(.done, nil), .ok(.done, Version(11, -12))]
      + Refusal.allCases.map(Outcome.fail)
    for operation in operations {
      for outcome in outcomes {
        var request = WriteRequest(
          row: -1, id: Request.ID(number: 13, client: 14), operation, region: Region.ID(2),
          sent: Instant(nanoseconds: 15))
        request.complete(outcome, at: Instant(nanoseconds: 99))
        let fields = try #require(request.fields)
        #expect((WriteRequest.fieldCount..<16).allSatisfy { fields[$0] == 0 })
        #expect("\(WriteRequest(fields: fields))" == "\(request)")
      }
    }
    let text = WriteRequest(
      row: 0, id: Request.ID(number: 1, client: 1), .write(0, "a"), region: Region.ID(0),
      sent: .zero)
    #expect(text.fields == nil)
  }

  @Test(.slow) func reportingProgressDoesNotChangeTheRun() throws {
    let scenario = try scenarios(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: automatic}
      workload: {kind: register, rate: 50/s}
      duration: 12s
      faults: [{at: 2s, for: 6s, isolate: a}]
      """)[0]
    var options = RunOptions()
    options.store = .memory
    let silent = try Runner.run(scenario, seed: 2, options).run
    let log = Log<RunStage>()
    options.progress = { log.append($1) }
    let reported = try Runner.run(scenario, seed: 2, options).run
    #expect(reported.digest == silent.digest && reported["rto"] == silent["rto"])
    let shares = log.all.compactMap { if case .simulating(let share) = $0 { share } else { nil } }
    #expect(shares.count >= 9 && shares == shares.sorted() && shares.allSatisfy { $0 < 1 })
    #expect(log.all.contains { if case .probing = $0 { true } else { false } })
    #expect(log.all.suffix(2) == [.checking, .finished])
  }

  @Test func theBarShowsOneRunAfterASecond() {
    let (times, lines) = (Log<Double>(), Log<String>())
    let bar = RunBar(clock: { times.all.last ?? 0 }, write: { lines.append($0) })
    let reports: [(Double, String, RunStage)] = [
      (0, "a", .simulating(0)), (0, "b", .simulating(0)), (0.5, "a", .simulating(0.1)),
      (10, "a", .simulating(0.25)), (10.01, "a", .simulating(0.26)), (11, "b", .simulating(0.3)),
      (40, "a", .checking), (45, "a", .finished), (46, "b", .probing(0.5)),
    ]
    for (time, run, stage) in reports {
      times.append(time)
      bar.show(run, stage)
    }
    bar.end()
    bar.show("b", .checking)
    let expected = [
      "[#####---------------] 25 % simulating, 30 s left", "[####################] 100 % checking",
      "", "[##########----------] 50 % measuring recovery", "",
    ]
    #expect(lines.all == expected)
  }
}

private final class Log<Element: Sendable>: Sendable {
  private let elements = Mutex<[Element]>([])

  var all: [Element] { elements.withLock { $0 } }

  func append(_ element: Element) { elements.withLock { $0.append(element) } }
}
