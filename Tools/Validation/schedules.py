"""Draws transactions that meet on a few rows, and interleaves them on a real server."""

import random
import re
import time
from dataclasses import dataclass, field
from typing import Any

from server import Connection

LEVELS = ["read-committed", "repeatable-read", "serializable"]
COLUMNS = {
    "accounts": "id, code, balance, state",
    "items": "id, account",
    "observed": "client, step, value",
}
DATA = """
INSERT INTO accounts VALUES (1, 1, 100, 0), (2, 2, 100, 0), (3, 3, 100, 1);
INSERT INTO items VALUES (1, 1), (2, 3);
"""
# It is shorter than the time between two steps, so the wait that closes a cycle finds it.
DEADLOCK_MILLISECONDS = 20
ROW_LOCKS = ["FOR UPDATE", "FOR UPDATE", "FOR NO KEY UPDATE", "FOR SHARE", "FOR KEY SHARE"]


def draw_schema(rng: random.Random) -> str:
    action = rng.choice(
        ["CASCADE", "NO ACTION", "SET NULL", "NO ACTION DEFERRABLE INITIALLY DEFERRED"]
    )
    return f"""
CREATE TABLE accounts (id integer PRIMARY KEY, code integer UNIQUE,
  balance integer NOT NULL CHECK (balance >= 0), state integer NOT NULL);
CREATE TABLE items (id integer PRIMARY KEY, account integer REFERENCES accounts ON DELETE {action});
CREATE TABLE observed (client integer, step integer, value bigint);
"""


def draw_statement(rng: random.Random, name: str, results: list[str], unused: int) -> str:
    """`name` is that of the statement's result, and `unused` is a key that no other one has."""
    key, amount = rng.choice([1, 1, 1, 2, 2, 3, 4]), rng.choice([10, 60])
    lock = f"{rng.choice(ROW_LOCKS)} {rng.choice(['', '', '', 'NOWAIT', 'SKIP LOCKED'])}".strip()
    read = f"coalesce(:{rng.choice(results)}, 0)" if results else "50"
    new_key, code = rng.choice([key, 4, 5]), rng.choice([1, 7, unused])
    new = f"INSERT INTO accounts VALUES ({new_key}, {code}, 5, 0)"
    advisory = f"advisory_xact_lock{rng.choice(['', '', '_shared'])}({key})"
    table_lock = rng.choice(["SHARE", "SHARE ROW EXCLUSIVE", "EXCLUSIVE", "ACCESS EXCLUSIVE"])
    choices = {
        f"SELECT balance AS {name} FROM accounts WHERE id = {key}": 6,
        f"SELECT balance AS {name} FROM accounts WHERE id = {key} {lock}": 4,
        f"SELECT id AS {name} FROM accounts WHERE state = 0 ORDER BY id LIMIT 1 {lock}": 2,
        f"SELECT sum(balance) AS {name} FROM accounts WHERE state = 0": 2,
        f"SELECT count(*) AS {name} FROM items WHERE account = {key}": 1,
        f"UPDATE accounts SET balance = {read} + {amount} WHERE id = {key}": 4,
        f"UPDATE accounts SET balance = balance - {amount} WHERE id = {key}": 3,
        f"UPDATE accounts SET balance = balance - 60 WHERE id = {key} AND balance >= 60": 2,
        f"UPDATE accounts SET state = 1 - state WHERE id = {key} RETURNING balance AS {name}": 2,
        "UPDATE accounts SET balance = balance + 1 WHERE state = 1": 1,
        f"UPDATE accounts SET code = {rng.choice([2, 7])} WHERE id = {key}": 1,
        f"UPDATE accounts SET id = {rng.choice([4, 5])} WHERE code = 2": 1,
        f"DELETE FROM accounts WHERE id = {key}": 2,
        new: 2,
        f"{new} ON CONFLICT DO NOTHING": 1,
        f"{new} ON CONFLICT (id) DO UPDATE SET balance = accounts.balance + 1": 2,
        f"INSERT INTO items VALUES ({unused}, {key})": 3,
        f"DELETE FROM items WHERE id = {rng.choice([1, 2])}": 1,
        f"SELECT pg_{advisory}": 1,
        f"SELECT pg_try_{advisory}::integer AS {name}": 1,
        f"LOCK TABLE accounts IN {table_lock} MODE": 0.5,
    }
    return rng.choices(list(choices), list(choices.values()))[0]


def draw_transaction(rng: random.Random, client: int, level: str) -> list[str]:
    """The transaction stores what it has read, so the final rows show that too."""
    statements = [f"BEGIN ISOLATION LEVEL {level.replace('-', ' ').upper()}"]
    results: list[str] = []
    for step in range(rng.randint(2, 4)):
        sql = draw_statement(rng, f"v{step}", results, 100 + 10 * client + step)
        if rng.random() < 0.07:
            statements += ["SAVEPOINT s", sql, "ROLLBACK TO s"]
            continue
        statements.append(sql)
        results += re.findall(r"AS (v\d)", sql)
    values = [f"({client}, {name[1:]}, :{name})" for name in results] + [f"({client}, -1, 1)"]
    statements.append(f"INSERT INTO observed VALUES {', '.join(values)}")
    return [*statements, "ROLLBACK" if rng.random() < 0.1 else "COMMIT"]


@dataclass
class Client:
    connection: Connection
    left: list[str]
    running: str | None = None
    has_failed: bool = False
    results: dict[str, str] = field(default_factory=dict)

    def start_next(self) -> str:
        sql = self.left.pop(0)
        if not self.has_failed:
            self.running = sql
            self.connection.send(re.sub(r":(v\d)", lambda use: self.results[use[1]], sql))
        return sql

    def finish(self) -> str | None:
        """Returns the statement's error."""
        result = self.connection.receive()
        for name in re.findall(r"AS (v\d)", self.running or ""):
            self.results[name] = (result.rows[0][0] if result.rows else None) or "NULL::integer"
        self.running = None
        if result.error and self.left[:1] != ["ROLLBACK TO s"]:
            self.has_failed = True
            self.connection.run("ROLLBACK")
        return result.error


def settle(clients: list[Client], monitor: Connection) -> set[str]:
    """Waits until every statement has ended or waits for a lock. Returns what has happened."""
    events: set[str] = set()
    blocked_since = time.monotonic()
    while busy := [client for client in clients if client.running]:
        for client in busy:
            if not client.connection.is_busy():
                events.add(client.finish() or "")
                blocked_since = time.monotonic()
            elif monitor.run(f"SELECT pg_blocking_pids({client.connection.pid})") == [["{}"]]:
                blocked_since = time.monotonic()
        if time.monotonic() - blocked_since > 4 * DEADLOCK_MILLISECONDS / 1000:
            return events - {""} | {"wait"}
        time.sleep(0.001)
    return events - {""}


def record(seed: int, connections: list[Connection], monitor: Connection) -> dict[str, Any]:
    """Returns a schedule with its final rows. Only a client that does not wait gets a step."""
    rng = random.Random(seed)
    schema, level = draw_schema(rng), [*LEVELS, "mixed"][seed % 4]
    monitor.run(f"DROP SCHEMA public CASCADE; CREATE SCHEMA public; {schema} {DATA}")
    clients = []
    for number, connection in enumerate(connections[: rng.choice([2, 2, 3])]):
        connection.run(f"SET deadlock_timeout = {DEADLOCK_MILLISECONDS}")
        own = level if level in LEVELS else rng.choice(LEVELS)
        clients.append(Client(connection, draw_transaction(rng, number, own)))
    steps: list[tuple[int, str]] = []
    events: set[str] = set()
    while any(client.left or client.running for client in clients):
        if ready := [n for n, client in enumerate(clients) if client.left and not client.running]:
            number = rng.choice(ready)
            steps.append((number, clients[number].start_next()))
        events |= settle(clients, monitor)
    rows = {
        table: sorted(
            "|".join(value or "NULL" for value in row)
            for row in monitor.run(f"SELECT {columns} FROM {table}")
        )
        for table, columns in COLUMNS.items()
    }
    return {
        "seed": seed,
        "level": level,
        "schema": schema,
        "data": DATA,
        "steps": [{"client": client, "sql": sql} for client, sql in steps],
        "events": sorted(events),
        "rows": rows,
    }
