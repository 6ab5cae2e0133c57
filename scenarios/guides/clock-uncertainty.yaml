name: clock-uncertainty
about: >-
  Commit wait provides strict serializability only while clock skew stays within the configured
  bound. Every commit waits until its timestamp has passed on every clock, so a larger bound slows
  every write. A clock that is 400 ms ahead with a bound of 7 ms breaks real-time order, but not
  serializability. A bound that covers the skew restores strict serializability, and costs about
  800 ms per write. Without commit wait, even a correct bound does not guarantee real-time order.
seed: 3
regions: [us-east-1, us-east-2, ca-central-1]
network: {preset: aws}
clocks: {skew: 5ms}
workload: {kind: rw-register, keys: 6, max-steps: 3, clients-per-region: 3, think: 40ms, timeout: 5s}
duration: 15s
strategy: {kind: commit-wait}
variants:
  - name: honest clocks
    expect: {strict-serializable: holds, p50: "< 300ms"}
  - name: a clock that lies
    faults: [{at: 3s, for: 9s, clock-step: us-east-1, by: 400ms}]
    expect: {serializable: holds, strict-serializable: violated}
  - name: a bound that covers it
    strategy: {kind: commit-wait, clock-uncertainty: 410ms}
    faults: [{at: 3s, for: 9s, clock-step: us-east-1, by: 400ms}]
    expect: {strict-serializable: holds, p50: "> 300ms"}
  - name: no wait
    strategy: {kind: commit-wait, commit-wait: false, clock-uncertainty: 100ms}
    faults: [{at: 0s, for: 15s, clock-step: us-east-1, by: 90ms}]
    expect: {serializable: holds, strict-serializable: violated}
