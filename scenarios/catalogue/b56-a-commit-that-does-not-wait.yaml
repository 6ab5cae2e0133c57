name: b56-a-commit-that-does-not-wait
bug:
  id: B56
  title: Skipping commit wait reorders transactions
  source: >-
    Corbett et al., "Spanner: Google's Globally-Distributed Database", 2012, section 4.1.2 (commit
    wait)
about: >-
  Without commit wait, a later transaction can get an earlier timestamp, even with clock skew within
  its bound. A commit is acknowledged before its timestamp has passed on every clock. A client that
  learns of the commit then writes in a region whose clock is behind, and the second write is
  ordered first.
seed: 1
regions: [us-east-1, us-east-2, us-west-2]
network: {preset: aws, scale: 0.05}
clocks: {skew: 20ms}
strategy: {kind: commit-wait, clock-uncertainty: 20ms, commit-wait: false}
workload: {kind: causal-reverse, sets: 4, clients-per-region: 3, think: 4ms}
duration: 1s
expect: {causal-reverse: violated}
twin:
  strategy: {kind: commit-wait, clock-uncertainty: 20ms}
  expect: {causal-reverse: holds}
