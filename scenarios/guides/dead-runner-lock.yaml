# A runner of an infrastructure tool crashes while it holds the state lock. The data is intact,
# mutual exclusion holds and every request gets a timely reply, but no other runner can make
# progress. Terraform's locks do not expire. The documented remedy is `terraform force-unlock`.
#
#   no force-unlock  The crashed runner keeps the lock. The no-abandoned-locks check fails, and
#                    reports how long other runners were refused.
#   force-unlock     Forcing the lock, for example after 20 consecutive refusals, also takes it from
#                    a holder that is only slow. The state must then be fenced (azure-blob). See
#                    state-locks.yaml.
name: dead-runner-lock
about: >-
  A runner that crashes while holding a Terraform state lock blocks all later runs. One in five runs
  crashes while it holds the lock. Unless the lock is forcibly released, work stops permanently,
  although every data safety check still passes.
seed: 3
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: async-primary}
duration: 40s
variants:
  - name: nobody forces it
    workload: {kind: state-lock, backend: s3-lockfile, states: 1, clients-per-region: 3, think: 200ms, crash: 20%}
    expect: {no-abandoned-locks: violated, mutual-exclusion: holds, no-orphaned-locks: holds, converged: holds}
  - name: nobody dies
    workload: {kind: state-lock, backend: s3-lockfile, states: 1, clients-per-region: 3, think: 200ms}
    expect: {no-abandoned-locks: holds, mutual-exclusion: holds, no-lost-updates: holds, converged: holds}
