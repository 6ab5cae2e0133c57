# How long are clients down when a region fails and DNS sends them to the other region? The time is
#
#     detection + propagation + TTL + caching beyond the TTL
#
# Only the first three terms appear in the provider's console. `splitbrain list providers` prints
# each value with its source. This scenario uses:
#
#   detection    Route 53 marks a region unhealthy when at most 18 % of its checkers report it
#                healthy. A checker reports it unhealthy after 3 consecutive failures, 30 s apart
#                (10 s for fast checks), each timing out after 4 s + 2 s. With 15 unsynchronized
#                checkers, detection takes 90 s on average and 96 s at most ("How Amazon Route 53
#                determines whether a health check is healthy"). Fast checks take 34 s on average
#                and 36 s at most.
#   propagation  A change of health status takes a few seconds to reach the name servers. The model
#                assumes 5 s.
#   TTL          60 s or less for failover records ("Values specific for failover records").
#   caches       8.7 % of resolvers cache DNS records beyond their TTL ("Measuring TTL Violation of
#                DNS Resolvers", PAM 2023). A JVM adds 30 s, and with a security manager never
#                resolves the name again (OpenJDK, InetAddressCachePolicy). A persistent connection
#                moves only when it breaks (Go net/http, IdleConnTimeout 90 s). The share of each
#                client runtime is an assumption.
#
# The report prints this estimate beside the measured failover time of the last client that honours
# the TTL. A client notices the change at its next request, so its timeout and think time (0.5 s
# each here) add to the estimate.
#
# See the chart of clients per region, and the times at which clients moved. The database
# (last-writer-wins in both regions) is not the subject of this scenario. Its clients lose their
# session guarantees when they change region.
name: dns-failover
about: >-
  DNS failover time is the sum of failure detection, propagation and the TTL, for clients that
  honour the TTL. A region fails, and DNS sends its clients to the other region. Fast health checks
  and a short TTL reduce the time. An anycast accelerator removes the dependence on DNS. Clients
  that cache an address forever never fail over by DNS.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: crdt}
places:
  - {name: new-york, near: us-east-1, clients: 12, access: 8ms}
  - {name: london, near: eu-west-2, clients: 12, access: 8ms}
  - {name: nairobi, latitude: -1.29, longitude: 36.82, clients: 6, access: 20ms}
workload: {kind: register, keys: 20, think: 500ms, timeout: 500ms}
duration: 6m
faults:
  - {at: 60s, outage: us-east-1}
variants:
  - name: standard checks, 60 s
    traffic:
      provider: route53
      policy: failover
      order: [us-east-1, eu-west-1]
      ttl: 60s
      health-check: {interval: 30s, threshold: 3}
      caches: &mix
        - {share: 66%, kind: honours}
        - {share: 8%, kind: extends, floor: 300s}
        - {share: 12%, kind: jvm}
        - {share: 2%, kind: forever}
        - {share: 12%, kind: kept-connection}
    expect: {converged: holds, failover-time: "< 170s", error-time: "> 90s"}
  - name: fast checks, 10 s
    traffic:
      provider: route53
      policy: failover
      order: [us-east-1, eu-west-1]
      ttl: 10s
      health-check: {interval: 10s, threshold: 3}
      caches: *mix
    expect: {converged: holds, failover-time: "< 65s", error-time: "> 35s"}
  - name: accelerator, fast checks
    traffic:
      provider: global-accelerator
      policy: accelerator
      order: [us-east-1, eu-west-1]
      health-check: {interval: 10s}
      caches:
        - {share: 88%, kind: honours}
        - {share: 12%, kind: kept-connection}
    expect: {converged: holds, failover-time: "< 55s", error-time: "< 55s"}
