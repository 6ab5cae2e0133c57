# Terraform's gcs backend locks the state by creating an object only if it is absent
# (ifGenerationMatch=0). The object's generation is the lock ID. The delete is conditional on that
# generation, so a runner cannot delete another runner's lock
# (internal/backend/remote-state/gcs/client.go in hashicorp/terraform). The s3 backend compares the
# ID on the client and then deletes its lock file unconditionally
# (internal/backend/remote-state/s3/client.go).
#
#   safe        One bucket evaluates the condition. It can be regional, dual-region or multi-region,
#               because its metadata is strongly consistent (Google Cloud, "Cloud Storage
#               consistency").
#   unsafe      Each region has a bucket, and the buckets replicate to each other with
#               last-writer-wins. Each bucket evaluates the condition on its own copy.
#   no fencing  The lock excludes only other lock requests, and the state is written
#               unconditionally. A runner that is still working after `terraform force-unlock`
#               overwrites newer state. Azure checks its lease on each state write (see
#               state-locks.yaml).
name: gcs-locks
about: >-
  Terraform's gcs state lock is safe in one strongly consistent bucket, but not in buckets that
  replicate to each other. The backend creates the lock object only if it is absent, and deletes it
  by generation. In one bucket, mutual exclusion holds even while a region is isolated. After a
  force-unlock, the lock no longer protects the state.
seed: 3
regions: [us-east1, europe-west1, asia-southeast1]
network: {preset: gcp}
workload: {kind: state-lock, backend: gcs, states: 2, clients-per-region: 2, think: 150ms, updates: 2}
duration: 30s
faults:
  - {at: 8s, for: 6s, isolate: europe-west1}
strategy: {kind: raft}
variants:
  - name: one strongly consistent bucket
    expect: {mutual-exclusion: holds, no-lost-updates: holds, no-orphaned-locks: holds, converged: holds}
  - name: a bucket in one region
    strategy: {kind: async-primary}
    expect: {mutual-exclusion: holds, no-lost-updates: holds, converged: holds}
  - name: buckets that replicate to each other
    strategy: {kind: crdt, clock: wall, counter: none, conditional-writes: local}
    expect: {mutual-exclusion: violated, no-lost-updates: violated, converged: holds}
  - name: forced open
    workload:
      kind: state-lock
      backend: gcs
      states: 2
      clients-per-region: 2
      think: 150ms
      updates: 4
      force-unlock-after: 3
    expect: {mutual-exclusion: violated, no-lost-updates: violated, no-orphaned-locks: holds}
