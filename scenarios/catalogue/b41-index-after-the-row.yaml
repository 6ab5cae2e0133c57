name: b41-index-after-the-row
bug:
  id: B41
  title: A secondary index disagrees with its table
  source: >-
    Kingsbury, "Jepsen: FaunaDB 2.5.4", 2019 (rows missing from index reads); Kingsbury, "Jepsen: TigerBeetle
    0.16.11", 2025 (queries that miss results)
about: >-
  Readers see an inconsistent secondary index when it is updated in a separate transaction. The
  index entry is written after its row. A reader between the two transactions finds a row that is
  missing from the index, or a dangling index entry.
seed: 1
regions: [us-east-1, eu-west-1, us-west-2]
network: {preset: aws}
strategy: {kind: raft}
workload: {kind: index, keys: 2, clients-per-region: 3, think: 60ms, upkeep: afterwards}
duration: 2s
expect: {index-consistency: violated}
twin:
  workload: {kind: index, keys: 2, clients-per-region: 3, think: 60ms, upkeep: together}
  expect: {index-consistency: holds, converged: holds}
