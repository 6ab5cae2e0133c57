# A client that resolves a name only once never follows a DNS failover, however short the TTL is. It
# has no service until its process restarts or the region recovers.
#
#   which clients  A JVM with a security manager caches addresses forever (OpenJDK,
#                  InetAddressCachePolicy; security managers were removed in JDK 24). So does a JVM
#                  with networkaddress.cache.ttl=-1 (java.net.InetAddress), and a proxy that
#                  resolves host names only when it loads its configuration.
#   how many       One fifth is an assumption, because no published share is known. Measure your own
#                  clients.
#
# With Route 53's fast health checks, the other clients move after detection + propagation + TTL
# (10 s). Detection takes 34 s on average: 3 failed checks, 10 s apart, each timing out after 4 s +
# 2 s. Three things restore service for clients that cache forever:
#
#   recovery       The region comes back at the same address.
#   anycast        An accelerator's single address routes to a healthy region.
#   a cache limit  Set networkaddress.cache.ttl=5, as the AWS SDK for Java recommends ("Set the JVM
#                  TTL for DNS name lookups").
name: caches-that-never-forget
about: >-
  Clients that cache a DNS answer forever never fail over, however short the TTL is. One fifth of
  the clients never resolve the name again, and keep using the failed region. A static anycast
  address or a limit on the cache lifetime solves the problem.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: crdt}
places:
  - {name: new-york, near: us-east-1, clients: 15, access: 8ms}
workload: {kind: register, keys: 20, think: 1s, timeout: 500ms}
duration: 8m
faults:
  - {at: 60s, outage: us-east-1}
traffic: &records
  provider: route53
  policy: failover
  order: [us-east-1, eu-west-1]
  ttl: 10s
  health-check: {interval: 10s, threshold: 3}
  caches:
    - {share: 80%, kind: honours}
    - {share: 20%, kind: forever}
variants:
  - name: a fifth for ever
    # Most clients recover in about a minute. The rest are down for the remaining 7 minutes.
    expect: {failover-time: "< 65s", error-time: "> 100s", final-availability: "< 99%", converged: holds}
  - name: a fifth for ever, and the region comes back
    faults: [{at: 60s, for: 3m, outage: us-east-1}]
    expect: {error-time: "< 100s", final-availability: "== 100%", converged: holds}
  - name: a fifth with a limit of 5 s
    traffic:
      provider: route53
      policy: failover
      order: [us-east-1, eu-west-1]
      ttl: 10s
      health-check: {interval: 10s, threshold: 3}
      caches:
        - {share: 80%, kind: honours}
        - {share: 20%, kind: fixed, for: 5s}
    expect: {failover-time: "< 65s", error-time: "< 65s", final-availability: "== 100%", converged: holds}
  - name: an accelerator
    traffic:
      provider: global-accelerator
      policy: accelerator
      order: [us-east-1, eu-west-1]
      health-check: {interval: 10s}
      caches:
        - {share: 80%, kind: honours}
        - {share: 20%, kind: forever}
    expect: {failover-time: "< 55s", error-time: "< 55s", final-availability: "== 100%", converged: holds}
