name: orders
about: >-
  Readers see dangling foreign keys when an order is inserted before its items. Each order refers to
  items in another set. With separate quorum inserts, readers see orders whose items do not exist
  yet. Inserting the items first, or using one transaction, preserves referential integrity.
seed: 34
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: orders, keys: 3, clients-per-region: 3, think: 100ms}
duration: 10s
strategy: {kind: quorum, linearizable: true}
variants:
  - name: the order first
    expect: {referential-integrity: violated, converged: holds}
  - name: the items first
    workload: {kind: orders, keys: 3, clients-per-region: 3, think: 100ms, first: items}
    expect: {referential-integrity: holds, converged: holds}
  - name: transactions at one primary
    strategy: {kind: async-primary}
    expect: {referential-integrity: holds, converged: holds}
