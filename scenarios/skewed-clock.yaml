name: skewed-clock
about: >-
  Clock skew makes last-writer-wins lose acknowledged writes. One region's clock jumps one minute
  ahead for 10 s. With wall-clock timestamps, its values beat all writes from other regions until
  their clocks catch up, so those writes are discarded immediately. With logical version numbers,
  the clock has no effect.
seed: 11
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: register, keys: 3, clients-per-region: 12, rate: 60/s, mix: {read: 40, write: 60}}
duration: 20s
faults:
  - {at: 5s, for: 10s, clock-step: eu-west-1, by: 60s}
strategy: {kind: crdt, clock: wall}
variants:
  - name: wall clock
    expect: {no-lost-writes: violated, converged: holds, linearizable: violated}
  - name: quorum by wall clock
    strategy: {kind: quorum}
    expect: {converged: holds, linearizable: violated}
  - name: quorum that counts
    strategy: {kind: quorum, linearizable: true}
    expect: {no-lost-writes: holds, converged: holds, linearizable: holds}
