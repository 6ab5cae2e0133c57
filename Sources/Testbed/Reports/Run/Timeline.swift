// What happened in a run in the order of time: who was primary, what broke, which writes were lost.

import Analysis
import Histories
import Simulation

/// The events that a reader needs to follow a run.
struct Timeline {
  /// One line, and when, counted from the first operation.
  struct Event {
    let at: Duration
    let text: String
    /// Whether the scenario injected it. Other events are the design's reaction.
    var isFault = false
  }

  /// The keys of a fault's entry that say when it happens.
  static let timeKeys = ["at", "for", "every", "from", "until"]
  /// A fault with randomly chosen regions gets an event per occurrence, up to this number.
  private static let mostOccurrences = 5

  let events: [Event]
  private let clock: TimelineClock

  init(_ run: Run) {
    clock = TimelineClock(run)
    // When the load ends, the harness heals all faults. That is not part of the scenario.
    let end = run.loadEnded - run.start
    let duringLoad =
      Self.faults(run, clock) + Self.roles(run) + Self.failovers(run) + Self.links(run)
    let all = duringLoad.filter { $0.at < end } + Self.losses(run)
    events = all.enumerated().sorted { ($0.element.at, $0.offset) < ($1.element.at, $1.offset) }
      .map(\.element)
  }

  /// A line an event; of many the first and the last.
  func lines(most: Int = 14) -> [String] {
    let lines = events.map { event in
      let time = time(of: event)
      return aligned(time, 9) + "  " + event.text
    }
    return TextTable.ends(of: lines, first: most - 4, last: 4) { "           ... and \($0) more" }
  }

  /// When it happened, for people.
  func time(of event: Event) -> String { clock.text(event.at) }

  private static func faults(_ run: Run, _ clock: TimelineClock) -> [Event] {
    func time(_ instant: Instant) -> String {
      instant - Instant.zero >= run.loadEnded - run.start ? "the end" : clock.text(instant - .zero)
    }
    return run.faults.enumerated().flatMap { index, fault -> [Event] in
      func event(_ text: String, _ window: Range<Instant>, times: Int = 1) -> Event {
        let end = time(window.upperBound)
        let length =
          times > 1
          ? ", \(times) times until \(end)"
          : fault.isPermanent ? ", permanent" : window.isEmpty ? "" : ", until \(end)"
        return Event(at: window.lowerBound - .zero, text: "fault \(text)\(length)", isFault: true)
      }
      let targets = FaultTargets(ofFault: index, in: run)
      if let targets, targets.occurrences.count <= mostOccurrences {
        return targets.occurrences.map { event(targets.text(hitting: $0.target), $0.window) }
      }
      let text = targets.map { $0.text(hitting: $0.summary) } ?? fault.action
      return [event(text, fault.at..<fault.until, times: fault.occurrences)]
    }
  }

  private static func roles(_ run: Run) -> [Event] {
    var primaries: [Region.ID] = []
    func names(_ regions: [Region.ID]) -> String {
      regions.map(run.topology.name).joined(separator: ", ")
    }
    for change in run.roles where change.at <= run.start { apply(change, &primaries) }
    var events: [Event] = []
    if primaries.count == 1 {
      events.append(Event(at: .zero, text: "\(names(primaries)) is the primary"))
    } else if primaries.count > 1 {
      events.append(Event(at: .zero, text: "\(names(primaries)) are primaries"))
    }
    let isShared = primaries.count > 1
    var last = primaries.first
    var isSplit = false
    for change in run.roles where change.at > run.start {
      apply(change, &primaries)
      let name = run.topology.name(of: change.region)
      var texts = ["\(name) is no longer primary"]
      if change.isPrimary {
        let others = isShared ? [] : primaries.filter { $0 != change.region }
        let isBack = last == change.region && others.isEmpty
        let verb = isBack ? "is primary again" : last == nil ? "becomes primary" : "is promoted"
        texts = promotion(change, "\(name) \(verb)", besides: others, run, wasSplit: isSplit)
        last = change.region
      }
      isSplit = texts.count > 1 || (isSplit && primaries.count > 1)
      events += texts.map { Event(at: change.at - run.start, text: $0) }
    }
    return events
  }

  /// How clients that are directed were sent elsewhere.
  private static func failovers(_ run: Run) -> [Event] {
    (run.measures.traffic?.episodes ?? []).flatMap { episode -> [Event] in
      let since = episode.fault?.at ?? episode.detected
      let gone = episode.everyone
      let steps: [(Duration?, String)] = [
        (
          episode.detected,
          episode.isByHand
            ? "an operator routes traffic away from \(episode.region)"
            : "health checks mark \(episode.region) unhealthy"
        ),
        (
          episode.switched,
          (episode.isOfLoadBalancer ? "the load balancer" : "DNS or routing")
            + " stops sending clients to \(episode.region)"
        ),
        (gone.half.map { since + $0 }, "50 % of the clients of \(episode.region) have failed over"),
        (gone.last.map { since + $0 }, "all clients of \(episode.region) have failed over"),
      ]
      return steps.compactMap { at, text in at.map { Event(at: $0, text: text) } }
    }
  }

  /// The stops and the copies of replication links.
  private static func links(_ run: Run) -> [Event] {
    (run.measures.database.linkLog?.events ?? []).map { event in
      let link: String = event.link.text(in: run.topology)
      let text: String =
        switch event.kind {
        case .stopped: "replication from \(link) stops: \(event.detail)"
        case .resumed: "replication from \(link) resumes"
        case .copied: "the copy from \(link) is complete: \(event.detail)"
        case .other: event.detail
        }
      return Event(at: max(.zero, event.at - run.start), text: Escape.terminal(text))
    }
  }

  private static func apply(_ change: RoleChange, _ primaries: inout [Region.ID]) {
    primaries.removeAll { $0 == change.region }
    if change.isPrimary { primaries.append(change.region) }
  }

  /// Describes a promotion: the acknowledged writes that the new primary lacks, and any split brain that follows.
  ///
  /// - Parameter wasSplit: Whether a split brain is already in progress. It is then reported only if it loses writes.
  private static func promotion(
    _ change: RoleChange, _ headline: String, besides others: [Region.ID], _ run: Run,
    wasSplit: Bool
  ) -> [String] {
    let lost = run.measures.data.losses.filter {
      $0.takeover?.region == change.region && $0.takeover?.at == change.at
    }
    let before = lost.count { run.history.returns[$0.row] <= change.at.nanoseconds }
    let after = lost.count - before
    let text =
      headline + (before > 0 ? " without \(Phrase.count(before, "acknowledged write"))" : "")
    // Whose lease is over no longer serves, though it does not know of its successor yet.
    let history = run.history
    let others = others.filter { region in
      let stepsDown = run.roles.first {
        $0.region == region && !$0.isPrimary && $0.at > change.at
      }
      let end = stepsDown?.at.nanoseconds ?? .max
      return (0..<history.count).contains {
        history.regions[$0] == region.raw && !history.isReadOnly($0)
          && history.completions[$0] == .ok && history.calls[$0] > change.at.nanoseconds
          && history.returns[$0] < end && !history.finals[$0]
      }
    }
    guard !others.isEmpty, after > 0 || !wasSplit else { return [text] }
    let names = Phrase.list(others.map(run.topology.name))
    let loss =
      after > 0 ? ", losing \(Phrase.count(after, "\(before > 0 ? "more " : "")write"))" : ""
    return [text, "split brain: \(names) \(others.count == 1 ? "is" : "are") still primary\(loss)"]
  }

  private static func losses(_ run: Run) -> [Event] {
    let history = run.history
    let rows = run.measures.data.losses.map(\.row).sorted {
      history.returns[$0] < history.returns[$1]
    }
    guard let first = rows.first, let last = rows.last else { return [] }
    func event(_ row: Int, _ which: String) -> Event {
      let place = history.regionName(of: row).map { " to a client in \($0)" } ?? ""
      return Event(
        at: Instant(nanoseconds: history.returns[row]) - run.start,
        text: "\(which) is acknowledged\(place)")
    }
    return first == last
      ? [event(first, "the only lost write")]
      : [event(first, "the first lost write"), event(last, "the last lost write")]
  }
}

/// How instants of a run are written: in seconds, or, where it took long, as 2:31:40, in hours, minutes and seconds.
private struct TimelineClock {
  private static let long = Duration.seconds(600)
  private let isLong: Bool

  init(_ run: Run) { isLong = run.simulated >= Self.long }

  func text(_ at: Duration) -> String {
    guard isLong else { return fixed(at.seconds, 1) + " s" }
    let seconds = Int(at.seconds.rounded())
    let parts = [seconds / 60 % 60, seconds % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
    return "\(seconds / 3_600):" + parts.joined(separator: ":")
  }
}
