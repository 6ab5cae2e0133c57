name: queue
about: >-
  A job queue stored in a CRDT set delivers the same job to two workers. Workers in two regions read
  the same set and take the same job. A queue whose head advances only by compare-and-set gives each
  job to one worker.
seed: 35
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: queue, keys: 2, clients-per-region: 3, think: 100ms}
duration: 10s
strategy: {kind: crdt}
variants:
  - name: look, then remove
    expect: {total-queue: violated, converged: holds}
  - name: log at one primary
    strategy: {kind: async-primary}
    expect: {total-queue: holds, converged: holds}
