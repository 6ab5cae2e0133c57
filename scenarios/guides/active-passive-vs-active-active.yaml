# Active-passive or active-active? This scenario runs eight designs for one application, with the
# same clients, load and region outage. `splitbrain compare` prints each design's guarantees and
# cost. `splitbrain decide` checks the designs against the requirements below, and shows where the
# recommendation changes.
#
# Time is not scaled: us-east-1 fails permanently after 45 minutes. Load is scaled: the real system
# has 2,000 times the simulated 60 operations a minute (cost.scale). At this rate, few writes fall
# within a live replica's 300 ms of replication lag. An RPO of 0 for a live replica therefore means
# that this light load lost no write, not that none can be lost.
#
# RTO and RPO are measured in the runs, not configured. The inputs are:
#
#   operator  An operator orders the promotion. The delay after the outage is log-normal, drawn for
#             each seed from Splitbrain's automation levels. These are assumptions, because no
#             published distribution is known. Detecting, deciding and executing takes 50 min (p95
#             115 min) with a documented runbook, and 23 min (p95 52 min) with scripts. Restoring a
#             backup adds 40 min. Hot standby and active-active designs need no operator.
#   lag       When the region fails, the backup is 30 min old and the pilot light's log is 5 min
#             old. These are the worst cases between two copies. Live replicas lag by 300 ms, and by
#             1 s at p99 ("typically under a second").
#   routing   Route 53, as in dns-failover.yaml, with standard health checks, a 60 s TTL and a mix
#             of client caches.
#   machines  The full load needs 20 machines. A pilot light runs 2 for its database, a warm standby
#             4 and a hot standby all 20. Three active regions have 10 each, so any two are enough.
#             An m7g.large cost $0.0816 an hour in us-east-1 in June 2026 ("Amazon EC2 On-Demand
#             Pricing: Instance Families", factualminds.com, 2026-06-17). That price is used in
#             every region.
#   cost      The model assumes 1 kB records, 500 GB of data in each region that has a copy, and
#             10,000 DNS resolvers. Storage, egress and Route 53 have list prices. Every copy,
#             including a backup, is priced as a disk. Heartbeats are also multiplied by the scale,
#             which overstates egress, most of all for consensus.
#   repair    CRDTs and quorums run anti-entropy every 2 min. Hinted handoff is off, because hints
#             for the failed region would be resent for hours.
#   updates   Changes are read-modify-write updates. A client reads a value and, in its next
#             operation, writes it back if it has not changed (a conditional put). DynamoDB global
#             tables evaluate the condition in the region that receives the request. If it holds in
#             two regions at once, last-writer-wins retains one update. Siblings retain both, for a
#             reader to merge. Quorums evaluate the condition with Paxos, and consensus uses its
#             log.
#   clocks    Clock skew is up to 250 ms, as without working NTP. It affects last-writer-wins.
name: active-passive-vs-active-active
about: >-
  Eight active-passive and active-active designs face the loss of a region, on the same seeds.
  Active-passive designs have an RTO of minutes to hours, and lose unreplicated writes.
  Last-writer-wins loses updates, and CRDTs leave conflicts to resolve. Quorums and consensus add a
  cross-region round trip to every write.
seed: 1
regions: [us-east-1, us-west-2, eu-west-1]
network: {preset: aws}
clocks: {skew: 250ms}
places:
  - {name: new-york, near: us-east-1, clients: 4, access: 8ms}
  - {name: san-francisco, near: us-west-1, clients: 4, access: 8ms}
  - {name: london, near: eu-west-2, clients: 4, access: 8ms}
workload: {kind: register, mix: {read: 60, update: 40}, keys: 1000, distribution: zipf, rate: 60/min, timeout: 5s, record: 1kB}
duration: 240m
settle: 1h
traffic: &active
  provider: route53
  policy: latency
  ttl: 60s
  caches: &caches
    - {share: 75%, kind: honours}
    - {share: 9%, kind: extends, floor: 300s}
    - {share: 16%, kind: jvm}
requirements:
  rto: 10m
  rpo: 1s
  consistency: [linearizable, no-lost-writes, no-lost-updates]
  steady-write-p99: 1s
  survive: region
faults:
  - &outage {at: 45m, outage: us-east-1}
cost:
  scale: 2000
  storage: 500GB
  resolvers: 10000
  compute:
    price: 0.0816
    source: &source m7g.large in us-east-1, factualminds.com
    date: 2026-06-17
    instances: {us-east-1: 10, us-west-2: 10, eu-west-1: 10}
strategy: {kind: quorum, linearizable: true, compare-and-set: paxos, hinted-handoff: false, anti-entropy: 2m}
variants:
  - name: backup and restore
    strategy: {kind: async-primary, failover: manual, fencing: false, heartbeat: 20s, lease: 60s, lag: 30m}
    traffic: &standby
      {provider: route53, policy: failover, order: [us-east-1, us-west-2], ttl: 60s, caches: *caches}
    faults:
      - *outage
      - {at: 45m, promote: us-west-2, takes: {median: 90m, p95: 155m}}
    cost:
      scale: 2000
      storage: 500GB
      resolvers: 10000
      compute: {price: 0.0816, source: *source, date: 2026-06-17, instances: {us-east-1: 20}}
    # Convergence is not expected here or for the pilot light: on rare seeds the run ends before the operator acts.
  - name: pilot light
    strategy: {kind: async-primary, failover: manual, fencing: false, heartbeat: 20s, lease: 60s, lag: 5m}
    traffic: *standby
    faults:
      - *outage
      - {at: 45m, promote: us-west-2, takes: {median: 50m, p95: 115m}}
    cost:
      scale: 2000
      storage: 500GB
      resolvers: 10000
      compute: {price: 0.0816, source: *source, date: 2026-06-17, instances: {us-east-1: 20, us-west-2: 2}}
  - name: warm standby
    strategy:
      {kind: async-primary, failover: manual, heartbeat: 5s, lease: 30s, lag: {median: 300ms, p99: 1s}}
    traffic: *standby
    faults:
      - *outage
      - {at: 45m, promote: us-west-2, takes: {median: 23m, p95: 52m}}
    cost:
      scale: 2000
      storage: 500GB
      resolvers: 10000
      compute: {price: 0.0816, source: *source, date: 2026-06-17, instances: {us-east-1: 20, us-west-2: 4}}
    expect: {converged: holds}
  - name: hot standby, active-passive
    # The third region is a witness, with no data or machines. Only the standby can be promoted.
    strategy:
      kind: async-primary
      failover: automatic
      witness: eu-west-1
      heartbeat: 5s
      lease: 30s
      lag: {median: 300ms, p99: 1s}
    traffic: *standby
    cost:
      scale: 2000
      storage: 500GB
      resolvers: 10000
      compute: {price: 0.0816, source: *source, date: 2026-06-17, instances: {us-east-1: 20, us-west-2: 20}}
    expect: {converged: holds}
  - name: active-active, last writer wins
    strategy: {kind: crdt, clock: wall, conditional-writes: local, anti-entropy: 2m, lag: &lag {median: 300ms, p99: 1s}}
    expect: {converged: holds}
  - name: active-active, CRDT
    strategy: {kind: crdt, register: multi-value, conditional-writes: local, anti-entropy: 2m, lag: *lag}
    # Siblings preserve concurrent updates, but a write that has not left us-east-1 is lost with it.
    expect: {converged: holds}
  - name: active-active, quorum
    expect: {linearizable: holds, no-lost-writes: holds, no-lost-updates: holds}
  - name: active-active, consensus
    strategy: {kind: raft, heartbeat: 500ms, election-timeout: 3s, batch: 10}
    expect: {linearizable: holds, no-lost-writes: holds, no-lost-updates: holds}
