# TATP on three continents, while one region is cut off.
# The scripts also run under pgbench.
name: tatp
about: >-
  TATP is a mobile carrier's register of subscribers, with 80 % reads. Its writes replace values and
  never delete a row that another refers to, so no transaction needs coordination.
seed: 1
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws, ordered: true}

workload:
  kind: sql
  # Each transaction takes one round trip, as a stored procedure does.
  runs: beside-data
  dialect: postgresql
  # `scale` is the number of subscribers. The specification starts at 100000.
  variables: {scale: 2000}
  schema: tatp/schema.sql
  data: tatp/data.sql
  clients-per-region: 4
  think: 200ms
  transactions:
    - {name: get_subscriber_data, pgbench: tatp/get_subscriber_data.sql, weight: 35}
    - {name: get_new_destination, pgbench: tatp/get_new_destination.sql, weight: 10}
    - {name: get_access_data, pgbench: tatp/get_access_data.sql, weight: 35}
    - {name: update_subscriber_data, pgbench: tatp/update_subscriber_data.sql, weight: 2}
    - {name: update_location, pgbench: tatp/update_location.sql, weight: 14}
    - {name: insert_call_forwarding, pgbench: tatp/insert_call_forwarding.sql, weight: 2}
    - {name: delete_call_forwarding, pgbench: tatp/delete_call_forwarding.sql, weight: 2}

duration: 10s
faults:
  - {at: 3s, for: 4s, isolate: ap-southeast-1}

# TATP demands its keys and references. A day has three periods.
invariants:
  - name: forwardings have a facility
    sql: |
      SELECT s_id, sf_type FROM call_forwarding c
      WHERE NOT EXISTS (SELECT FROM special_facility f WHERE f.s_id = c.s_id AND f.sf_type = c.sf_type)
  - name: three forwardings at most
    sql: SELECT s_id, sf_type FROM call_forwarding GROUP BY s_id, sf_type HAVING count(*) > 3

variants:
  - {name: async primary, strategy: {kind: async-primary}}
  # The cheapest safe design.
  - {name: crdt, strategy: {kind: crdt}}
  - {name: quorum, strategy: {kind: quorum}}
  - {name: raft, strategy: {kind: raft, preferred: us-east-1}}
  - {name: commit-wait, strategy: {kind: commit-wait, leaders: us-east-1}}
