# A region loses one of its three zones, and with it a third of its replicas. The utilisation of the
# remaining replicas is
#
#     utilisation x zones / (zones - 1)
#
# So 60 % becomes 90 %, and 80 % becomes 120 %. Replacement replicas start within seconds if
# machines are available, but only the control plane can start them. A zone outage often takes down
# the region's control plane too, because all affected customers request capacity at once. A region
# that keeps a third of its capacity spare does not depend on the control plane ("Static stability
# using Availability Zones", Amazon Builders' Library).
#
# The model assumes that the region's database keeps running on its copies in the other zones.
name: zone-and-control-plane
about: >-
  A region without spare capacity survives a zone outage only if its control plane can start new
  replicas. One of three zones is down for three minutes. At 60 % utilisation, the other two zones
  handle the whole load. At 80 %, they recover once new replicas have started. If the control plane
  is also down, no replicas start and the region serves almost no requests in time.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: crdt}
capacity: {replicas: 6, rate: 5/s, service: fixed, zones: 3, pod-start: 15s}
workload: {kind: register, keys: 20, rate: 36/s, clients-per-region: 200, timeout: 3s, mix: {read: 90, write: 10}}
duration: 4m
faults: &zone
  - {at: 30s, for: 3m, zone-down: us-east-1}
variants:
  - name: 60 %
    expect: {availability: "> 99%", converged: holds}
  - name: 80 %
    workload: &busy
      {kind: register, keys: 20, rate: 48/s, clients-per-region: 200, timeout: 3s, mix: {read: 90, write: 10}}
    expect: {availability: "> 95%", converged: holds}
  - name: 80 %, without a control plane
    workload: *busy
    faults:
      - {at: 30s, for: 3m, zone-down: us-east-1}
      - {at: 29s, for: 3m, control-plane-down: us-east-1}
    expect: {availability: "< 80%", converged: holds}
