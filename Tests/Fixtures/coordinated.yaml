# Each invariant is one promise of the option `coordinated`. CoordinationTests runs it in a swarm.
regions: [a, b, c]
network: {latency: 40ms}
strategy: {kind: crdt, delta-columns: [accounts.balance], coordinated: [withdraw, peek]}
workload:
  kind: sql
  dialect: postgresql
  clients-per-region: 2
  think: 300ms
  schema: |
    CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL, turn integer NOT NULL);
    CREATE TABLE events (id integer PRIMARY KEY, previous integer REFERENCES events);
  data: INSERT INTO accounts VALUES (1, 20, 0)
  transactions:
    - name: deposit
      params: {id: serial}
      sql: |
        UPDATE accounts SET balance = balance + 5 WHERE id = 1;
        INSERT INTO events SELECT :id, max(id) FROM events;
    - name: withdraw
      params: {id: serial}
      sql: |
        UPDATE accounts SET balance = balance - 7, turn = turn + 1 WHERE id = 1 RETURNING balance, turn;
        ABORT IF :balance < 0;
        INSERT INTO events SELECT :id, max(id) FROM events;
    - {name: peek, weight: 0.3, sql: SELECT turn FROM accounts}
duration: 12s
# The foreign key holds in every state only if each region sees a transaction after all that it saw.
invariants:
  - {name: no overdraft, sql: SELECT min(balance) FROM accounts, expect: ">= 0", when: always}
  - {name: one order, over: responses, sql: SELECT turn FROM withdraw GROUP BY turn HAVING count(*) > 1}
  - {name: durable, over: responses, sql: SELECT id FROM withdraw EXCEPT SELECT id FROM events}
