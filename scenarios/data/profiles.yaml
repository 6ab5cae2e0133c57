name: profiles
about: >-
  Per-cell timestamps can merge two concurrent updates into a row that no client wrote. Clients in
  three regions update whole rows, each with a name and a balance. The merged row has the name from
  one update and the balance from the other (Kingsbury, "Single-partition updates aren't isolated",
  scylladb/scylladb issue 7170, 2020). A strategy with transactions updates each row atomically.
seed: 7
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
workload: {kind: profiles, rows: 5, clients-per-region: 3, think: 50ms}
duration: 12s
strategy: {kind: raft}
invariants:
  - name: balances are numbers with a fraction
    sql: SELECT key FROM items WHERE key LIKE '%.balance' AND typeof(value) <> 'real'
    expect: none
variants:
  - name: a log of transactions
    expect: {read-atomic: holds, converged: holds}
  - name: a timestamp for each cell
    strategy: {kind: quorum}
    expect: {read-atomic: violated, converged: holds}
