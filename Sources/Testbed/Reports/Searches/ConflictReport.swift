// The report of `explore` for a SQL workload: a table of the pairs of transactions, and a script for each conflict.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Simulation
import Support

/// A search for conflicts, as text and as JSON.
package struct ConflictReport {
  private let search: ConflictSearch
  private let counters: CounterAdvice?
  private let file: String
  /// The flags that select the design.
  private let words: [String]

  /// A longer script loses its middle.
  private static let mostLines: Int = 14
  fileprivate static let mostStatements: Int = 10
  /// With more transactions, only the details have the table of their pairs.
  private static let mostInTable: Int = 4
  private static let mostNamed: Int = 10

  package init(
    _ search: ConflictSearch, counters: CounterAdvice? = nil, file: String, words: [String]
  ) {
    (self.search, self.counters) = (search, counters)
    self.file = file
    self.words = words
  }

  package func text(_ style: TextStyle) -> String {
    SearchReport(search.scenario.name, [design(style)]).document.text(style)
  }

  /// Its part of the report of `explore`.
  package func design(_ style: TextStyle) -> SearchedDesign {
    let width: Int = style.width ?? 80
    let scenario: Scenario = search.scenario
    let name: String = scenario.variant ?? scenario.name
    // Rules that one script breaks share it.
    let groups: [[ConflictSearch.Conflict]] = search.conflicts.grouped(by: \.script.flow)
    let examples: [Document.Block] = groups.map { own in
      let sentences: String = own.map { Self.sentence($0.replayed) }.joined(separator: " ")
      let order: [String] = Self.order(in: own[0], showsAll: style.showsDetails)
      let script: Document.Block = .code(Self.script(of: own[0].replayed, width: width - 4))
      return .group(
        scenario.variant.map { "\($0): \(sentences)" } ?? sentences,
        order.isEmpty ? [script] : [.statements(order)] + (style.showsDetails ? [script] : []))
    }
    let hasTable: Bool = search.transactions.count <= Self.mostInTable || style.showsDetails
    let names: String = Phrase.list(search.transactions, most: Self.mostNamed)
    let covered: [String] = hasTable ? [] : ["The search covered \(names)."]
    var design = SearchedDesign(
      name: name, verdict: search.verdict,
      scope:
        "a search for conflicts among \(Phrase.count(search.transactions.count, "transaction"))",
      result: result, counterexamples: examples, replay: search.conflicts.first.flatMap(replay),
      coverage: covered + verdictSentences + functions.suffix(1))
    design.table = hasTable ? table : nil
    design.advice = advice + (search.pairs.isEmpty ? [] : gaps)
    design.details = [
      .list(readers + reach + Array(functions.dropLast())),
      .group("Conditions:", [.list(conditions)]),
    ]
    return design
  }

  private var result: Document.Cell {
    guard search.verdict == .violated else {
      return search.verdict == .holds
        ? Document.Cell("✓ no conflict found", .holds) : Document.Cell("? unknown", .unknown)
    }
    let rules: [String] = search.conflicts.map(\.check).distinct
    let subject: String = rules.count == 1 ? rules[0] : Phrase.count(rules.count, "rule")
    let names: [String] = search.conflicts.flatMap(\.transactions).distinct
    return Document.Cell(
      "✗ \(subject), by \(Phrase.list(names, most: 3))".oneLine.cut(to: 52), .violated)
  }

  private func replay(of conflict: ConflictSearch.Conflict) -> String? {
    file.isEmpty
      ? nil
      : ReplayLine.text(
        file, words + ReplayLine.flags(conflict.overrides), seed: search.scenario.seed)
  }

  /// The sentences, without the table and the scripts.
  var markup: Markup {
    let names: [String] = search.toCoordinate
    let involved: [String] = names.isEmpty ? [] : ["The conflicts involve \(Phrase.list(names))."]
    let sentences: [[String]] = [involved, advice, gaps, reach, functions, scope]
    return search.conflicts.map { Document.Cell(Self.sentence($0.replayed), .violated).lead }
      .joined()
      + .paragraph(sentences.joined().joined(separator: " "))
  }

  static func sentence(_ conflict: ReplayedConflict) -> String {
    "\"\(conflict.rule)\" breaks \(conflict.condition): \(conflict.message.oneLine.cut(to: 300))."
  }

  /// The rules that each pair of transactions breaks.
  private var table: Document.Block {
    let names = search.transactions
    func brokenRules(_ first: String, _ second: String) -> [String] {
      search.pairs.filter { $0.isBetween(first, second) }.map(\.check).distinct
    }
    func cell(_ row: String, _ column: String) -> Document.Cell {
      let checks: [String] = brokenRules(row, column)
      guard let first = checks.first else {
        let isIdle: Bool = search.gaps.contains { [row, column, nil].contains($0.transaction) }
        return Document.Cell(isIdle ? "?" : "none")
      }
      let text: String = checks.count > 1 ? "\(checks.count) rules" : first.oneLine.cut(to: 24)
      return Document.Cell("✗ " + text, .violated).marked
    }
    let titles: [String] = names.map { $0.oneLine.cut(to: 24) }
    let rows: [[Document.Cell]] = zip(titles, names).map { title, row in
      [Document.Cell(title)] + names.map { cell(row, $0) }
    }
    return .table(head: [""] + titles, rows: rows)
  }

  /// Why the table lacks some transactions.
  private var readers: [String] {
    let names: [String] = search.free.filter { !search.transactions.contains($0) }
    return names.isEmpty
      ? [] : ["A read alone cannot break these rules, so the search omits \(Phrase.list(names))."]
  }

  /// What the search reached, in sentences.
  private var reach: [String] {
    let all: [SearchCoverage.Condition] = search.coverage.conditions
    let open: [SearchCoverage.Condition] = all.filter { $0.onlyResult != nil }
    // A search does not drive the conditions of a rule that has a conflict, or of an idle transaction.
    let isSettled: Bool = search.verdict == .holds && !open.isEmpty
    let whole: String =
      all.count == 1
      ? "the one condition" : all.count == 2 ? "both conditions" : "all \(all.count) conditions"
    let waits: [String] = search.coverage.waits.map { "\($0)" }
    let sentences: [String?] = [
      all.isEmpty
        ? nil
        : open.isEmpty
          ? "The search tried \(whole) in your SQL as true and as false."
          : "The search reached \(all.count - open.count) of \(Phrase.count(all.count, "condition")) both ways.",
      isSettled
        ? "For the rest, no call that the search tried had the other result."
        : nil,
      waits.isEmpty ? nil : "It also let \(Phrase.list(waits)) pass between calls.",
    ]
    let text: String = sentences.compactMap(\.self).joined(separator: " ")
    return text.isEmpty ? [] : [text]
  }

  /// What the search knows of the Swift functions, in sentences.
  private var functions: [String] {
    let seen: [String] = (search.scenario.tableWorkload?.seenStatements ?? []).map {
      "\($0.function) sent \($0.statements.isEmpty ? "no statement" : $0.statements.joined(separator: "; "))."
    }
    return seen.isEmpty ? [] : seen + ["The search cannot see a branch of Swift that never ran."]
  }

  private var conditions: [String] {
    search.coverage.conditions.map { "\($0.place) \($0.fate): \($0.text.cut(to: 200))".oneLine }
  }

  /// The two largest scopes of a pass, as the end of a sentence. Nil for any other verdict.
  private var promise: String? {
    guard search.verdict == .holds, let scopes = search.coverage.scopes, !scopes.isEmpty else {
      return nil
    }
    let widest: SearchCoverage.Scope? = scopes.filter { $0.values > 1 }.max {
      ($0.calls, $0.overlap) < ($1.calls, $1.overlap)
    }
    let longest: SearchCoverage.Scope? = scopes.max {
      ($0.calls, $0.overlap, $0.values) < ($1.calls, $1.overlap, $1.values)
    }
    let texts: [String] = [widest, longest].compactMap(\.self).distinct.map {
      let calls: String =
        $0.calls == SearchCoverage.Scope.unbounded
        ? "any number of calls" : "up to \($0.calls) calls"
      return
        "\(calls), \($0.overlap) at a time, with \(Phrase.count($0.values, "value")) for each key"
    }
    return
      "in every schedule of \(texts.joined(separator: ", and of ")). Those schedules start from the initial data, and prove nothing for larger ones."
  }

  /// The statements of the calls that take turns, in the order in which they ran. The calls are numbered as in the script.
  private static func order(in conflict: ConflictSearch.Conflict, showsAll: Bool) -> [String] {
    let all: [ConflictSearch.Statement] = conflict.statements.filter {
      showsAll || $0.sql != "BEGIN"
    }
    let resumed: [Int] = all.turns.map { all[$0].call }.grouped(by: \.self).filter { $0.count > 1 }
      .map { $0[0] }
    guard let first = all.firstIndex(where: { resumed.contains($0.call) }) else { return [] }
    let shown: [Int] =
      showsAll ? Array(first..<all.count) : all.mostTellingPositions(from: first)
    let earlier: Int = all[..<first].map(\.call).distinct.count
    let lead: [String] = earlier > 0 ? ["After \(Phrase.count(earlier, "earlier call")):"] : []
    return lead
      + shown.flatMap { index -> [String] in
        let text: String = line(of: all[index], isWhole: showsAll)
        let isBeforeGap: Bool = index + 1 < all.count && !shown.contains(index + 1)
        return [text.oneLine] + (isBeforeGap ? ["..."] : [])
      }
  }

  /// Unless it is whole, the statement and its result take one line.
  private static func line(of statement: ConflictSearch.Statement, isWhole: Bool) -> String {
    func text(_ part: String, most: Int) -> String {
      isWhole ? part.cut(to: 2_000) : part.oneLine.withShortUUIDs.cut(to: most)
    }
    let start: String = "call \(statement.call + 1): "
    let result: String = statement.result.map { " -> " + text($0, most: 22) } ?? ""
    return start + text(statement.sql, most: 77 - start.count - result.count) + result
  }

  /// YAML that can replace the same keys of the scenario.
  static func script(of conflict: ReplayedConflict, width: Int) -> [String] {
    let others = conflict.script.entries.filter { $0.name != "script" }.map {
      "\($0.name): \($0.value.flow)"
    }
    let steps = (conflict.script["script"]?.elements ?? []).map { step -> [String] in
      let line = "  - \(step.flow)"
      guard line.terminalWidth > width else { return [line] }
      var parts: [String] = step.entries.flatMap { entry -> [String] in
        let own: [String] = entry.value.entries.map {
          String(Setting(.map([$0])).flow.dropFirst().dropLast())
        }
        guard !own.isEmpty else { return ["\(entry.name): \(entry.value.flow)"] }
        return own.indices.map {
          ($0 == 0 ? "\(entry.name): {" : "") + own[$0] + ($0 == own.count - 1 ? "}" : "")
        }
      }
      var lines: [String] = ["  - {" + parts.removeFirst()]
      for part in parts {
        let fits: Bool =
          (lines[lines.count - 1] + part).terminalWidth + 3 <= width && !part.hasPrefix("params: {")
        lines[lines.count - 1] += fits ? ", " + part : ","
        if !fits { lines.append("     " + part) }
      }
      lines[lines.count - 1] += "}"
      return lines
    }
    let cut = steps.count > Self.mostLines ? steps.count - Self.mostLines + 1 : 0
    let shown =
      cut == 0
      ? steps
      : steps.prefix(Self.mostLines / 2) + [["  # \(cut) more calls"]]
        + steps.dropFirst(Self.mostLines / 2 + cut)
    return others + ["script:"] + shown.joined()
  }

  /// What to do about the conflicts, and about errors that only concurrency causes.
  private var advice: [String] {
    let named: [String] = (counters?.search ?? search).toCoordinate
    let advice: [String?] = [
      counters.map { advice in
        let effect: String = advice.search.verdict == .holds ? "every conflict" : "some conflicts"
        let product: String =
          advice.replacedProduct.map { ", but need another product than \($0)" } ?? ""
        return
          "Counters remove \(effect)\(product): \(ReplayLine.joined(advice.changes.arguments))"
      },
      counters == nil
        ? nil
        : sentence(named, "With those counters, the conflicts involve \(Phrase.list(named))."),
      search.pairs.isEmpty || file.isEmpty
        ? nil : "splitbrain run searches for a fix, and tests it.",
    ]
    let errors: [String] = search.errors.map {
      "A request fails \($0.condition): \($0.message.oneLine.cut(to: 160)). To forbid that, add expect: {no-errors: holds}."
    }
    return advice.compactMap(\.self) + errors.prefix(1)
  }

  /// Why a search without a conflict holds, or is unknown.
  var verdictSentences: [String] { gaps + scope }

  private var gaps: [String] {
    search.gaps.map { gap in
      let open: [String] = gap.rules.filter(search.undecided.contains)
      return "Not tested\(open.isEmpty ? "" : " for \(quoted(open))"): \(gap.reason)."
    }
  }

  private var scope: [String] {
    let sentences: [String?] = [
      sentence(
        search.goals, "Not searched: the initial data does not meet \(quoted(search.goals))."),
      sentence(
        search.untested,
        "Not tested: \(quoted(search.untested)) of expect:, for which a run is needed."),
      search.isInterrupted ? "The search was interrupted." : nil,
      promise.map {
        "\(search.checks.count == 1 ? quoted(search.checks) + " holds" : "The rules \(quoted(search.checks)) hold") \($0)"
      }
        ?? "This is a bounded search for \(search.checks.isEmpty ? "no rule" : quoted(search.checks)), and not a proof.",
    ]
    return sentences.compactMap(\.self) + search.scenario.gaps.notes
  }

  private func quoted(_ names: [String]) -> String { Phrase.list(names.map { "\"\($0)\"" }) }
  private func sentence(_ names: [String], _ text: String) -> String? { names.isEmpty ? nil : text }

  package var json: JSON { Self.jsonResult.json(of: self) }

  static var jsonResult: JSONResult<Self> {
    JSONResult("conflict-search") { json in
      func conflict(_ fields: JSONFields<ConflictSearch.Conflict>) {
        fields("check") { $0.check }
        fields("transactions") { $0.transactions }
        fields("concurrent", "False if the rule breaks although no two transactions overlap.") {
          $0.isConcurrent
        }
        fields("explanation") { $0.message }
        fields("script", "The duration, faults and script that show it, as YAML.") {
          $0.script.document
        }
        fields.list("calls", \.calls, "The calls of that script, in their order.") { call in
          call("transaction") { $0.transaction }
          call("region") { $0.region }
          call("params", "The value of each parameter.") {
            JSONMap(
              $0.params.sorted { $0.key < $1.key }.map { ($0.key, QueryTable.json($0.value)) })
          }
          call("statements", "The SQL that it sent, with its values.") { $0.statements }
        }
        fields.list(
          "order", \.statements, "The round trips of those calls, in the order in which they ran."
        ) { statement in
          statement("call", "The position of its call, from 0.") { $0.call }
          statement("sql") { $0.sql }
          statement("result") { $0.result }
        }
        fields("replay") {
          let overrides = $0.overrides.flatMap { ["--set", $0] }
          return ReplayLine.text(
            json.subject.file, json.subject.words + overrides,
            seed: json.subject.search.scenario.seed)
        }
      }
      json("scenario") { $0.search.scenario.name }
      json("variant") { $0.search.scenario.variant }
      json("seed") { $0.search.scenario.seed }
      json("outcome", as: .outcome) { $0.search.verdict.outcome }
      json("checks") { $0.search.checks }
      json("transactions") { $0.search.transactions }
      json.list(
        "functions", { $0.search.scenario.tableWorkload?.seenStatements ?? [] },
        "The Swift functions. The search cannot see a branch that never ran."
      ) { function in
        function("name") { $0.function }
        function("statements", "Those that it was seen to send.") { $0.statements }
      }
      json.list(
        "conflicts", \.search.conflicts, "The smallest sets of transactions that break each check.",
        fields: conflict)
      json.list(
        "pairs", \.search.pairs,
        "The same, with the pairs of which one transaction breaks the check alone.",
        fields: conflict)
      json("counters", "The value of `--set` with which counters remove a conflict, or null.") {
        $0.counters?.changes.first?.text
      }
      json("toCoordinate", "The transactions that still conflict with those counters.") {
        ($0.counters?.search ?? $0.search).toCoordinate
      }
      json("withoutConflict") { $0.search.free }
      json("idleTransactions", "Those that never changed a row.") { $0.search.idle }
      json("undecidedChecks") { $0.search.undecided }
      json("unsearchedChecks", "The invariants that the initial data does not meet.") {
        $0.search.goals
      }
      json.list(
        "gaps?", \.search.scenario.gaps, JSONReport.gapsDefinition, fields: JSONReport.gap)
      json.list("searchGaps", \.search.gaps, "Why some checks are undecided.") { gap in
        gap("kind", "idle, guard-not-reached, condition-not-reached, not-replayed or other.") {
          $0.kind.rawValue
        }
        gap("transaction") { $0.transaction }
        gap("checks") { $0.rules }
        gap("reason") { $0.reason }
      }
      json("untestedExpectations", "The entries of expect: that only a run can test.") {
        $0.search.untested
      }
      json.list(
        "conditions", \.search.coverage.conditions, "The conditions that some call evaluated."
      ) { condition in
        condition("place") { $0.place }
        condition("sql") { $0.text }
        condition("onlyResult", "Null if it had both results. A WHERE is true if it finds a row.") {
          $0.onlyResult
        }
        condition("isGap", "Whether a check is undecided because of it.") { $0.isGap }
      }
      json.list(
        "errors", \.search.errors,
        "The errors that only concurrency causes, if no rule forbids them."
      ) { error in
        error("transactions") { $0.transactions }
        error("explanation") { $0.message }
      }
      json.list(
        "bounds", { $0.search.coverage.scopes ?? [] },
        "The scopes in which the search tried every schedule."
      ) { scope in
        scope("calls", "The most calls. Null stands for any number.") {
          $0.calls == SearchCoverage.Scope.unbounded ? nil : $0.calls
        }
        scope("atATime", "The most calls that overlap, or regions that miss each other's commits.")
        { $0.overlap }
        scope("valuesPerKey") { $0.values }
      }
      json("states", "The number of states that its schedules reached.") {
        $0.search.coverage.states
      }
      json("merges", "The number of those that merge concurrent commits.") {
        $0.search.coverage.merges
      }
      json("runs") { $0.search.runs }
    }
  }
}

extension [ConflictSearch.Statement] {
  /// The positions at which another call sends than before.
  fileprivate var turns: [Int] { indices.filter { $0 == 0 || self[$0].call != self[$0 - 1].call } }

  /// Returns all positions from one on. If those are too many, it returns those around a change of turn.
  func mostTellingPositions(from first: Int) -> [Int] {
    let all: [Int] = indices.filter { $0 >= first }
    guard all.count > ConflictReport.mostStatements else { return all }
    let changes: [Int] = turns + [count]
    let near: [Int] = all.filter { index in changes.contains { (-2...0).contains(index - $0) } }
    return [Int](near.prefix(ConflictReport.mostStatements))
  }
}
