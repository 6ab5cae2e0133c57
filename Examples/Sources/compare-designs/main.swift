import Foundation
import Splitbrain

let base = try Scenario(
  name: "orders", regions: ["us-east-1", "us-west-2", "eu-west-1"], strategy: .raft(),
  failures: ["region"], machine: .init(cpu: .milliseconds(2)), network: .init(preset: .aws),
  requirements: .init(rpo: .zero, steadyWriteP99: .seconds(1), survive: .region),
  workload: .register(keys: 50, rate: .perSecond(10)))
let standby: StrategySetting = .asyncPrimary(failover: .automatic, lag: .milliseconds(500))
let comparison = try Comparison(
  [
    "active-passive": base.with(strategy: standby),
    "last writer wins": base.with(strategy: .crdt(lag: .milliseconds(500))),
    "consensus": base,
  ], seeds: 1...3)

for entry in comparison.decision.entries {
  let failed = entry.cells.filter { $0.verdict == .violated }.compactMap(\.failure)
  print(entry.candidate.name, "fails in", failed)
  for finding in entry.findings {
    print(" ", finding.requirement.text, finding.evidence?.level.rawValue ?? "not met")
  }
}
print("Recommended:", comparison.decision.winner?.name ?? "none")
try comparison.html.write(toFile: "decision.html", atomically: true, encoding: .utf8)

let highest = try MaxRate(of: base, seeds: 1...1)
print("Requests per second:", highest.allRegions.perSecond ?? .nan)
print("After the worst loss:", highest.afterWorstLoss?.perSecond ?? .nan)
