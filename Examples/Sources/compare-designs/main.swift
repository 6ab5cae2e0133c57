import Foundation
import Splitbrain

let base = try Scenario([
  "name": "orders", "duration": "30s", "strategy": ["kind": "raft"],
  "regions": ["us-east-1", "us-west-2", "eu-west-1"], "network": ["preset": "aws"],
  "workload": ["kind": "register", "keys": 50, "rate": "20/s"],
  "faults": [["at": "10s", "outage": "us-east-1"]],
])
let standby: Setting = ["kind": "async-primary", "failover": "automatic", "lag": "500ms"]
let comparison = try Comparison(
  [
    "active-passive": base.setting("strategy", to: standby),
    "last writer wins": base.setting("strategy", to: ["kind": "crdt", "lag": "500ms"]),
    "consensus": base,
  ], seeds: 1...20
).requiring(["rpo": "0s", "steady-write-p99": "1s", "survive": "region"])

for design in comparison.candidates {
  print(design.name, "lost at most", design[.lostAcknowledgedWrites].values.last ?? .nan, "writes")
}
print("Recommended:", comparison.decision.winner?.name ?? "none")
try comparison.html.write(toFile: "decision.html", atomically: true, encoding: .utf8)
