// Neither an audit nor its plan passes an application that a brute force can break.

import Splitbrain
import TestSupport
import Testing

@Suite struct DrawnApplicationTests {
  @Test(.slow) func aPassIsNeverWrong() throws {
    var counts = (broken: 0, sound: 0, falseAlarms: 0, passingPlans: 0)
    // The plan of seed 198 adds a primary key. The others have a check on another connection of a pool.
    let seeds = Set(1...SampleSize.of(quick: 20, full: 600)).union([114, 198, 335, 469, 579])
      .sorted()
    for seed in seeds {
      let application = DrawnApplication(seed)
      let folder = Folder()
      let source = SchemaSource(text: application.schema)
      var options = AuditOptions()
      options.presets = ["pglogical"]
      options.settings = ["strategy.sequences=interleaved"]
      options.log = try folder.write("log", log(application.recording.entries))
      options.data = try folder.write("data.sql", application.data)
      let (anywhere, plan, planned) = try AuditPlan.search(
        for: source, options, extending: nil, catalog: .standard)
      options.assumptions.homes = ["t0", "t1", "receipts"].map { "\($0).person_id -> people" }
      let atHome = try withExtendedLifetime(folder) {
        try Audit(source, options, catalog: .standard)
      }
      #expect(anywhere.coverage?.replayed == anywhere.coverage?.committed, "seed \(seed)")

      let cannotReplicate = application.types.contains {
        $0.write != .insert && application.tables[$0.table].key == .none
      }
      for (result, usesHomes) in [(anywhere, false), (atHome, true)] {
        if cannotReplicate
          || application.breaks(region: { call, _ in usesHomes ? call.row.owner : nil })
        {
          counts.broken += 1
          #expect(result.validity != .holds, "seed \(seed), homes: \(usesHomes)")
        } else {
          counts.sound += 1
          if result.validity != .holds { counts.falseAlarms += 1 }
        }
      }
      guard planned.validity == .holds else { continue }
      counts.passingPlans += 1
      let routes = application.recording.lines.map { own in
        [own.write, own.receipt ?? own.write].map { line in
          planned.transactionTypes.first { $0.lines.contains(line) }?.route
        }
      }
      #expect(!routes.joined().contains(nil), "seed \(seed)")
      if [.routes, .identifiers].contains(application.tagging) {
        #expect(routes.allSatisfy { $0[0] == $0[1] }, "seed \(seed)\n\(plan.text)")
      }
      let addsKey = (0..<2).map { plan.ddl.contains("t\($0) ADD PRIMARY KEY (n)") }
      let isRoot = (0..<2).map { plan.assumptions.homes.contains("t\($0)") }
      // Each home has a region of its own.
      let isBroken = application.breaks { call, isOfReceipt in
        let row = call.row
        return switch routes[call.type][isOfReceipt ? 1 : 0] {
        case .singleWriter: 0
        case .atHome where isOfReceipt || !isRoot[row.table]: row.owner
        case .atHome: 10 + (addsKey[row.table] ? row.number : row.id)
        default: nil
        }
      }
      #expect(!isBroken, "seed \(seed)\n\(plan.text)")
    }
    #expect(counts.broken > seeds.count / 4 && counts.sound > seeds.count / 4, "\(counts)")
    #expect(
      counts.falseAlarms * 4 < counts.sound && counts.passingPlans * 10 > seeds.count * 9,
      "\(counts)")
    if seeds.count > 100 { print("Audits of drawn applications: \(counts)") }
  }
}
