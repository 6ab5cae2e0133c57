"""Exports drawn tables with real clients, loads the files, and compares every value.

usage: PYTHONPATH=Tools/Validation loading.py TOOL POSTGRESQL_BIN_DIR [COUNT [FIRST_SEED]]

Only two inputs may be refused, each at its cell: a dump with bytes that are not UTF-8, and `\\N`
in a tab-separated file. The servers listen only on sockets in temporary folders.
"""

import collections
import contextlib
import csv
import getpass
import io
import json
import random
import re
import sqlite3
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from decimal import Decimal
from pathlib import Path

import sqlite_databases
from random_tables import NO_INSERTS, Rows, Table, Value
from server import server

ROOT = Path(__file__).resolve().parents[2]
REFUSALS = re.compile(r"\.sql:\d+:\d+: .*--hex-blob|\.[ct]sv:\d+:\d+: \\N can be")


@dataclass
class Export:
    name: str
    rows: Rows
    schema: bytes
    dialect: str = "sqlite"
    # The files of `data` in their order, and files that those name.
    data: dict[str, bytes] = field(default_factory=dict)
    others: dict[str, bytes] = field(default_factory=dict)
    # The rows of queries on the tables of sqlite_databases.py, after its INSERT.
    results: dict[str, Rows] = field(default_factory=dict)


def output(*command: str, stdin: str = "") -> bytes:
    result = subprocess.run(command, input=stdin.encode(), capture_output=True, check=False)
    assert result.returncode == 0, f"{command}: {result.stderr.decode()}"
    return result.stdout


def table_file(name: str, table: Table, text: bytes, source: str, dialect: str) -> Export:
    """A CSV or TSV file, which fires the trigger of the schema."""
    data = {"totals.sql": NO_INSERTS.encode(), "t.tsv" if "tsv" in name else "t.csv": text}
    return Export(f"{name} in {dialect}", table.rows, table.schema(source).encode(), dialect, data)


def of_postgresql(draw: random.Random, programs: Path, socket: Path) -> Iterator[Export]:
    table = Table.drawn(draw)
    access = ["-h", str(socket), "-U", "test", "-d", "postgres"]

    def psql(script: str) -> bytes:
        return output(str(programs / "psql"), *access, "-qX", "-v", "ON_ERROR_STOP=1", stdin=script)

    def dump(*options: str) -> bytes:
        return output(str(programs / "pg_dump"), *access, *options)

    psql("DROP TABLE IF EXISTS t, totals; DROP FUNCTION IF EXISTS f;" + table.script("postgresql"))
    for options in ([], ["--inserts"], ["--column-inserts", "--rows-per-insert=3"]):
        name = " ".join(["pg_dump", *options])
        yield Export(name, table.rows, dump(*options), "postgresql")
        data = {"rows.sql": dump("--data-only", *options)}
        yield Export(f"{name} --data-only", table.rows, dump("-s"), "postgresql", data)
    for name, option in (("psql csv", ""), ("psql tsv", "DELIMITER E'\\t'")):
        text = psql(f"\\copy (SELECT * FROM t) TO stdout CSV HEADER {option}")
        for dialect in ("postgresql", "sqlite"):
            yield table_file(name, table, text, "postgresql", dialect)
    for option in ("", "CSV"):
        script = f"{NO_INSERTS}\\copy t FROM 'rows' {option}\n".encode()
        others = {"rows": psql(f"\\copy t TO stdout {option}")}
        schema = table.schema("postgresql").encode()
        name = f"psql \\copy {option}"
        yield Export(name, table.rows, schema, "postgresql", {"load.sql": script}, others)


@contextlib.contextmanager
def mariadb() -> Iterator[list[str]]:
    """Starts a server, and yields the options with which a client reaches it."""
    with tempfile.TemporaryDirectory() as folder:
        own = ["--no-defaults", f"--datadir={folder}/data", f"--user={getpass.getuser()}"]
        Path(folder, "data").mkdir()
        socket = Path(folder, "socket")
        options = [f"--socket={socket}", "--skip-networking", "--innodb-log-file-size=4M"]
        output("mariadb-install-db", *own, "--auth-root-authentication-method=normal")
        command = ["/usr/sbin/mariadbd", *own, *options]
        with subprocess.Popen(command, stderr=subprocess.DEVNULL) as process:
            try:
                deadline = time.monotonic() + 120
                while not socket.exists():
                    assert process.poll() is None, "MariaDB has stopped"
                    assert time.monotonic() < deadline, "MariaDB does not start"
                    time.sleep(0.1)
                yield ["--no-defaults", f"--socket={socket}", "--user=root"]
            finally:
                process.kill()


def of_mariadb(draw: random.Random, access: list[str]) -> Iterator[Export]:
    table = Table.drawn(draw, has_nul=True)
    start = "DROP DATABASE IF EXISTS d; CREATE DATABASE d CHARACTER SET utf8mb4; USE d;"
    output("mariadb", *access, stdin=start + table.script("mariadb"))

    def dump(*options: str) -> bytes:
        return output("mariadb-dump", *access, "--default-character-set=utf8mb4", *options, "d")

    yield Export("mariadb-dump", table.rows, dump())
    for option in ("--opt", "--complete-insert", "--skip-extended-insert", "--databases"):
        yield Export(f"mariadb-dump --hex-blob {option}", table.rows, dump("--hex-blob", option))
    for option in ("--no-create-info", "--compact"):
        data = {"rows.sql": dump("--hex-blob", option)}
        yield Export(f"mariadb-dump {option} as data", table.rows, dump("--no-data"), data=data)


def sqlite_shells() -> list[str]:
    """The system's shell, and the current one that install.sh provides."""
    current = ROOT / ".build/sqlite/bin/sqlite3"
    if current.exists():
        return ["sqlite3", str(current)]
    skip = [ROOT / ".ci/skip", "the dumps of a current SQLite", "install micromamba"]
    subprocess.run(skip, check=True)
    return ["sqlite3"]


def of_sqlite_file(draw: random.Random, folder: str) -> Iterator[Export]:
    table, path = Table.drawn(draw), Path(folder, "file.db")
    sqlite_databases.create(path, table.script("sqlite"), draw, has_nul=True)
    results, schema = sqlite_databases.results(path), output("sqlite3", str(path), ".schema")
    data = {"d.db": path.read_bytes()}
    yield Export("sqlite3 file", table.rows, data["d.db"], results=results)
    yield Export("sqlite3 file as data", table.rows, schema, data=data, results=results)
    for mode in ("DELETE", "WAL"):
        files = sqlite_databases.in_transaction(path, mode)
        others = {f"schema.sql{suffix}": content for suffix, content in files.items() if suffix}
        yield Export(f"crash in {mode} mode", table.rows, files[""], others=others, results=results)


def of_sqlite_dump(draw: random.Random, folder: str, shells: list[str]) -> Iterator[Export]:
    # `.dump` itself cuts a text at a NUL.
    table, path = Table.drawn(draw), Path(folder, "dumped.db")
    sqlite_databases.create(path, table.script("sqlite"), draw, has_nul=False)
    with_rowids = sqlite_databases.results(path)
    results = {sql: with_rowids[sql] for sql in sqlite_databases.QUERIES}
    for shell in shells:
        words = [".schema", ".dump", ".dump --data-only", ".dump --newlines --preserve-rowids"]
        schema, dump, rows, exact = (output(shell, str(path), word) for word in words)
        yield Export(f"{shell} .dump", table.rows, dump, results=results)
        yield Export(f"{shell} {words[3]}", table.rows, exact, results=with_rowids)
        for name, text in ((".dump as data", dump), (words[2], rows)):
            data = {"d.sql": text}
            yield Export(f"{shell} {name}", table.rows, schema, data=data, results=results)


def of_sqlite(draw: random.Random, shells: list[str]) -> Iterator[Export]:
    with tempfile.TemporaryDirectory() as folder:
        yield from of_sqlite_file(draw, folder)
        yield from of_sqlite_dump(draw, folder, shells)
    table = Table.drawn(draw, has_bytes=False)
    text = output("sqlite3", "-csv", "-header", stdin=table.script("sqlite") + "SELECT * FROM t;")
    yield table_file("sqlite3 -csv", table, text, "sqlite", "sqlite")


def of_python(draw: random.Random) -> Iterator[Export]:
    table = Table.drawn(draw, has_bytes=False)
    kinds = ["integer", "integer", *table.kinds]
    for name, delimiter in (("csv", ","), ("csv with ;", ";"), ("tsv", "\t")):
        quotes_all = draw.random() < 0.3
        text = io.StringIO()
        writer = csv.writer(
            text, delimiter=delimiter, quoting=csv.QUOTE_ALL if quotes_all else csv.QUOTE_MINIMAL
        )
        writer.writerow(table.names)
        expected: Rows = []
        for row in table.rows:
            cells = list(zip(row, kinds, strict=True))
            writer.writerow(
                bool(item) if kind == "boolean" and item is not None else item
                for item, kind in cells
            )
            # Python writes None and the empty text alike.
            empty = "" if quotes_all else None
            expected.append([item or empty if k in ("text", "name") else item for item, k in cells])
        data = text.getvalue().encode(draw.choice(["utf-8", "utf-8-sig", "utf-16"]))
        for dialect in ("postgresql", "sqlite"):
            yield table_file(f"Python {name}", Table(table.kinds, expected), data, dialect, dialect)


def is_same(loaded: Value, drawn: Value) -> bool:
    if isinstance(drawn, Decimal):
        return isinstance(loaded, int | float) and loaded == float(drawn)
    return loaded == drawn


def outcome(tool: str, export: Export) -> str:
    """Returns "loaded", "refused", or what is wrong."""
    workload = {"kind": "sql", "dialect": export.dialect, "schema": "schema.sql"}
    sql = sqlite_databases.INSERT if export.results else "UPDATE totals SET n = n"
    scenario = {
        "regions": ["a"],
        "strategy": {"kind": "async-primary"},
        "duration": "1s",
        "workload": {**workload, "data": list(export.data) or None},
        "script": [{"at": "10ms", "client": "a/0", "sql": sql}],
    }
    files = {"s.yaml": json.dumps(scenario).encode(), "schema.sql": export.schema}
    with tempfile.TemporaryDirectory() as folder:
        for name, content in (files | export.data | export.others).items():
            Path(folder, name).write_bytes(content)
        command = [tool, "run", "s.yaml", "--store", "memory", "--keep-databases", "db"]
        result = subprocess.run(command, cwd=folder, text=True, capture_output=True, check=False)
        if result.returncode == 65 and REFUSALS.search(result.stderr):
            return "refused"
        if result.returncode != 0 or result.stderr:
            return f"exit status {result.returncode}: {result.stderr}"
        with contextlib.closing(sqlite3.connect(Path(folder, "db", "a.sqlite"))) as database:
            rows = database.execute("SELECT * FROM t ORDER BY id").fetchall()
            totals = database.execute("SELECT n FROM totals").fetchall()
            for query, expected in export.results.items():
                found = [list(row) for row in database.execute(query)]
                # Unlike ==, repr distinguishes 3 from 3.0.
                if repr(found) != repr(expected):
                    return f"{query} returns {found} for {expected}"
    if len(rows) != len(export.rows) or totals != [(len(rows),)]:
        return f"{len(rows)} of {len(export.rows)} rows, and the trigger counted {totals}"
    for row, drawn in zip(rows, export.rows, strict=True):
        for loaded, item in zip(row, drawn, strict=True):
            if not is_same(loaded, item):
                return f"row {row[0]!r} has {loaded!r} for {item!r}"
    return "loaded"


def main(tool: str, folder: str, count: str = "3", first: str = "1") -> int:
    programs = Path(folder).resolve()
    if not (programs / "postgres").exists():
        programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
    counts: collections.Counter[str] = collections.Counter()
    shells = sqlite_shells()
    with server(programs) as socket, mariadb() as access:
        for seed in range(int(first), int(first) + int(count)):
            draw = random.Random(seed)
            for export in (
                *of_postgresql(draw, programs, socket),
                *of_mariadb(draw, access),
                *of_sqlite(draw, shells),
                *of_python(draw),
            ):
                result = outcome(str(Path(tool).resolve()), export)
                is_right = result in ("loaded", "refused")
                counts[result if is_right else "wrong"] += 1
                if not is_right:
                    print(f"seed {seed}, {export.name}: {result.strip()}", flush=True)
    print(", ".join(f"{counts[key]} {key}" for key in ("loaded", "refused", "wrong")))
    return 1 if counts["wrong"] else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
