name: stock
about: >-
  Regions oversell an item when each checks only its local stock count. The item sells out while one
  region is isolated. A lower bound enforced at the primary prevents overselling.
seed: 33
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: stock, keys: 2, stock: 60, clients-per-region: 6, think: 80ms}
duration: 12s
faults:
  - {at: 1s, for: 6s, isolate: eu-west-1}
strategy: {kind: crdt}
variants:
  - name: look, then take
    expect: {stock: violated, counter: holds, converged: holds}
  - name: floor at the primary
    strategy: {kind: async-primary}
    expect: {stock: holds, counter: holds, converged: holds}
