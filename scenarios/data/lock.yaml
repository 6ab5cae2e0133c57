name: lock
about: >-
  A lease-based lock needs fencing tokens to protect a resource from a slow holder. The lease
  expires while its holder is still working, so in both designs two clients believe that they hold
  the lock. The resource is safe only if it rejects tokens older than the newest that it has seen.
seed: 36
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: lock, locks: 2, clients-per-region: 3, think: 50ms, patience: 2, writes: 5}
duration: 15s
strategy: {kind: async-primary}
variants:
  - name: no fencing
    expect: {mutual-exclusion: violated, fencing: violated}
  - name: fencing tokens
    workload: {kind: lock, locks: 2, clients-per-region: 3, think: 50ms, patience: 2, writes: 5, fencing: true}
    expect: {mutual-exclusion: violated, fencing: holds}
