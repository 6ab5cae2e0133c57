name: viewstamped
about: >-
  Viewstamped Replication runs through a basic fault test: an isolated primary and region crashes.
  Use --set strategy.flaw=longest-log to inject one of ten bugs, and sweep --swarm or --guided to
  search for it.
regions: [r0, r1, r2]
network: {latency: 30ms}
strategy: {kind: viewstamped}
workload: {kind: register, keys: 3, clients-per-region: 2, think: 100ms, timeout: 1s}
duration: 12s
faults:
  - {at: 3s, for: 3s, isolate: primary}
  - {every: 4s, for: 1s, crash: any}
