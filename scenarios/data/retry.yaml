name: retry
about: >-
  Retries apply a request twice unless it has an idempotency key. Packets are lost, so clients time
  out and retry requests that may already have taken effect. With an idempotency key, each request
  takes effect once.
seed: 37
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: retry, clients-per-region: 3, think: 100ms, timeout: 1s}
duration: 15s
faults:
  - {at: 2s, for: 10s, lose: 10%}
strategy: {kind: async-primary}
variants:
  - name: sent again
    expect: {exactly-once: violated}
  - name: idempotence key
    workload: {kind: retry, clients-per-region: 3, think: 100ms, timeout: 1s, idempotence-key: true}
    expect: {exactly-once: holds, converged: holds}
