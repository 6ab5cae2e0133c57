name: bank
about: >-
  Bank transfers keep the total balance correct only when they run as transactions. Regions are
  isolated and crash during the run. Transactions at one primary preserve the total. When two
  counters or two registers are updated one after the other, readers see an incorrect total.
seed: 9
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: bank, accounts: 6, balance: 50, clients-per-region: 4, think: 50ms}
duration: 20s
faults:
  - {at: 4s, for: 4s, isolate: eu-west-1}
  - {every: 6s, for: 1s, crash: any}
strategy: {kind: async-primary}
variants:
  - name: transactions at the primary
    expect: {bank: holds}
  - name: two increments
    strategy: {kind: crdt}
    expect: {bank: violated}
  - name: two reads and two writes
    strategy: {kind: quorum, linearizable: true}
    expect: {bank: violated}
invariants:
  - {name: six accounts in every region, sql: "SELECT count(*) FROM items HAVING count(*) <> 6", expect: none}
