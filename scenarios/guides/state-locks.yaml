name: state-locks
about: >-
  A Terraform state lock in a last-writer-wins table can be held by two regions at once. The regions
  run the same infrastructure code against one state file, and each evaluates the "if absent"
  condition on its own copy of the table. A lock stored in one region or by a quorum is safe until
  it is forcibly released. After a force-unlock, the state is safe only if the store checks each
  write against the lock.
seed: 11
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: state-lock, backend: s3-dynamodb, states: 2, clients-per-region: 2, think: 150ms, updates: 2}
duration: 30s
faults:
  - {at: 8s, for: 6s, isolate: eu-west-1}
strategy: {kind: crdt, clock: wall, counter: none, conditional-writes: local}
# A last-writer-wins table fails as a lock table in four ways ("How DynamoDB global tables work",
# section on eventual consistency, and the code of the S3 backend). A different check detects each:
#   two holders       each region evaluates the condition on its own copy      -> mutual-exclusion
#   lost state        both holders read and write the state, and the last wins -> no-lost-updates
#   digest skew       the state and its digest arrive at different times       -> refused-reads
#   resurrected lock  the delete has an older timestamp than the lock's put    -> no-orphaned-locks
variants:
  - name: a last-writer-wins global table
    expect: {mutual-exclusion: violated, no-lost-updates: violated, converged: holds}
  - name: the same, each item in its own time
    # A reader retries a mismatched digest for 10 s. Anti-entropy resends lost updates less often.
    strategy:
      kind: crdt
      clock: wall
      counter: none
      conditional-writes: local
      delivery: any-order
      anti-entropy: 30s
    workload: {kind: state-lock, backend: s3-dynamodb, states: 2, clients-per-region: 2, think: 100ms, updates: 1}
    duration: 60s
    settle: 5m
    faults: [{at: 2s, for: 50s, lose: 40%}]
    expect: {mutual-exclusion: violated, no-lost-updates: violated, refused-reads: "> 0"}
  - name: the same, one clock ahead, and runners that move
    faults: [{at: 1s, clock-step: us-east-1, by: 3s}]
    workload: {kind: state-lock, backend: s3-dynamodb, states: 2, clients-per-region: 2, think: 150ms, updates: 2, roam: 40%}
    expect: {no-orphaned-locks: violated}
  - name: one home region
    strategy: {kind: async-primary}
    expect: {mutual-exclusion: holds, no-lost-updates: holds}
  - name: consensus
    strategy: {kind: raft}
    expect: {mutual-exclusion: holds, no-lost-updates: holds, no-orphaned-locks: holds}
  - name: consensus, all of that
    strategy: {kind: raft}
    clocks: {skew: 2s}
    faults:
      - {at: 5s, for: 20s, lose: 20%}
      - {at: 8s, for: 6s, isolate: eu-west-1}
    workload: {kind: state-lock, backend: s3-dynamodb, states: 2, clients-per-region: 2, think: 150ms, updates: 2, roam: 20%}
    expect: {mutual-exclusion: holds, no-lost-updates: holds, no-orphaned-locks: holds}
  - name: consensus, forced open
    strategy: {kind: raft}
    workload: {kind: state-lock, backend: s3-lockfile, states: 2, clients-per-region: 2, think: 150ms, updates: 4, force-unlock-after: 3}
    expect: {mutual-exclusion: violated, no-lost-updates: violated}
  - name: consensus, forced open, fenced state
    strategy: {kind: raft}
    workload: {kind: state-lock, backend: azure-blob, states: 2, clients-per-region: 2, think: 150ms, updates: 4, force-unlock-after: 3}
    expect: {mutual-exclusion: violated, no-lost-updates: holds}
