name: g2
about: >-
  Snapshot isolation allows an anti-dependency cycle (G2) that serializable systems prevent. Two
  clients each read two tables and find them empty. Each then inserts a row into a different table,
  assuming that it is the first. The write sets do not overlap, so snapshot isolation commits both.
  Based on Jepsen's workload (jepsen.tests.adya) and Adya, "Weak Consistency", 1999, section 4.2.2.
seed: 43
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: g2, clients-per-region: 3, think: 50ms}
duration: 4s
strategy: {kind: certification}
variants:
  - name: snapshot isolation
    expect: {g2: violated, converged: holds}
  - name: every region by itself
    strategy: {kind: crdt}
    expect: {g2: violated, converged: holds}
  - name: certified reads
    strategy: {kind: certification, certify: reads}
    expect: {g2: holds, converged: holds}
  - name: locks on shards
    strategy: {kind: commit-wait}
    expect: {g2: holds, converged: holds}
