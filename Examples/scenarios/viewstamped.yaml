name: viewstamped
about: >-
  What somebody would try first: the primary is cut off, and regions crash. --set strategy.flaw=longest-log plants one of ten
  bugs, and sweep --swarm or --guided looks for it.
regions: [r0, r1, r2]
network: {latency: 30ms}
strategy: {kind: viewstamped}
workload: {kind: register, keys: 3, clients-per-region: 2, think: 100ms, timeout: 1s}
duration: 12s
faults:
  - {at: 3s, for: 3s, isolate: primary}
  - {every: 4s, for: 1s, crash: any}
