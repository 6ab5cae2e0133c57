// Says in a sentence each what harm the runs of a design did.

import Analysis
import Checking
import Histories
import Support

/// Something bad that happened to a design's data or clients, whether or not the scenario expected it.
package struct Harm {
  /// The worst kind comes first.
  package enum Kind: String, CaseIterable {
    case brokenRule = "broken invariant"
    case lostWrites = "lost writes"
    case neverRecovered = "never recovered"
    case endlessLoss = "lost service to the end"
    case brokenGuarantee = "broken guarantee"
    case discardedWrites = "discarded writes"
    case lostUpdates = "lost updates"
    case lostService = "lost service"

    /// Conflicts and outages are costs that a design accepts, so they are yellow.
    package var severity: Validity {
      [.discardedWrites, .lostUpdates, .lostService].contains(self) ? .unknown : .violated
    }
  }

  package let kind: Kind
  /// The name of the rule that was broken.
  package var rule: String?
  package let sentence: String
  /// The sentence without the design's name, if several designs can share it.
  package var shared: String?
}

extension DesignScore {
  /// The role of each of its rules.
  package var roles: [String: RunFindings.Role] {
    Dictionary(rules.map { ($0.name, $0.role) }, uniquingKeysWith: min)
  }

  package var harms: [Harm] { harms(roles: roles) }

  /// - Parameter roles: A guarantee that the scenario names for one design matters for all of them.
  package func harms(roles: [String: RunFindings.Role]) -> [Harm] {
    let broken = rules.filter { $0.verdict == .violated && !$0.isAboutLostWrites }
    func chosen(_ isChosen: (Rule, RunFindings.Role) -> Bool) -> [Rule] {
      broken.filter { isChosen($0, roles[$0.name] ?? $0.role) }
    }
    var harms = chosen { $1 <= .workload }.map { rule in
      let doubt = gaps.contains { $0.rules.contains(rule.name) } ? " A gap can be the cause." : ""
      return Harm(kind: .brokenRule, rule: rule.name, sentence: sentence(on: rule) + doubt)
    }
    harms += [lostWrites, outage, lostRegion, endlessLoss].compactMap(\.self)
    // One event often violates several guarantees, so they share a sentence.
    let guarantees =
      chosen { $1 == .named || $1 == .schema } + chosen { $1 > .schema && $0.isBrokenPromise }
    if let first = guarantees.first {
      let others = guarantees.dropFirst().map { "\"\($0.name)\"" }
      let more = others.isEmpty ? "" : " It also broke \(Phrase.list(others))."
      harms.append(
        Harm(kind: .brokenGuarantee, rule: first.name, sentence: sentence(on: first) + more))
    }
    return harms + [conflicts, interruption].compactMap(\.self)
  }

  /// The seed of a run that shows a harm.
  package func seed(of harm: Harm) -> UInt64? {
    switch harm.kind {
    case .brokenRule, .brokenGuarantee:
      harm.rule.flatMap { self[rule: $0] }.flatMap { $0.isBrokenPromise ? $0.promiseSeed : $0.seed }
    case .lostWrites: lost.seed ?? uncountedLoss?.seed
    case .neverRecovered: stranded.seed
    case .endlessLoss: endlessLosses.seed
    case .discardedWrites: discarded.seed
    case .lostUpdates: lostUpdates.seed
    case .lostService: nil
    }
  }

  private func sentence(on rule: Rule) -> String {
    guard rule.reading?.course != .conflict else {
      let scope: String = runs == 1 ? "this run" : "these runs"
      return "\(name): \"\(rule.name)\" held in \(scope), but \(rule.clause.dropFirst(2))"
    }
    let count: Int = rule.isBrokenPromise ? rule.promised[.violated] ?? 0 : rule.brokenRuns
    // The conclusion of a consistency model's proof says nothing without its operations.
    guard rule.role <= .workload || Guarantee.ofSchema.contains(Guarantee(rawValue: rule.name))
    else { return "\(name) broke \"\(rule.name)\"\(share(count))." }
    if rule.reading?.course == .unmetAtStart {
      return
        "The initial data already breaks \"\(rule.name)\", so the run fails it\(rule.clause)"
    }
    let healed = rule.reading?.seconds.map { " for \(timeText($0))" } ?? ""
    let example = count == 1 ? "" : rule.reading?.value == nil ? ", for example" : ", at worst"
    let rest: String =
      rule.conflictRuns == 0
      ? ""
      : " A search found a conflict, which also fails \(Phrase.count(rule.conflictRuns, "run")) that missed it."
    return "\(name) broke \"\(rule.name)\"\(share(count))\(example)\(healed)\(rule.clause)\(rest)"
  }

  /// "15 of 70 acknowledged writes".
  private func writes(_ total: Total) -> String {
    acknowledged.map { "\(grouped(total.count)) of \(Phrase.count($0, "acknowledged write"))" }
      ?? Phrase.count(total.count, "acknowledged write")
  }

  /// The final reads can show a loss that the metric cannot count.
  package var uncountedLoss: Rule? {
    lost.count > 0 ? nil : rules.first { $0.isAboutLostWrites && $0.verdict == .violated }
  }

  private var lostWrites: Harm? {
    if let rule = uncountedLoss {
      let runs = share(rule.runs[.violated] ?? 0)
      return Harm(kind: .lostWrites, sentence: "\(name) lost acknowledged writes\(runs).")
    }
    guard lost.count > 0 else { return nil }
    let updates: String =
      hasMoreLostUpdates ? ", and \(Phrase.count(lostUpdates.count, "update")) in all" : ""
    return Harm(
      kind: .lostWrites, sentence: "\(name) lost \(writes(lost))\(share(lost.runs))\(updates).")
  }

  /// Lost updates are mostly among the lost and discarded writes, so they show only if they are more.
  package var hasMoreLostUpdates: Bool { lostUpdates.count > lost.count + discarded.count }

  private var conflicts: Harm? {
    let updates: String? =
      hasMoreLostUpdates && lost.count == 0
      ? "lost \(Phrase.count(lostUpdates.count, "update"))" : nil
    guard discarded.count > 0 else {
      return updates.map {
        Harm(
          kind: .lostUpdates,
          sentence: "\(name) \($0) to concurrent transactions\(share(lostUpdates.runs)).")
      }
    }
    let more: String = updates.map { ", and \($0)" } ?? ""
    return Harm(
      kind: .discardedWrites,
      sentence:
        "\(name) discarded \(writes(discarded)) in conflicts\(share(discarded.runs))\(more).")
  }

  /// The clients that never recovered, although they were not tied to a lost region.
  private var outage: Harm? {
    let count: Int = stranded.count - tied.count
    guard count > 0 else { return nil }
    let all: Int = clientsBesideStranded.count - tied.count
    let clients: String =
      count >= all ? "" : " for \(grouped(count)) of \(Phrase.count(all + tied.count, "client"))"
    return Harm(
      kind: .neverRecovered,
      sentence: "\(name) never recovered\(clients)\(share(runsWithOthersStranded)).")
  }

  private var lostRegion: Harm? {
    guard tied.count > 0 else { return nil }
    let clients: String =
      runs == 1
      ? "\(grouped(tied.count)) of \(Phrase.count(clientsBesideStranded.count, "client"))"
      : "Clients"
    let text =
      "\(clients) never recovered\(share(tied.runs)), because they cannot leave a lost region."
    return Harm(kind: .neverRecovered, sentence: "\(name): \(text)", shared: text)
  }

  private var endlessLoss: Harm? {
    guard endlessLosses.runs > 0 else { return nil }
    return Harm(
      kind: .endlessLoss,
      sentence: "\(name) still lost service when the load ended\(share(endlessLosses.runs)).")
  }

  private var interruption: Harm? {
    lostService.map {
      Harm(kind: .lostService, sentence: sentence(on: $0, of: name))
    }
  }

  /// - Parameter subject: The designs that lost it, or nil if all of a report's designs did.
  package func sentence(on loss: LostService, of subject: String?) -> String {
    guard runs > 1 else { return (subject.map { "\($0) lost service. " } ?? "") + loss.sentence }
    let worst: String = runsWithLostService > 1 ? " in the worst run" : ""
    return (subject.map { "\($0) lost service" } ?? "Service was lost")
      + "\(share(runsWithLostService)). \(loss.sentence.dropLast())\(worst)."
  }
}

extension DesignScore.Rule {
  /// The column of the writes stands for this guarantee.
  package var isAboutLostWrites: Bool {
    name == Guarantee.noLostWrites.rawValue && role != .invariant
  }

  /// The message after a colon, as the end of a sentence. Only the user's own message is never cut.
  package var clause: String {
    let message = (reading?.message ?? "").oneLine.cut(to: role == .invariant ? 1_000 : 200)
    guard let last = message.last else { return "." }
    return ": \(message)\(".!?…".contains(last) ? "" : ".")"
  }
}

extension [Harm] {
  package var worst: Harm.Kind? {
    Harm.Kind.allCases.first { kind in contains { $0.kind == kind } }
  }
}
