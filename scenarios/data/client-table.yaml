name: client table
about: >-
  Raft deduplicates a retry only if the client reuses the request ID of its first attempt. The
  leader's region pauses for longer than the client timeout, so clients retry. Raft recognizes
  retries with a table of each client's last request.
seed: 37
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: retry, clients-per-region: 3, think: 100ms, timeout: 1s, same-request-id: true}
duration: 15s
faults:
  - {at: 2s, for: 2500ms, pause: primary}
  - {at: 8s, for: 2500ms, pause: primary}
strategy: {kind: raft}
variants:
  - name: the same id
    expect: {exactly-once: holds, converged: holds}
  - name: a new id
    workload: {kind: retry, clients-per-region: 3, think: 100ms, timeout: 1s}
    expect: {exactly-once: violated}
