// The part of exec's page that groups commits by their statements, and draws them on one time axis with the faults.

import Foundation
import Reports
import SQLSyntax
import Support

struct CommitTimeline {
  static let assets: [String] = ["timeline.css"]
  /// Further groups share a lane, and so do further faults.
  private static let mostLanes: Int = 12
  /// Commits within one step of the axis share a mark.
  private static let steps: Double = 200

  private let report: ExecReport
  /// The groups with the most lost commits come first, and then the largest.
  private let groups: [(name: String, items: [ExecReport.Commit])]

  init(_ report: ExecReport) {
    self.report = report
    groups = Self.grouped(report.history, by: \.requests).map { group in
      (group: group, lost: group.items.count { $0.outcome == .lost })
    }.sorted { ($0.lost, $0.group.items.count) > ($1.lost, $1.group.items.count) }.map(\.group)
  }

  /// Groups transactions by their statements without the constants. Queries count only in a transaction without other statements.
  static func grouped<Item>(_ items: [Item], by requests: (Item) -> [String]) -> [(
    name: String, items: [Item]
  )] {
    var known: [String: [String]] = [:]
    let groups = Dictionary(grouping: items) { item -> String in
      let all = requests(item).flatMap { request in
        let found = known[request] ?? patterns(of: request)
        known[request] = found
        return found
      }
      let writes = all.filter { $0.prefix(6).uppercased() != "SELECT" }
      return (writes.isEmpty ? all : writes).distinct.joined(separator: "; ")
    }
    return groups.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  private static func patterns(of request: String) -> [String] {
    let bytes = Array(request.utf8)
    let statements = request.sqlStatements
    guard !statements.isEmpty else { return [request.oneLine] }
    return statements.filter { !ProgramLog.Commit.controlWords.contains($0.tokens[0].key) }.map {
      statement in
      var text = ""
      var end = statement.range.lowerBound
      for token in statement.tokens.prefix(200) {
        if token.offset > end { text += " " }
        switch token.kind {
        case .string, .number, .blob, .parameter: text += "?"
        default: text += String(decoding: bytes[token.range], as: UTF8.self)
        }
        end = token.range.upperBound
      }
      return text
    }
  }

  var table: Document.Block {
    // A lost change is not traced to its commit.
    let isIncomplete =
      !report.lostChanges.isEmpty || report.unknown.contains { $0.subject == .lostCommits }
    let rows = Self.limited(groups, to: 100, "statements").map { name, commits in
      let lost = commits.count { $0.outcome == .lost }
      let unanswered = commits.count { $0.outcome == .unanswered }
      return [
        Document.Cell(name.cut(to: 400)), Document.Cell("\(commits.count - unanswered)"),
        isIncomplete && lost == 0
          ? Document.Cell("unknown") : Document.Cell("\(lost)", lost > 0 ? .violated : nil),
        Document.Cell("\(unanswered)"),
      ]
    }
    return .table(head: ["statements", "acknowledged", "lost", "unanswered"], rows: rows)
  }

  var figure: Markup {
    guard !groups.isEmpty || !report.faults.isEmpty else { return "" }
    let faults = report.faults.map(\.text).distinct.map { text in
      (name: text, items: report.faults.filter { $0.text == text })
    }
    let faultLanes = Self.limited(faults, to: Self.mostLanes, "faults").map { name, faults in
      lane(name, faults.map { bar("injected", from: $0.seconds, to: $0.end, $0.text) })
    }
    let commitLanes = Self.limited(groups, to: Self.mostLanes, "statements").map {
      lane($0.name, marks($0.items))
    }
    let keys = ExecReport.Outcome.allCases.map { outcome -> Markup in
      "<li><i class=\"\(outcome.style)\"></i>\(outcome.rawValue)</li>"
    }
    return """
      <figure class="timeline">
      <figcaption>Faults and commits since the start of the program. The client of an unanswered commit did not learn of it.</figcaption>
      \(faultLanes)\(commitLanes)\
      <div class="lane axis"><span>time (s)</span><div><div class="ticks">\(ticks)</div></div></div>
      <ul><li><i class="injected"></i>fault</li>\(keys)</ul></figure>

      """
  }

  private static func limited<Item>(
    _ groups: [(name: String, items: [Item])], to most: Int, _ noun: String
  ) -> [(name: String, items: [Item])] {
    guard groups.count > most + 1 else { return groups }
    return groups.prefix(most) + [
      ("\(groups.count - most) more \(noun)", groups.dropFirst(most).flatMap(\.items))
    ]
  }

  /// The length of the axis in seconds, with room for a mark at the end of the run.
  private var length: Double { max(report.seconds, 0.01) * 1.02 }

  private func percent(_ seconds: Double) -> Double { 100 * min(max(seconds / length, 0), 1) }

  private var ticks: [Markup] {
    let power = pow(10, log10(length / 6).rounded(.up))
    let step = [power / 5, power / 2].first { length / $0 <= 6 } ?? power
    return stride(from: 0, to: length, by: step).map {
      "<span style=\"left:\(percent($0))%\">\(String(format: "%g", $0))</span>"
    }
  }

  private func marks(_ commits: [ExecReport.Commit]) -> [Markup] {
    let step = length / Self.steps
    return ExecReport.Outcome.allCases.flatMap { outcome in
      Dictionary(grouping: commits.filter { $0.outcome == outcome }) {
        ($0.seconds / step).rounded(.down) * step
      }
      .sorted { $0.key < $1.key }.map { start, commits in
        let count = Phrase.count(commits.count, "\(outcome.rawValue) commit")
        return bar(
          outcome.style, from: start, to: start + step,
          "\(count) in \(Phrase.list(commits.map(\.region).distinct))")
      }
    }
  }

  private func bar(_ style: String, from start: Double, to end: Double, _ title: String) -> Markup {
    """
    <i class="\(style)" style="left:\(percent(start))%;right:\(100 - percent(end))%;height:100%" \
    title="\(title), at \(timeText(start))"></i>
    """
  }

  private func lane(_ name: String, _ bars: [Markup]) -> Markup {
    "<div class=\"lane cause\"><span>\(name.cut(to: 70))</span><div><div class=\"strip\">\(bars)</div></div></div>\n"
  }
}

extension ExecReport.Outcome {
  /// A class of timeline.css.
  fileprivate var style: String {
    switch self {
    case .acknowledged: "up"
    case .unanswered: "loss"
    case .lost: "down"
    }
  }
}
