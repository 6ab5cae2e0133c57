# A game's server, written by hand in SQLite's dialect: natural keys, upserts and a trigger.
name: league
regions: [us-east-1, eu-west-1, ap-southeast-1]
network: {preset: aws}
duration: 20s
faults: [{at: 5s, for: 8s, isolate: eu-west-1}]
workload:
  kind: sql
  variables: {scale: 500}
  schema: league/schema.sql
  data: league/data.sql
  rate: 50/s
  clients-per-region: 20
  transactions:
    - name: profile
      weight: 45
      params: {player: {from: player.name}}
      sql: |
        SELECT i.item, i.amount * price AS worth FROM inventory i JOIN item ON code = i.item WHERE i.player = :player;
        SELECT score FROM game WHERE winner = :player ORDER BY score DESC LIMIT 3;
    - name: win
      weight: 25
      params: {id: uuid, player: {from: player.name, distribution: zipf}, points: {range: [1, 1000]}}
      sql: |
        INSERT INTO game VALUES (:id, :player, :points);
        UPDATE player SET gold = gold + 20 WHERE name = :player;
    - name: buy
      weight: 20
      params: {player: {from: player.name, distribution: zipf}, item: {from: item.code}}
      sql: |
        SELECT price, gold FROM item, player WHERE code = :item AND name = :player;
        ABORT IF :gold < :price;
        UPDATE player SET gold = gold - :price WHERE name = :player;
        INSERT INTO inventory VALUES (:player, :item, 1) ON CONFLICT DO UPDATE SET amount = amount + 1;
    - name: join_guild
      weight: 10
      params: {player: {from: player.name}, guild: {from: guild.number, distribution: zipf}}
      sql: |
        SELECT places - (SELECT count(*) FROM member WHERE guild = :guild) AS free FROM guild WHERE number = :guild;
        ABORT IF :free < 1;
        INSERT INTO member VALUES (:player, :guild) ON CONFLICT DO UPDATE SET guild = excluded.guild;
invariants:
  - name: wins counted
    sql: SELECT name FROM player p WHERE wins <> (SELECT count(*) FROM game WHERE winner = p.name)
  - name: guilds fit
    sql: SELECT number FROM guild g WHERE places < (SELECT count(*) FROM member WHERE guild = g.number)
requirements: {rto: 5m, rpo: 5s, steady-write-p99: 5s, survive: region}
failures: [region]
operator: {takes: 1m}
variants:
  - {name: primary, strategy: {kind: async-primary}}
  - {name: crdt, strategy: {kind: crdt}}
  - {name: raft, strategy: {kind: raft, preferred: us-east-1}}
