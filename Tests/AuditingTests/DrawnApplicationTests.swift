// Neither an audit nor its plan passes an application that a brute force can break.

import Splitbrain
import TestSupport
import Testing

@Suite struct DrawnApplicationTests {
  @Test(.slow) func aPassIsNeverWrong() throws {
    var counts = (broken: 0, sound: 0, falseAlarms: 0, passingPlans: 0)
    let seeds = 1...SampleSize.of(quick: 25, full: 600)
    for seed in seeds {
      let application = DrawnApplication(seed)
      let folder = Folder()
      let source = SchemaSource(text: application.schema)
      var options = AuditOptions()
      options.presets = ["pglogical"]
      options.settings = ["strategy.sequences=interleaved"]
      options.log = try folder.write("log", log(transactions: application.transactions))
      options.data = try folder.write("data.sql", application.data)
      let (anywhere, plan, planned) = try AuditPlan.search(
        for: source, options, extending: nil, catalog: .standard)
      options.assumptions.homes = ["t0.person_id -> people", "t1.person_id -> people"]
      let atHome = try withExtendedLifetime(folder) {
        try Audit(source, options, catalog: .standard)
      }
      #expect(anywhere.coverage?.replayed == 8, "seed \(seed)")

      let cannotReplicate = application.types.contains {
        $0.write != .insert && application.tables[$0.table].key == .none
      }
      for (result, usesHomes) in [(anywhere, false), (atHome, true)] {
        if cannotReplicate
          || application.breaks(where: { !usesHomes || $0.row.owner != $1.row.owner })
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
      let regions = application.types.indices.map { region(of: $0, application, plan.assumptions) }
      #expect(
        !application.breaks { regions[$0.type]($0.row) ?? -1 != regions[$1.type]($1.row) ?? -2 },
        "seed \(seed)\n\(plan.text)")
    }
    #expect(counts.broken > seeds.count / 4 && counts.sound > seeds.count / 4, "\(counts)")
    #expect(
      counts.falseAlarms * 4 < counts.sound && counts.passingPlans * 10 > seeds.count * 9,
      "\(counts)")
    if seeds.count > 100 { print("Audits of drawn applications: \(counts)") }
  }

  /// The region that writes a row, if each home has its own; nil for any region.
  private func region(of type: Int, _ application: DrawnApplication, _ plan: AuditAssumptions) -> (
    DrawnApplication.Row
  ) -> Int? {
    let table = "t\(application.types[type].table)"
    if plan.atSingleWriter.contains("T\(type)") || plan.singleWriter.contains(table) {
      return { _ in 0 }
    }
    guard plan.atHome.contains("T\(type)") else { return { _ in nil } }
    return plan.homes.contains(table) ? { 10 + $0.id } : { $0.owner }
  }
}
