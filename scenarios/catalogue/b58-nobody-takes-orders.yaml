name: b58-nobody-takes-orders
bug:
  id: B58
  title: Recovery depends on a control plane that is also down
  source: >-
    Amazon Web Services, "Summary of the AWS Service Event in the Northern Virginia (US-EAST-1) Region", 2021; "Static stability
    using Availability Zones", Amazon Builders' Library
about: >-
  A region cannot replace a failed zone's capacity while its control plane is down. The region loses
  one of three zones, together with the control plane that would start replacement replicas. A
  design that provisions capacity on demand becomes overloaded. A statically stable design, with
  nine replicas instead of six, stays available.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: crdt}
capacity: {replicas: 6, rate: 5/s, service: fixed, zones: 3, pod-start: 15s}
workload: {kind: register, keys: 20, rate: 48/s, clients-per-region: 200, timeout: 3s, mix: {read: 90, write: 10}}
duration: 100s
faults:
  - {at: 10s, for: 80s, zone-down: us-east-1}
  - {at: 9s, for: 80s, control-plane-down: us-east-1}
expect: {availability: "< 80%"}
twin:
  capacity: {replicas: 9, rate: 5/s, service: fixed, zones: 3, pod-start: 15s}
  expect: {availability: "> 99%"}
