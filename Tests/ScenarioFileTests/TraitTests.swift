// A catalog without SQL, as in a build without the package trait.

import Scenarios
import Testing

@Suite struct TraitTests {
  @Test func aScenarioWithSQLNamesTheTrait() {
    let catalog = Catalog(
      strategies: Catalog.standard.strategies,
      workloads: Catalog.standard.workloads.filter { $0.name != "sql" })
    let text = "regions: [a]\nstrategy: {kind: raft}\nworkload: {kind: sql, schema: shop.sql}"
    let error = #expect(throws: ScenarioError.self) {
      try Scenario.load(text.utf8, file: "s.yaml", catalog: catalog)
    }
    #expect(error?.problems.count == 1)
    #expect(error?.description.contains(/^s.yaml:3:18: .*package trait SQL/) == true)
  }
}
