// All that checkers say of a `Case`, a line for each thing, so that a case can ask for any of them.

import Checking

struct CaseOutput {
  /// The verdict, then lines such as "judged: 3". Where there are several models, theirs begin with their names.
  private(set) var lines: [String]
  /// Those of one checker or model.
  private(set) var anomalies: [Anomaly] = []

  init(_ verdict: Verdict, by analysis: IsolationAnalysis? = nil) {
    (lines, anomalies) = ([verdict.validity.rawValue], verdict.anomalies)
    add(verdict, as: "")
    guard let analysis else { return }
    add("names", analysis.names)
    add("dependencies", ["\(analysis.dependencies)"])
    add(analysis.boundary)
    add("strongest", analysis.isComplete ? analysis.boundary.strongest : [])
  }

  init(_ all: HistoryVerdict, _ guess: WorkloadGuess?) {
    lines = [all.validity.rawValue]
    add("workload", [all.workload.rawValue])
    add("ambiguity", [guess?.ambiguity])
    add("models", ["\(all.verdicts.count)"])
    add("strongest", [all.strongest])
    add("missing", [all.missing])
    add("ignored", [all.ignored])
    if let boundary = all.boundary { add(boundary) }
    for verdict in all.verdicts {
      add(verdict.checker, [verdict.validity.rawValue])
      add(verdict, as: "\(verdict.checker) ")
    }
  }

  private mutating func add(_ boundary: IsolationBoundary) {
    add("not", boundary.not)
    add("also not", boundary.alsoNot)
  }

  private mutating func add(_ verdict: Verdict, as model: String) {
    add("\(model)judged", ["\(verdict.judged)"])
    add("\(model)anomalies", ["\(verdict.anomalyCount)"])
    add("\(model)counts", verdict.counts.map { "\($0.name) \($0.value)" })
    add(
      "\(model)found",
      verdict.anomalies.map {
        ([$0.name] + $0.rows.map(String.init) + ($0.isPartial ? ["(partial)"] : []))
          .joined(separator: " ")
      })
    add(
      "\(model)links",
      verdict.anomalies.flatMap(\.links).map { "\($0.before) \($0.reason) \($0.after)" })
    add("\(model)says", [verdict.explanation])
    let sentences = verdict.anomalies.flatMap(\.sentences)
    add("\(model)sentences", ["\(sentences.count)"])
    for sentence in sentences { add("\(model)because", [sentence]) }
  }

  private mutating func add(_ label: String, _ words: [String?]) {
    let words = words.compactMap { $0 }
    lines.append("\(label): \(words.isEmpty ? "none" : words.joined(separator: ", "))")
  }
}
