// The values of `run --format`.

import ArgumentParser
import Splitbrain

/// Text and JSON tell of each run as it ends; the others of all runs when all are done.
enum RunFormat: ExpressibleByArgument {
  case text, json
  case whole(SweepFormat)

  private static let all: [RunFormat] = [.text, .json] + SweepFormat.all.map(RunFormat.whole)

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
    }
  }

  var isText: Bool { if case .text = self { true } else { false } }
  var needsSamples: Bool { if case .whole = self { true } else { false } }
}
