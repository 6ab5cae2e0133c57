name: long-fork
about: >-
  In a long fork, two readers disagree on the order of two writes. Each reader sees one write and
  misses the other. When all regions accept writes, each reader sees its own region's write first,
  although causal order is preserved. A primary and its replicas agree on the order, despite
  replication lag. They disagree if the primary exposes transactions in completion order and the
  replicas in log order (Kingsbury, "Jepsen: Amazon RDS for PostgreSQL 17.4", 2025). The anomaly is
  named in Sovran et al., "Transactional Storage for Geo-replicated Systems", 2011, section 3.
seed: 41
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: long-fork, clients-per-region: 5, think: 30ms}
duration: 12s
strategy: {kind: crdt}
variants:
  - name: every region writes
    expect: {long-fork: violated, converged: holds}
  - name: a primary and its replicas
    strategy: {kind: async-primary, reads: local}
    expect: {long-fork: holds, converged: holds}
  - name: replicas in another order than the primary
    strategy: {kind: async-primary, reads: local, variant: completion-order}
    expect: {long-fork: violated}
  - name: certified write sets
    strategy: {kind: certification}
    expect: {long-fork: holds, converged: holds}
