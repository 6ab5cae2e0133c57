# A GitOps controller compares the live configuration with the committed configuration, and reverts
# any drift. This removes forgotten manual changes. During an incident, it also reverts the
# operator's fix.
#
#   controllers  Argo CD reconciles every 120 s plus up to 60 s of jitter (argocd-cm.yaml,
#                timeout.reconciliation), and reverts drift if self-heal is on. Flux's examples
#                reconcile a Kustomization every 10 min. Crossplane polls every 60 s.
#   DNS          us-east-1 answers health checks but not clients (a gray failure), so DNS does not
#                fail over automatically. An operator removes the region from DNS manually after
#                2 min.
#   pods         An operator doubles the pods in the surviving region (kubectl scale), and Argo CD
#                scales them back.
#   database     A controller promotes the configured primary region every minute, even if an
#                operator has promoted another region.
#   remedies     Commit the change, which takes effect at the next reconciliation. Alternatively,
#                turn off self-heal before making a manual change.
name: gitops-undoes-an-operator
about: >-
  A GitOps controller reverts an operator's manual changes during an incident. A region has a gray
  failure that health checks do not detect. The operator removes the region from DNS, and the
  controller restores the committed DNS records. The change persists only if it is committed or
  self-heal is off. Controllers also revert manually scaled pods and a manually moved primary.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: crdt}
places:
  - {name: new-york, near: us-east-1, clients: 10, access: 8ms}
  - {name: london, near: eu-west-2, clients: 10, access: 8ms}
workload: {kind: register, keys: 20, think: 2s, timeout: 500ms}
duration: 12m
faults: &gray
  - {at: 60s, cut-clients: us-east-1}
  - {at: 60s, health-check-lies: us-east-1, says: healthy}
  - {at: 3m, route-away: us-east-1}
variants:
  - name: records by hand, nobody undoes it
    traffic: {provider: route53, policy: latency, ttl: 30s}
    expect: {final-availability: "== 100%", converged: holds}
  - name: records by hand, undone by the controller
    traffic: {provider: route53, policy: latency, ttl: 30s, gitops: {controller: argo-cd}}
    expect: {final-availability: "< 90%", converged: holds}
  - name: records by hand, self-heal off
    traffic: {provider: route53, policy: latency, ttl: 30s, gitops: {controller: argo-cd, self-heal: false}}
    expect: {final-availability: "== 100%", converged: holds}
  - name: records by a commit
    faults:
      - {at: 60s, cut-clients: us-east-1}
      - {at: 60s, health-check-lies: us-east-1, says: healthy}
    traffic:
      provider: route53
      policy: latency
      ttl: 30s
      gitops: {controller: argo-cd, commits: [{at: 3m, away: us-east-1}]}
    expect: {final-availability: "== 100%", converged: holds}
  - name: pods by hand, undone by the controller
    faults: &loss
      - {at: 60s, outage: us-east-1}
      - {at: 70s, route-away: us-east-1}
    traffic: &quick {provider: custom, policy: latency, ttl: 5s}
    workload: &load {kind: register, keys: 20, rate: 6/s, timeout: 3s}
    capacity: {replicas: 4, rate: 1/s, service: fixed, shed: queue, queue: 4, gitops: {controller: argo-cd}}
    runbook: &scale
      level: one-button
      when: {down: us-east-1}
      decide: {median: 2s}
      steps:
        - name: Double the pods
          do: scale
          region: eu-west-1
          to: 8
          takes: {median: 2s}
          errors: 0%
          then: {ready: eu-west-1, replicas: 8}
    expect: {final-availability: "< 80%", converged: holds}
  - name: pods by hand, self-heal off
    faults: *loss
    traffic: *quick
    workload: *load
    capacity:
      replicas: 4
      rate: 1/s
      service: fixed
      shed: queue
      queue: 4
      gitops: {controller: argo-cd, self-heal: false}
    runbook: *scale
    expect: {final-availability: "> 95%", converged: holds}
  # Requests from London cross the Atlantic while the primary is in us-east-1.
  - name: primary by hand, nobody undoes it
    strategy: &follow {kind: async-primary, failover: manual}
    places: &london [{name: london, near: eu-west-2, clients: 10, access: 8ms}]
    traffic: &near {provider: route53, policy: latency, ttl: 30s}
    faults:
      - {at: 3m, switch-over: eu-west-1}
    expect: {p50: "< 40ms", no-lost-writes: holds, converged: holds}
  - name: primary by hand, undone by the controller
    strategy: *follow
    places: *london
    traffic: *near
    faults:
      - {at: 3m, switch-over: eu-west-1}
      - {every: 60s, from: 4m, switch-over: us-east-1}
    expect: {p50: "> 60ms", no-lost-writes: holds, converged: holds}
