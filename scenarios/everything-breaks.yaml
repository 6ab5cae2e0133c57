name: everything-breaks
about: >-
  Overlapping quorums stay linearizable under many combined faults, and non-overlapping quorums do
  not. Five regions suffer packet loss, duplication, delay, crashes, pauses, clock skew, flapping
  links and partitions with overlapping majorities.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1, ap-southeast-1, sa-east-1]
network: {preset: aws, loss: 1%}
clocks: {skew: 500ms, drift: 200ppm}
workload: {kind: register, keys: 5, clients-per-region: 4, think: 20ms, mix: {read: 50, write: 50}}
duration: 40s
faults:
  - {at: 2s, for: 4s, ring: true}
  - {at: 7s, for: 3s, bridge: any}
  - {at: 11s, for: 4s, one-way: {from: us-east-1, to: eu-west-1}}
  - {at: 12s, for: 5s, flap: [[us-east-1, us-west-2], [eu-west-1, ap-southeast-1, sa-east-1]], period: 500ms}
  - {at: 18s, for: 3s, cut-clients: us-west-2}
  - {at: 20s, for: 6s, duplicate: 20%, within: 200ms}
  - {at: 22s, for: 6s, delay: {min: 10ms, max: 500ms}, share: 30%}
  - {at: 24s, for: 4s, lose: 10%}
  - {at: 28s, for: 5s, partition: minority}
  - {every: 4s, for: 1s, crash: any}
  - {every: 7s, for: 800ms, pause: any}
strategy: {kind: quorum, linearizable: true}
variants:
  - name: overlapping quorums
    expect: {linearizable: holds, no-lost-writes: holds, converged: holds}
  - name: one region is enough
    strategy: {kind: quorum, r: 1, w: 1}
    # Replies are immediate here. A longer think time avoids running ten times as many operations.
    workload: {think: 200ms}
    expect: {linearizable: violated}
