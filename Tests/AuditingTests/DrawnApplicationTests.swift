// Neither an audit nor its plan passes an application that a brute force can break.

import Splitbrain
import TestSupport
import Testing

@Suite struct DrawnApplicationTests {
  @Test(.slow) func aPassIsNeverWrong() throws {
    var counts = (broken: 0, sound: 0, falseAlarms: 0, passingPlans: 0)
    // Seed 62 has the same statements under two labels, and the plan of 198 adds a primary key.
    let seeds = Set(1...SampleSize.of(quick: 20, full: 600)).union([62, 198]).sorted()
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
      let regions = application.types.indices.map { region(of: $0, application, plan) }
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
  private func region(of type: Int, _ application: DrawnApplication, _ plan: AuditPlan) -> (
    DrawnApplication.Row
  ) -> Int? {
    let table = "t\(application.types[type].table)"
    let name = "T\(plan.text.contains("also as T\(type)") ? 1 - type : type)"
    let stated = plan.assumptions
    if stated.atSingleWriter.contains(name) || stated.singleWriter.contains(table) {
      return { _ in 0 }
    }
    guard stated.atHome.contains(name) else { return { _ in nil } }
    guard stated.homes.contains(table) else { return { $0.owner } }
    return plan.text.contains("\(table) ADD PRIMARY KEY (n)") ? { 10 + $0.number } : { 10 + $0.id }
  }
}
