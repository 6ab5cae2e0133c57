"""Runs two transactions of one statement at once, on real PostgreSQL and in the simulator.

usage: PYTHONPATH=Tools/Validation statements.py TOOL BIN_DIR

On the server, a deferred trigger holds the first statement between its end and its commit, while
the second one starts. In the simulator, both start at the same time. The final rows must be equal.
"""

import contextlib
import itertools
import json
import sqlite3
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from server import Connection, server

SCHEMA = """
CREATE TABLE t (id integer PRIMARY KEY, x integer);
CREATE FUNCTION unlocked() RETURNS void LANGUAGE plpgsql AS $$ DECLARE old integer; BEGIN
  SELECT x INTO old FROM t WHERE id = 1; UPDATE t SET x = old + 1 WHERE id = 1; END $$;
CREATE FUNCTION locked() RETURNS void LANGUAGE plpgsql AS $$ DECLARE old integer; BEGIN
  SELECT x INTO old FROM t WHERE id = 1 FOR UPDATE; UPDATE t SET x = old + 1 WHERE id = 1; END $$;
CREATE FUNCTION later_snapshot() RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  UPDATE t SET x = x + 1 WHERE id = 1; INSERT INTO t SELECT max(id) + 1, 0 FROM t; END $$;
CREATE FUNCTION total() RETURNS bigint LANGUAGE sql STABLE AS $$ SELECT sum(x) FROM t $$;
"""
DATA = "INSERT INTO t VALUES (1, 0), (2, 0);"
HOLD = """
CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  PERFORM pg_advisory_xact_lock_shared(1); RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER hold AFTER INSERT OR UPDATE OR DELETE ON t INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION hold();
"""
# `{n}` is 1 for the first client, and 2 for the second.
STATEMENTS = [
    "SELECT unlocked()",
    "SELECT locked()",
    "SELECT later_snapshot()",
    "UPDATE t SET x = x + 1 WHERE id = 1",
    "UPDATE t SET x = x + {n} WHERE id = 1 AND x = 0",
    "UPDATE t SET x = (SELECT max(x) + 1 FROM t) WHERE id = 1",
    "UPDATE t SET x = total() + 1 WHERE id = 1",
    "UPDATE t SET x = 1 WHERE id = {n} AND (SELECT sum(x) FROM t) = 0",
    "INSERT INTO t SELECT 10 + {n}, 0 WHERE (SELECT count(*) FROM t) < 3",
    "INSERT INTO t VALUES (3, {n}) ON CONFLICT (id) DO UPDATE SET x = t.x + 10",
    "DELETE FROM t WHERE id = {n} AND (SELECT count(*) FROM t) > 1",
]
LEVELS = ["read committed", "repeatable read", "serializable"]
# PostgreSQL may choose either of two equal victims, so the rows are compared without keys.
QUERY = "SELECT x FROM t ORDER BY x"


def on_server(programs: Path, socket: Path, level: str, statement: str) -> list[int]:
    with contextlib.ExitStack() as stack:
        admin, *clients = [
            stack.enter_context(contextlib.closing(Connection(programs, socket))) for _ in range(3)
        ]
        admin.run(f"DROP SCHEMA public CASCADE; CREATE SCHEMA public; {SCHEMA} {DATA} {HOLD}")
        admin.run("SELECT pg_advisory_lock(1)")
        for number, client in enumerate(clients, 1):
            client.run(f"SET default_transaction_isolation = '{level}'")
            client.send(statement.format(n=number))
            blockers = f"SELECT pg_blocking_pids({client.pid})"
            while client.is_busy() and admin.run(blockers) == [["{}"]]:
                time.sleep(0.002)
        admin.run("SELECT pg_advisory_unlock(1)")
        for client in clients:
            client.receive()
        return [int(row[0] or 0) for row in admin.run(QUERY)]


def simulated(tool: str, level: str, statement: str) -> list[int]:
    workload = {"kind": "sql", "dialect": "postgresql", "schema": SCHEMA, "data": DATA}
    scenario = {
        "regions": ["a"],
        "strategy": {"preset": "postgres-streaming"},
        "duration": "3s",
        "workload": workload | {"isolation": level.replace(" ", "-")},
        "script": [
            {"at": "1s", "client": f"a/{n - 1}", "sql": statement.format(n=n)} for n in (1, 2)
        ],
    }
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "s.yaml").write_text(json.dumps(scenario))
        command = [tool, "run", "s.yaml", "--checks-only", "--keep-databases", "db"]
        result = subprocess.run(command, cwd=folder, text=True, capture_output=True)
        assert result.returncode == 0, result.stdout + result.stderr
        with contextlib.closing(sqlite3.connect(Path(folder, "db", "a.sqlite"))) as database:
            return [row[0] for row in database.execute(QUERY)]


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    tool, programs = str(Path(sys.argv[1]).resolve()), Path(sys.argv[2]).resolve()
    cases = list(itertools.product(LEVELS, STATEMENTS))
    differences = 0
    with server(programs) as socket:
        for level, statement in cases:
            real = on_server(programs, socket, level, statement)
            ours = simulated(tool, level, statement)
            if real != ours:
                differences += 1
                print(f"{level}: {statement}: PostgreSQL leaves {real}, and the simulator {ours}")
    print(f"{len(cases) - differences} of {len(cases)} pairs of statements leave the same rows")
    sys.exit(1 if differences else 0)


if __name__ == "__main__":
    main()
