"""Runs drawn transactions under drawn faults, and prints its own record of what was lost.

usage: drawn.py PRESET SEED

The tables are in drawn.sql. The regions include us and eu-west-1.
"""

import contextlib
import json
import os
import random
import subprocess
import sys
from collections.abc import Iterator

import psycopg

INSERT = "INSERT INTO entries VALUES ('NAME')"
# The requests of transactions that enter NAME.
WRITES = [
    [INSERT],
    ["BEGIN", INSERT, "COMMIT"],
    [f"BEGIN; SAVEPOINT s; {INSERT}; COMMIT; SELECT 1"],
    ["BEGIN", INSERT, "SAVEPOINT s", "SELECT 1 / 0", "ROLLBACK TO s", "END"],
    ["BEGIN", INSERT, "PREPARE TRANSACTION 'p'", "COMMIT PREPARED 'p'"],
    ["""DECLARE "NAME" CURSOR WITH HOLD FOR SELECT enter('NAME')"""],
    ["SELECT enter('NAME') FROM entries WHERE name = 'first' FOR UPDATE"],
    ["BEGIN", "CREATE TEMP TABLE t ON COMMIT DROP AS SELECT enter('NAME')", "COMMIT"],
    [f"DO $$ BEGIN {INSERT}; COMMIT; END $$"],
    ["COPY entries /* NAME */ FROM STDIN"],
]
# The requests of transactions that leave nothing.
OTHERS = [
    ["SELECT FROM entries FOR SHARE"],
    ['CREATE TEMP TABLE "NAME" (n int)', 'INSERT INTO "NAME" VALUES (1)'],
    ["BEGIN", INSERT, "ROLLBACK"],
    ["BEGIN", "SAVEPOINT s", INSERT, "ROLLBACK TO s", "COMMIT"],
    ["BEGIN", INSERT, "PREPARE TRANSACTION 'p'", "ROLLBACK PREPARED 'p'"],
    ["BEGIN", INSERT, "SELECT 1 / 0", "COMMIT"],
    ['DECLARE "NAME" CURSOR WITH HOLD FOR TABLE entries'],
    ["SELEC", ""],
]


def live(*arguments: str) -> None:
    print(*arguments, file=sys.stderr)
    subprocess.run(["splitbrain-live", *arguments], check=True)


class Program:
    def __init__(self, preset: str, seed: str) -> None:
        self.preset = preset
        self.random = random.Random(preset + seed)
        self.url = os.environ["DATABASE_URL"]
        self.names = (f"entry-{number:04}" for number in range(10_000))
        self.entries: list[str] = []

    @contextlib.contextmanager
    def session(self) -> Iterator[psycopg.Connection]:
        connection = psycopg.connect(self.url, autocommit=True, prepare_threshold=None)
        with contextlib.closing(connection):
            yield connection

    def send(self, connection: psycopg.Connection, requests: list[str], name: str) -> None:
        """Sends each request in a drawn protocol."""
        for request in requests:
            sql = request.replace("NAME", name)
            with contextlib.suppress(psycopg.errors.DivisionByZero, psycopg.errors.SyntaxError):
                if sql.startswith("COPY"):
                    with connection.cursor().copy(sql) as copy:
                        copy.write_row([name])
                elif ";" in sql or self.random.random() < 0.5:
                    connection.execute(sql)
                else:
                    with connection.pipeline():
                        connection.execute(sql)

    def work(self, *further: str) -> None:
        with self.session() as connection:
            for requests in self.random.sample(WRITES + OTHERS, 12):
                name = next(self.names)
                self.send(connection, requests, name)
                self.entries += [name] if requests in WRITES else []
            for statement in further:
                self.entries.append(next(self.names))
                self.send(connection, ["BEGIN", INSERT, statement, "COMMIT"], self.entries[-1])

    def aim(self, fault: str) -> str:
        """Begins a fault at a commit, after a rollback with the same text. Returns the entry."""
        name = next(self.names)
        live("fault", fault, "--at-commit", name)
        with self.session() as connection:
            self.send(connection, ["BEGIN", INSERT, "ROLLBACK"], name)
            with contextlib.suppress(psycopg.OperationalError):
                self.send(connection, self.random.choice(WRITES), name)
                sys.exit(f"the commit of {name} was answered")
        return name

    def read(self, query: str) -> list[object]:
        with self.session() as connection:
            return [row[0] for row in connection.execute(query)]

    def run(self) -> dict[str, object]:
        jobs = self.random.randrange(2)
        sold = self.random.randrange(2)
        inserts = ["INSERT INTO jobs VALUES ('x')"] * jobs
        self.work(*inserts, *["UPDATE stock SET sold = 1"] * sold)
        faults = ["crash: us", "pause: us", "isolate: us", "crash: eu-west-1"]
        unanswered = self.aim(self.random.choice(faults))
        live("fault", "heal")
        self.work()
        live("wait")
        replicated = {unanswered, *self.entries}

        if not self.preset.endswith("sync") and self.random.random() < 0.7:
            live("fault", "isolate: us")
        self.work()
        if self.random.random() < 0.5:
            self.aim("outage: us")
        else:
            live("fault", "outage: us")
        if "streaming" in self.preset:
            live("fault", "promote: eu-west-1")
        self.url = os.environ["DATABASE_URL_EU_WEST_1"]
        with self.session() as connection:
            # The standby may have received a first phase without its end.
            if self.read("SELECT gid FROM pg_prepared_xacts"):
                connection.execute("ROLLBACK PREPARED 'p'")
        self.work()
        live("wait")

        present = set(self.read("TABLE entries"))
        assert replicated <= present, "wait returned early"
        changed = {
            "public.jobs": len(self.read("TABLE jobs")) != jobs,
            "public.stock": self.read("TABLE stock") != [sold],
        }
        return {
            "acknowledged": len(self.entries),
            "lost": sorted(set(self.entries) - present),
            "tables": [table for table, is_changed in changed.items() if is_changed],
        }


if __name__ == "__main__":
    print(json.dumps(Program(*sys.argv[1:]).run()))
