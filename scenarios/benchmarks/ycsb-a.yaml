# YCSB workload A, "update heavy", on three continents with every strategy. Half of the operations
# read one record and half update one. Keys follow a Zipfian distribution (Cooper et al.,
# "Benchmarking Cloud Serving Systems with YCSB", 2010, section 4).
#
# The standard benchmark finds each design's highest rate, with all regions and after the loss of one:
#
#   splitbrain curve ycsb-a --max-rate --html ycsb-a.html
#
# Each server has one core, with costs that were fitted to real servers (docs/curves.md). They are etcd's
# for the strategies that build on Raft, those of PostgreSQL's logical replication for the strategies that
# ship rows, and those of its streaming replication for the rest. Leaders are pinned to one region, so
# that the curves do not depend on who wins the first election.
name: ycsb-a
about: >-
  YCSB workload A compares every replication strategy under the same update-heavy load on three
  continents. Half of the operations are reads and half are updates. Keys follow a Zipfian
  distribution, so a few records are hot.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
# Connections between replicas deliver messages in order, like TCP.
network: {preset: aws, ordered: true}
machine: {read: 120us, write: 195us, apply: 33us, send: 20us, message: 20us}
workload:
  kind: register
  keys: 10000
  distribution: zipf
  mix: {read: 50, write: 50}
  clients-per-region: 2000
  # A client rarely uses a key twice, so session guarantees would have nothing to check.
  sessions: false
  rate: 100/s
  timeout: 5s
duration: 6s
requirements: {response-p99: 1s}
variants:
  - {name: async primary, strategy: {kind: async-primary, failover: automatic}}
  - name: raft
    strategy: {kind: raft, preferred: us-east-1}
    machine: &etcd {read: 230us, write: 193us, apply: 100us, send: 28us, message: 20us}
  - name: quorum
    strategy: {kind: quorum}
    machine: &logical {read: 117us, write: 191us, apply: 67us, send: 115us, message: 20us}
  - name: crdt
    strategy: {kind: crdt}
    machine: *logical
  - {name: chain, strategy: {kind: chain, failover: automatic}}
  # The updates are blind writes, so certifying the reads is serializable and aborts nothing. With
  # `certify: writes`, as in Galera, concurrent updates of a hot key abort.
  - name: certification
    strategy: {kind: certification, certify: reads, preferred: us-east-1}
    machine: *etcd
  - name: commit-wait
    strategy: {kind: commit-wait, leaders: us-east-1}
    machine: *etcd
  - name: multi-writer
    strategy: {kind: multi-writer}
    machine: *logical
