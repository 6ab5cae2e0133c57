// What must happen to a quorum system in some of many runs, or they have not tried what it is for.

extension Quorum {
  enum Mark: String, CaseIterable {
    case repairs = "a read brings a region up to date"
    case keepsHint = "a region keeps a write for another that does not answer"
    case standsIn = "a region takes the place of one that is down"
    case findsDifference = "two regions compare their trees and differ"
    case losesBallot = "an operation gives way to another on its key"
    case finishesOther = "an operation first finishes what another has begun"
  }

  package static var knobs: KeyValuePairs<String, [String]> { ["retry": ["100ms"]] }

  package var marks: [String] {
    Mark.allCases.filter { mark in
      switch mark {
      case .repairs: repairsReads || writesBack
      case .keepsHint: handsOffHints
      case .standsIn: isSloppy
      case .findsDifference: antiEntropyEvery > .zero
      case .losesBallot, .finishesOther: hasConsensus
      }
    }.map(\.rawValue)
  }
}
