// The page that `serve` shows for one run, built from the files that `run --out` wrote.

import Analysis
import Checking
import Foundation
import Histories
import ScenarioFile

/// A saved run as a page.
struct SavedRunPage {
  /// The name that the run's files share.
  let name: String
  let run: SavedRun
  /// The run's files by name.
  let files: [String: URL]

  var text: String {
    let links = files.keys.sorted().map { file -> Markup in
      "<a href=\"/files/\(Self.escaped(file))\">\(file)</a>"
    }
    let sections: [Markup] = [
      "<p><a href=\"/\">All runs</a></p>\n",
      .section("Checks", checks + counterexamples.joined()),
      .section("Timeline", timeline + (operations?.figure ?? "")),
      .section("Latency of successful operations", latency),
      .section("Metrics", metrics),
      .section("Files", .list(links)),
    ]
    let title = [run.scenario ?? name, run.variant, run.seed.map { "seed \($0)" }]
    let about = [run.strategy.map { "Strategy \($0)" }, run.workload.map { "\($0) workload." }]
    return Page(
      title: title.compactMap { $0 }.joined(separator: ", "),
      about: about.compactMap { $0 }.joined(separator: ", "), lead: lead, body: sections.joined(),
      command: command,
      reproducibility: "Add --html FILE to this command for the region map and the time series.",
      footer: "Times are simulated and count from the first operation.",
      assets: OperationsChart.assets
    ).text
  }

  /// Percent-encodes a name for a URL path.
  static func escaped(_ name: String) -> String {
    let plain = CharacterSet.alphanumerics.union(CharacterSet(charactersIn: "-._"))
    return name.addingPercentEncoding(withAllowedCharacters: plain) ?? ""
  }

  private var lead: String {
    let unexpected = (run.checks ?? []).filter { $0.outcome == run.outcome }.map(\.name)
    let reason = unexpected.isEmpty ? "." : ": \(unexpected.joined(separator: ", "))."
    let violated = run.violatedChecks.map(\.name).joined(separator: ", ")
    let unmet = run.fullOutcome.requirementSentence(subject: "The design").map { $0 + " " }
    return switch run.verdict {
    case .violated: "\(unmet ?? "")The run failed\(reason)"
    case .unknown: "\(unmet ?? "")The run is inconclusive\(reason)"
    case .holds:
      (unmet ?? "No check failed. ")
        + (violated.isEmpty ? "No violations." : "Violated: \(violated).")
    }
  }

  /// The replay command at the end of the run's text report.
  private var command: String {
    let report = files["\(name).txt"].flatMap { try? String(contentsOf: $0, encoding: .utf8) }
    guard let line = report?.split(separator: "\n").last,
      let label = line.range(of: "replay: ", options: .caseInsensitive)
    else { return "" }
    return String(line[label.upperBound...])
  }

  private var checks: Markup {
    .table(
      ["check", "verdict", "basis", "details"],
      rows: (run.checks ?? []).map { check -> [Markup] in
        let expectation = check.expected.map { " (\($0))" } ?? ""
        return [
          "\(check.name)", .badge(check.verdict, Validity(rawValue: check.verdict) ?? .unknown),
          "\(check.basis ?? "")\(expectation)", "\(check.explanation ?? "")",
        ]
      })
  }

  private var counterexamples: [Markup] {
    run.violatedChecks.compactMap { check in
      guard let anomaly = check.anomalies?.first, let lines = anomaly.explanation else {
        return nil
      }
      return .details(
        "Counterexample for \(check.name): \(anomaly.name)",
        "<pre class=\"wrapped\">\(lines.joined(separator: "\n"))</pre>")
    }
  }

  private var faults: [(from: Double, until: Double, text: String)] {
    (run.faults ?? []).compactMap { fault in
      fault.at.map { ($0, fault.until ?? $0, Timeline.what(fault.text)) }
    }
  }

  private var timeline: Markup {
    var events = faults.map { fault -> (at: Double, text: String) in
      let end = fault.until > fault.from ? ", until \(fixed(fault.until, 1)) s" : ""
      return (fault.from, "fault \(fault.text)\(end)")
    }
    events += (run.roles ?? []).map { role -> (at: Double, text: String) in
      (role.at, role.region + (role.isPrimary ? " becomes primary" : " is no longer primary"))
    }
    let items = events.sorted { $0.at < $1.at }.map { event -> Markup in
      "<li><span class=\"time\">\(fixed(max(0, event.at), 1)) s</span> \(event.text)</li>\n"
    }
    return items.isEmpty ? "" : "<ol class=\"events\">\(items)</ol>"
  }

  /// Only the JSON Lines format numbers operations as the report does.
  private var operations: OperationsChart? {
    guard let file = files["\(name).history.jsonl"], let data = try? Data(contentsOf: file),
      let history = try? History(Array(data), format: .jsonLines)
    else { return nil }
    let rows = run.violatedChecks.flatMap { $0.anomalies ?? [] }.flatMap { $0.rows ?? [] }
    return OperationsChart(saved: history, witness: rows, faults: faults)
  }

  private var latency: Markup {
    let rows = (run.latency ?? [:]).sorted { $0.key < $1.key }.map { name, latency -> [String] in
      [name, grouped(latency.count)]
        + [latency.p50, latency.p95, latency.p99, latency.max].map(milliseconds)
    }
    return .numbers(.table(["operation", "count", "p50", "p95", "p99", "max"], text: rows))
  }

  private var metrics: Markup {
    let values = (run.figures ?? [:]).compactMapValues { $0?.value }
    let standard = Measure.standard.compactMap { measure in
      values[measure.name].map { value -> [Markup] in
        // A count beyond this range cannot come from a run, and cannot be formatted.
        let text = value.isFinite && abs(value) > 1e15 ? "\(value)" : measure.text(value)
        return ["\(measure.name)", .unbroken(text), "\(measure.definition)"]
      }
    }
    let names = Set(Measure.standard.map(\.name))
    let added = values.filter { !names.contains($0.key) }.sorted { $0.key < $1.key }
      .map { name, value -> [Markup] in
        ["\(name)", "\(value.isFinite ? JSON.decimal(value) : "never")", ""]
      }
    return .table(["metric", "value", "definition"], rows: standard + added)
  }
}
