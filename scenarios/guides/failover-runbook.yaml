# A failover and failback by runbook, including detection, the decision, execution and the
# verification of each step. `splitbrain run` times every step. `splitbrain runbook` writes the
# runbook as a document, with the measured times and the number of runs in which each step was
# verified.
#
# One region is the primary and the other is a standby, as with Aurora Global Database or PostgreSQL
# with a remote standby. With two regions, a forced failover cannot consult a majority. Only the
# runbook's first step stops the old primary from accepting writes when it returns. The last 2 min
# of its writes were not replicated.
#
#   operator  The automation level sets the times to decide and to execute, and the error rate of
#             each step. These are assumptions, because no published distribution is known.
#             Detection time is measured in the run, with Route 53's health checks.
#   caches    Some resolvers cache DNS records beyond their TTL, and a JVM adds 30 s (see
#             dns-failover.yaml).
#   failback  The region returns after 5 h with its unreplicated writes. They are reapplied
#             (failback: reapply), and then a switchover makes the region the primary again without
#             data loss.
#   fencing   While the region is down, a test write fails with or without a fence. An operator
#             error in the first step therefore goes unnoticed. The failback begins by fencing the
#             region again, at a time when the check can detect an error.
#
# In the report, `recovered` is the time at which 95 % of the affected clients could write again,
# and `failed over` is the time at which the last step was verified. DNS fails over automatically,
# long before the operator decides.
name: failover-runbook
about: >-
  An operator follows a runbook to fail over from a lost primary region, and to fail back hours
  later. Health checks alert the operator, who fences the old primary, promotes the standby, pins
  the DNS records and verifies the result. When the region returns, its unreplicated writes are
  reconciled before the failback.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: manual, fencing: false, failback: reapply, heartbeat: 10s, lease: 60s}
places:
  - {name: new-york, near: us-east-1, clients: 10, access: 8ms}
  - {name: london, near: eu-west-2, clients: 10, access: 8ms}
workload: {kind: set, keys: 20, rate: 10/min, timeout: 5s, mix: {insert: 80, read: 20}}
traffic:
  provider: route53
  policy: failover
  order: [us-east-1, eu-west-1]
  ttl: 60s
  caches:
    - {share: 80%, kind: honours}
    - {share: 8%, kind: extends, floor: 300s}
    - {share: 12%, kind: jvm}
duration: 11h
settle: 10m
faults:
  - {at: 10m, for: 5h, outage: us-east-1}
  - {at: 8m, for: 2m, one-way: {from: us-east-1, to: eu-west-1}}
runbook: &runbook
  level: scripted
  when: {unhealthy: us-east-1}
  steps: &there
    - name: Keep clients away from the old primary
      do: fence
      region: us-east-1
      require: {unhealthy: us-east-1}
      then: {fenced: us-east-1}
      rollback: {do: unfence, region: us-east-1, then: {writes: us-east-1}}
    - name: Make the standby the primary
      do: fail-over
      region: eu-west-1
      require: {up: eu-west-1, fenced: us-east-1}
      then: {primary: eu-west-1, writes: eu-west-1}
      within: 5m
    - name: Pin the records to the new primary
      do: route-away
      region: us-east-1
      then: {traffic: eu-west-1, at-least: 90%}
      within: 15m
      otherwise: >-
        Check which clients still send requests to us-east-1. Clients with long-lived DNS caches
        move last, and have no service until they do. If fewer than 90 % have moved after 15
        minutes, STOP and escalate, because a resolver is ignoring the DNS records.
    - name: Verify from outside
      do: verify
      then: {healthy: eu-west-1, writes: eu-west-1, fenced: us-east-1}
  fail-back: &back
    when: {up: us-east-1, caught-up: us-east-1}
    steps:
      - name: Close the fence again, and check that the tail is reconciled
        do: fence
        region: us-east-1
        require: {up: us-east-1, primary: eu-west-1}
        then: {caught-up: us-east-1, fenced: us-east-1}
        within: 10m
      - name: Let clients in again
        do: unfence
        region: us-east-1
        then: {writes: us-east-1, healthy: us-east-1}
        within: 5m
      - name: Hand the primary back
        do: switch-over
        region: us-east-1
        require: {healthy: us-east-1, caught-up: us-east-1}
        then: {primary: us-east-1, writes: us-east-1}
        within: 5m
      - name: Put the region back into the records
        do: route-back
        region: us-east-1
        then: {traffic: us-east-1, at-least: 90%}
        within: 15m
variants:
  - name: scripted
    expect: {no-lost-writes: holds, converged: holds, runbook-time: "< 3h"}
  - name: documented
    runbook: {level: documented, when: {unhealthy: us-east-1}, steps: *there, fail-back: *back}
    expect: {no-lost-writes: holds, converged: holds, runbook-time: "> 5m"}
  - name: automatic
    runbook: {level: automatic, when: {unhealthy: us-east-1}, steps: *there, fail-back: *back}
    expect: {no-lost-writes: holds, converged: holds, runbook-time: "< 30m"}
