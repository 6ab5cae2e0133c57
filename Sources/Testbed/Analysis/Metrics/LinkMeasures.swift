// The metrics of links that replicate row changes.

import ScenarioFile
import Simulation

extension Measure {
  package static let ofLinks: [Measure] = [.linkStops, .retainedLog]

  package static let linkStops: Measure = Measure(
    "link-stops", in: .count, better: .lower, needs: .links,
    "How often a replication link stopped at a transaction or a copy, or lost its slot. It counts also if the link resumed."
  ) { $0.database.linkLog.map { Int64($0.events.count { $0.kind == .stopped }) } }

  package static let retainedLog: Measure = Measure(
    "retained-log", in: .bytes, better: .lower, needs: .links,
    "The most bytes of row changes that an origin held for one link, because its subscriber had not confirmed them. A real log also has index entries and the changes of other regions."
  ) { $0.database.linkLog?.mostRetainedBytes }
}
