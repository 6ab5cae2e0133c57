"""Draws the parts of a SQLite database that its dumps and files store in special ways."""

import contextlib
import math
import random
import sqlite3
import struct
from pathlib import Path

from random_tables import PIECES, Rows, Value

SCHEMA = """
CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT, v, kind AS (typeof(v)));
CREATE TABLE "key ed" (k TEXT PRIMARY KEY, v ANY) WITHOUT ROWID, STRICT;
CREATE TABLE keyless (v serial);
CREATE INDEX values_in_order ON keyless (v DESC);
"""
# The workload's one statement, which takes the next key.
INSERT = "INSERT INTO counted (v) VALUES ('new')"
QUERIES = ["SELECT * FROM counted", 'SELECT * FROM "key ed"', "SELECT v FROM keyless NOT INDEXED"]
ROWIDS = "SELECT rowid FROM keyless ORDER BY 1"


def odd_value(draw: random.Random, has_nul: bool) -> Value:
    real: float = struct.unpack("d", draw.randbytes(8))[0]
    pieces = [*PIECES, "\x01", "\x7f", "\\u0041", "Inf", *["\0"] * 9 * has_nul]
    values: list[Value] = [
        1.0 if math.isnan(real) else real,
        round(draw.random() * 1000, 6),
        draw.choice([math.inf, -math.inf, 5e-324, 1e22, 3.0, -(2**63)]),
        draw.randbytes(draw.randint(0, 4)),
        "".join(draw.choices(pieces, k=4)),
    ]
    return draw.choice(values)


def create(path: Path, script: str, draw: random.Random, has_nul: bool) -> None:
    """Writes a database with the tables of `script`, and those of SCHEMA."""
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as database:
        database.executescript(f"PRAGMA synchronous = OFF; {script} {SCHEMA}")
        for number in range(30):
            row = [odd_value(draw, has_nul)]
            database.execute("INSERT INTO counted (v) VALUES (?)", row)
            database.execute(f'INSERT INTO "key ed" VALUES ({number}, ?)', row)
            database.execute("INSERT INTO keyless VALUES (?)", row)
        database.execute("DELETE FROM counted WHERE id > ?", [draw.choice([0, 20, 29])])
        database.execute("DELETE FROM keyless WHERE rowid % 4 = 1")
        if draw.random() < 0.5:
            database.execute("ANALYZE")


def results(path: Path) -> dict[str, Rows]:
    """Returns what SQLite itself has after INSERT."""
    with contextlib.closing(sqlite3.connect(path)) as database:
        database.execute(INSERT)
        return {sql: [list(row) for row in database.execute(sql)] for sql in [*QUERIES, ROWIDS]}


def in_transaction(path: Path, mode: str) -> dict[str, bytes]:
    """Returns the files that a crash leaves in the middle of a transaction, by their suffixes."""
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as database:
        # The small cache makes SQLite write uncommitted pages.
        database.executescript(f"""
            PRAGMA journal_mode = {mode}; PRAGMA cache_size = 1;
            UPDATE totals SET n = -n; PRAGMA wal_checkpoint; UPDATE totals SET n = -n;
            BEGIN; DELETE FROM t; UPDATE keyless SET v = zeroblob(9000);""")
        files = {suffix: Path(f"{path}{suffix}") for suffix in ("", "-journal", "-wal")}
        return {suffix: file.read_bytes() for suffix, file in files.items() if file.exists()}
