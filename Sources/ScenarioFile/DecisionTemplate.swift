// The commented scenario that `splitbrain init --template decision` writes.

import Simulation

/// A comparison of active-passive and active-active designs, ready for `splitbrain decide`.
package enum DecisionTemplate {
  /// Returns the text of the file.
  ///
  /// - Parameter name: The scenario's name.
  package static func text(name: String) -> String {
    """
    # Should this system be active-passive or active-active?
    #
    #   splitbrain decide FILE --html decision.html
    #
    # Every design serves the same clients and loses the same region. `decide`
    # recommends the cheapest design that meets all requirements on every seed.
    # All numbers are examples. Replace them with your own, from the top down.
    # `splitbrain explain KEY` describes any key, such as rto or traffic.ttl.
    name: \(Setting.word(name).flow)
    about: >-
      Two active-passive and two active-active designs serve clients in North
      America and Europe. The busiest region fails and does not come back.
    seed: 1

    # 1. Requirements. A design must meet all of them.
    requirements:
      rto: 3m                    # recovery time: how long clients cannot write
      rpo: 5s                    # recovery point: the window of lost writes
      steady-write-p99: 500ms    # p99 write latency before the outage
      consistency: [no-lost-updates]
      survive: region
      # cost: 3000               # a monthly budget in US dollars

    # 2. Regions. The preset supplies measured round-trip times: aws, gcp or azure.
    regions: [us-east-1, us-west-2, eu-west-1]
    network: {preset: aws}

    # 3. Clients. `access` is the one-way latency to the cloud region in `near`.
    places:
      - {name: new-york, near: us-east-1, clients: 6, access: 8ms}
      - {name: san-francisco, near: us-west-1, clients: 3, access: 8ms}
      - {name: london, near: eu-west-2, clients: 3, access: 8ms}
    workload:
      kind: register
      mix: {read: 60, update: 40}  # an update is a read, then a conditional write
      keys: 200
      distribution: zipf         # a few hot keys receive most requests
      rate: 4/s                  # a sample of the real load: see cost.scale
      record: 1kB
      timeout: 5s

    # 4. Routing. DNS sends each client to the nearest healthy region.
    traffic:
      provider: route53
      policy: latency
      ttl: &ttl 60s              # &ttl names this value, and *ttl reuses it below
      health-check: &checks {interval: 10s, threshold: 3}

    # 5. The failure. An outage without `for` is permanent.
    duration: 15m                # must be long enough for the slowest recovery
    faults:
      - &outage {at: 2m, outage: us-east-1}

    # 6. Monthly cost. Egress, storage and DNS have list prices. Instances do not.
    cost:
      scale: &scale 250          # real load / simulated rate: 1,000 requests/s
      storage: &storage 500GB    # in each region that stores data
      resolvers: &resolvers 10000  # DNS resolvers in front of the real users
      compute:
        price: &price 0.0816     # US dollars per instance-hour
        source: &source m7g.large on demand in us-east-1
        date: &date 2026-06-17
        # The full load needs 20 instances, so any two regions can carry it.
        instances: {us-east-1: 10, us-west-2: 10, eu-west-1: 10}

    # 7. The designs. A section in a design replaces that whole section above.
    strategy: {kind: raft}       # for a design that has no strategy of its own
    variants:
      # Active-passive. An operator promotes a small asynchronous replica.
      - name: warm standby
        strategy:
          kind: async-primary
          failover: manual
          heartbeat: 2s
          lease: 10s
          lag: &lag {median: 300ms, p99: 1s}  # replication lag
        traffic: &failover
          provider: route53
          policy: failover
          order: [us-east-1, us-west-2]
          ttl: *ttl
          health-check: *checks
        faults:
          - *outage
          # `takes` is the operator's time to notice, decide and act.
          - {at: 2m, promote: us-west-2, takes: {median: 6m, p95: 8m}}
        cost:
          scale: *scale
          storage: *storage
          resolvers: *resolvers
          compute:
            price: *price
            source: *source
            date: *date
            instances: {us-east-1: 20, us-west-2: 4}

      # Active-passive. A full-size replica is promoted automatically. The third
      # region is a witness: it votes in the election and stores no data.
      - name: hot standby
        strategy:
          kind: async-primary
          failover: automatic
          witness: eu-west-1
          heartbeat: 2s
          lease: 10s
          lag: *lag
        traffic: *failover
        cost:
          scale: *scale
          storage: *storage
          resolvers: *resolvers
          compute:
            price: *price
            source: *source
            date: *date
            instances: {us-east-1: 20, us-west-2: 20}

      # Active-active. Every region commits writes locally, and the last writer wins
      # a conflict, as in DynamoDB global tables.
      - name: active-active LWW
        strategy:
          kind: crdt
          conditional-writes: local
          anti-entropy: 30s
          lag: *lag

      # Active-active. Every region serves clients, and a majority of the regions
      # commits each write.
      - name: active-active Raft
        strategy:
          kind: raft
          preferred: us-east-1   # the leader, so that the outage forces an election
          heartbeat: 1s
          election-timeout: 5s

    """
  }
}
