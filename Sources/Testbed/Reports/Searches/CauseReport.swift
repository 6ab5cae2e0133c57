// The report of `why`: the cause of a violation, the faults that it needs, and when it became inevitable.

import Analysis
import Checking
import Experiments
import Foundation
import Histories
import Simulation

extension Cause {
  /// Returns the whole report.
  ///
  /// - Parameter replay: The command that replays the run.
  package func report(replay: String) -> PlainReport {
    let example = (anomaly?.explanation ?? []).map { "    \($0)" }
    let sections = [
      [causeSentence], ["Counterexample (\(signature.anomaly)):"] + example, faultTable, timing,
      failures.map { "Some reruns failed, and are not counted: \($0)" },
    ]
    let paragraphs: [String] = sections.filter { !$0.isEmpty }.map {
      $0.joined(separator: "\n") + "\n\n"
    }
    return PlainReport(
      paragraphs.joined(), replays: [replay],
      Conclusion(
        nil, because: "the run violates \(signature.check), and was repeated for its cause"))
  }

  /// The cells to colour in a terminal.
  package static var highlights: [String: Validity] {
    [
      Effect.necessary.rawValue: .violated, Effect.raisesTheRisk.rawValue: .violated,
      "one is enough": .violated, Effect.unclear.rawValue: .unknown,
    ]
  }

  /// Returns the report as JSON.
  package func json(replay: String) -> JSON { Self.jsonResult.json(of: (self, replay)) }

  static var jsonResult: JSONResult<(cause: Cause, replay: String)> {
    JSONResult("cause") { json in
      json("scenario") { $0.cause.run.scenario }
      json("variant") { $0.cause.run.variant }
      json("seed") { $0.cause.run.seed }
      json("check") { $0.cause.signature.check }
      json("explanation") { $0.cause.causeSentence }
      json("anomaly") { $0.cause.anomaly }
      json("failures?", "Why some reruns did not finish. They are not counted.") {
        $0.cause.failures
      }
      json.object("withAllFaults", \.cause.withAll, fields: reruns)
      json.list(
        "withoutFault", \.cause.without,
        "The reruns without each fault. A fault is needed if it more than doubles the violations, with a p-value of at most 0.01."
      ) { row in
        row("fault") { $0.fault }
        row("isNeeded") { json.subject.cause.isNeeded($0.share) }
        row("conclusion") { json.subject.cause.effect($0.share).rawValue }
        row("pValue") { $0.share.pValue(against: json.subject.cause.withAll) }
        row.include({ $0.share }, fields: reruns)
      }
      json.optional(
        "withoutUnneededFaults", \.cause.withoutSpare, "Null unless several faults are not needed.",
        fields: reruns)
      let forks = SchemaShape.part(
        "forks",
        .described(
          "For each time at which the run was forked, the forks with the same violation.",
          .list(JSONFields.shape(fork))))
      json("forks", as: forks) { $0.cause.futures.map { JSONFields.json(of: $0, fork) } }
      json("forksWithFaultsEnded", as: forks) {
        $0.cause.healed.map { JSONFields.json(of: $0, fork) }
      }
      json("replay") { $0.replay }
    }
  }

  private static func reruns(_ json: JSONFields<Share>) {
    json.define("reruns")
    json("violations") { $0.broke }
    json("runs") { $0.runs }
  }

  private static func fork(_ json: JSONFields<Futures.Element>) {
    json("at") { $0.at }
    json.include({ $0.share }, fields: reruns)
  }

  // MARK: The cause

  private var causeSentence: String {
    let violation = "\(run.designName) violated \(signature.check) on seed \(run.seed)"
    let needed = without.indices.filter { isNeeded(without[$0].share) }
    var causes: [String] = []
    if !needed.isEmpty {
      causes.append("the fault\(needed.count == 1 ? "" : "s") \(Phrase.list(needed.map(fault)))")
    }
    if withoutSpare.map(isNeeded) == true {
      let spare = without.indices.filter { !needed.contains($0) }.map(fault)
      causes.append("at least one of the faults \(Phrase.list(spare))")
    }
    guard !causes.isEmpty else {
      let faultless = withoutSpare ?? without.first?.share ?? withAll
      guard faultless.broke > 0 || without.isEmpty else {
        return "\(violation). \(Phrase.count(withAll.runs, "other seed")) did not show which "
          + "faults cause that. Raise --seeds."
      }
      return "\(violation) because of its design: it does so on \(Self.text(faultless)) seeds "
        + "without any fault."
    }
    return "\(violation) because of \(causes.joined(separator: " together with "))"
      + "\(lossClause)."
  }

  /// Returns a fault with its regions and its start, such as "`isolate: eu` at 5.00 s".
  private func fault(_ index: Int) -> String {
    let fault = run.faults[index]
    return "`\(run.description(ofFault: index))` \(fault.occurrences > 1 ? "from" : "at") "
      + Self.text(fault.at - .zero)
  }

  /// The first promotion that lost writes, if the violation is about lost writes.
  private var lossClause: String {
    let takeovers = run.measures.data.losses.compactMap(\.takeover)
    guard signature.check == Guarantee.noLostWrites.rawValue,
      let first = takeovers.min(by: { $0.at < $1.at }), first.at < run.loadEnded
    else { return "" }
    let lost = Phrase.count(takeovers.count { $0 == first }, "acknowledged write")
    return ", after which \(run.topology.name(of: first.region)) became primary and \(lost) "
      + (takeovers.count { $0 == first } == 1 ? "was lost" : "were lost")
  }

  private var faultTable: [String] {
    guard !without.isEmpty else { return [] }
    func row(_ share: Share, _ conclusion: String, _ removed: String) -> [String] {
      let chance = share.pValue(against: withAll)
      return [Self.text(share), chance < 0.001 ? "< 0.001" : fixed(chance, 3), conclusion, removed]
    }
    var rows = [
      ["violations", "p-value", "conclusion", "fault removed"],
      [Self.text(withAll), "", "", "none"],
    ]
    rows += without.map { row($0.share, effect($0.share).rawValue, $0.fault) }
    if let withoutSpare {
      let conclusion = isNeeded(withoutSpare) ? "one is enough" : effect(withoutSpare).rawValue
      rows.append(row(withoutSpare, conclusion, "all that are not needed or unclear"))
    }
    let isUnclear = without.contains { effect($0.share) == .unclear }
    return ["Which faults are needed? The scenario was rerun on other seeds without each fault."]
      + TextTable.lines(rows).map { "  " + $0 }
      + (isUnclear ? ["  To settle what is unclear, raise --seeds."] : [])
  }

  // MARK: The time

  /// The number of forks at each time.
  private var forks: Int { futures.first?.share.runs ?? 0 }

  /// Answers one question: when it was too late to end the faults, or else when randomness no longer mattered.
  private var timing: [String] {
    let method = "The run was forked \(Phrase.count(forks, "time")) at each time below"
    let legend = "Bars show the share of forks with the same violation."
    guard let turn = healed.lastUnlikely else {
      let answer = ["When did it become inevitable? \(inevitability)"]
      guard futures.count > 1 else { return answer }
      return answer + ["\(method), with different randomness.", legend]
        + chart(futures, turningAfter: futures.lastChance)
    }
    // A risk that grows slowly has no single turning point, so the range starts where it was small.
    let before = healed[...turn].last { $0.share.value <= 0.1 } ?? healed[0]
    let shown = healed.prefix((healed.firstIndex { $0.share.value > 0.9 } ?? healed.count) + 1)
    return [
      "When was it too late to end the faults? Between \(Self.text(before.at)) and "
        + "\(Self.text(healed[turn + 1].at)).",
      "\(method), and all faults ended there.", legend,
    ] + chart(Array(shown), turningAfter: turn) + [
      "",
      "If the faults run their full course, \(percentText(futures.first?.share.value ?? 0)) of the "
        + "forks from the start have the violation.",
    ]
  }

  private var inevitability: String {
    guard futures.count > 1 else {
      // The lower confidence limit when all trials fail (Clopper and Pearson, 1934).
      let least = pow(0.05, 1 / Double(max(1, forks)))
      return "From the start. All \(grouped(forks)) reruns with different randomness have the "
        + "violation, so its probability is at least \(percentText(least)) (95 % confidence)."
    }
    guard futures.endsCertain else {
      return "Only after the load ended. Until then, some forks avoid it."
    }
    guard let turn = futures.lastChance else {
      let least = futures.map(\.share.value).min() ?? 0
      return "It was likely from the start, in at least \(percentText(least)) of the forks."
    }
    return "Between \(Self.text(futures[turn].at)) and \(Self.text(futures[turn + 1].at))."
  }

  /// A bar for each instant, and between them what happened.
  private func chart(_ futures: Futures, turningAfter turn: Int?) -> [String] {
    let timeline = Timeline(run)
    // Whatever comes after it was certain says the same.
    let settled = futures.lastIndex { $0.share.broke < $0.share.runs } ?? 0
    let shown = futures.prefix(settled + 2)
    return shown.enumerated().flatMap { place, future in
      let bar = String(repeating: "#", count: Int((future.share.value * 40).rounded()))
      let line =
        "  \(aligned(Self.text(future.at), 10))  \(aligned(percentText(future.share.value), 8))"
        + (bar.isEmpty ? "" : "  \(bar)")
      guard place + 1 < shown.count else { return [line] }
      // What happens at an instant is in the past of its futures.
      let between = { (at: Duration) in future.at < at && at <= shown[place + 1].at }
      let told =
        timeline.events.filter { between($0.at) }.map { "\(timeline.time(of: $0))  \($0.text)" }
        + (place == turn ? witnessed(between) : [])
      return [line] + told.prefix(6).map { "                         \($0)" }
    }
  }

  /// When operations that show it were asked and answered.
  private func witnessed(_ isWithin: (Duration) -> Bool) -> [String] {
    guard let operations = anomaly?.operations else { return [] }
    let times = (0..<operations.count).flatMap { row in
      let reference = operations.reference(to: row)
      return [
        (operations[row].call, "\(reference) was invoked"),
        (operations[row].return, "\(reference) returned"),
      ]
    }
    return times.map { (Instant(nanoseconds: $0.0) - run.start, $0.1) }
      .filter { isWithin($0.0) }.sorted { $0.0 < $1.0 }
      .map { "\(fixed($0.0.seconds, 3)) s  \($0.1)" }
  }

  private var anomaly: Anomaly? { run.anomaly(of: signature) }

  private static func text(_ at: Duration) -> String { "\(fixed(at.seconds, 2)) s" }

  private static func text(_ share: Share) -> String {
    "\(grouped(share.broke)) of \(grouped(share.runs))"
  }
}
