// The values of `run --format`.

import ArgumentParser
import Splitbrain

/// Text and JSON tell of each run as it ends; the others of all runs when all are done.
enum RunFormat: ExpressibleByArgument {
  case text, json
  case whole(SweepFormat)
  case own(any Report.Type)

  /// One's own takes the place of the library's of its name.
  private static var all: [RunFormat] {
    let own = ScenarioInput.catalog.reports
    let ours = [.text, .json] + SweepFormat.all.map(RunFormat.whole)
    return ours.filter { format in !own.contains { $0.name == format.defaultValueDescription } }
      + own.map(RunFormat.own)
  }

  static var allValueStrings: [String] { all.map(\.defaultValueDescription) }

  init?(argument: String) {
    guard let place = Self.allValueStrings.firstIndex(of: argument) else { return nil }
    self = Self.all[place]
  }

  var defaultValueDescription: String {
    switch self {
    case .text: "text"
    case .json: "json"
    case .whole(let format): format.name
    case .own(let report): report.name
    }
  }

  var isText: Bool { if case .text = self { true } else { false } }
  /// An empty report, if it is one's own.
  var ownReport: (any Report)? { if case .own(let report) = self { report.init() } else { nil } }
  var needsSamples: Bool { if case .whole = self { true } else { false } }
}
