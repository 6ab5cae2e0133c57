# A name server sees the address of the resolver, not of the client. A resolver far from its
# clients, such as one at a company's headquarters, misleads every location-based routing policy.
# EDNS Client Subnet (RFC 7871) fixes this by forwarding a prefix of the client's address.
#
#   prefix     24 bits of an IPv4 address, or 56 bits of an IPv6 address (RFC 7871, section 11.1).
#   providers  Route 53 uses the prefix for geolocation, geoproximity, latency and IP-based policies
#              (Route 53 API, TestDNSAnswer). Cloud DNS uses it for public zones, but never for
#              private zones (Google Cloud, "DNS routing policies and health checks").
#   resolvers  A resolver may omit the prefix for privacy (RFC 7871, section 11.2).
#   anycast    An accelerator has one address for all clients, so the resolver's location does not
#              matter.
#
# Ten clients in Singapore use a resolver in London. Both regions have all the data
# (last-writer-wins), so latency depends only on the distance from the client to its region.
name: client-subnet
about: >-
  Without EDNS Client Subnet, latency-based DNS routes clients by their resolver's location instead
  of their own. Clients in Singapore use a resolver in London, so DNS sends them to Ireland. With
  EDNS Client Subnet, or with an anycast accelerator, they reach the region in Singapore.
seed: 1
regions: [eu-west-1, ap-southeast-1]
network: {preset: aws}
strategy: {kind: crdt}
places:
  - {name: london, near: eu-west-2, clients: 2, access: 8ms}
  - {name: singapore, near: ap-southeast-1, clients: 10, access: 8ms, resolver: london}
workload: {kind: register, keys: 20, think: 500ms, timeout: 5s, mix: {read: 80, write: 20}}
duration: 1m
variants:
  - name: client subnet passed on
    traffic: {provider: route53, policy: latency, ttl: 60s, client-subnet: true}
    expect: {read-p99: "< 50ms", availability: "== 100%", converged: holds}
  - name: the resolver's address alone
    traffic: {provider: route53, policy: latency, ttl: 60s, client-subnet: false}
    expect: {read-p99: "> 150ms", availability: "== 100%", converged: holds}
  - name: an accelerator
    traffic: {provider: global-accelerator, policy: accelerator}
    expect: {read-p99: "< 50ms", availability: "== 100%", converged: holds}
