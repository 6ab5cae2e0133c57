"""Random conflict cases: a schema, and concurrent transactions during a partition.

A case depends only on the seed and its number. Keys and unique values come from small ranges, so
that the regions often collide. Each region has a SQLite copy of the tables, in which a statement is
tried first: only statements that change a row there enter the script.
"""

import itertools
import random
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from typing import Any

FEATURES = [
    "three nodes",
    "composite key",
    "key update",
    "unique index",
    "partial unique index",
    "generated column",
    "foreign key",
    "several transactions on one node",
    "several statements in a transaction",
]
LATENCIES = {("a", "b"): "23ms", ("a", "c"): "37ms", ("b", "c"): "61ms"}
# Longer than the simulator needs to resend, so that a node hears its peers in a known order.
SECONDS_BETWEEN_HEALS = 2


@dataclass
class Case:
    scenario: dict[str, Any]
    features: set[str]


class Tables:
    """Draws the schema and the statements. With a foreign key, `note` refers to `item`."""

    def __init__(self, draw: random.Random) -> None:
        self.draw = draw
        optional = ["composite key", "unique index", "partial unique index"]
        optional += ["generated column", "foreign key"]
        self.features = {name for name in optional if draw.random() < 0.5}
        self.key = ["id", "part"] if "composite key" in self.features else ["id"]
        self.amounts = itertools.count(10)

    def schema(self) -> list[str]:
        key = ", ".join(self.key)
        columns = [f"{name} INTEGER NOT NULL" for name in self.key]
        columns += ["code INTEGER", "slot INTEGER", "active INTEGER", "amount INTEGER"]
        indexes = []
        if "unique index" in self.features:
            indexes.append(f"item_code ON item ({self.draw.choice(['code', 'code, active'])})")
        if "partial unique index" in self.features:
            indexes.append("item_slot ON item (slot) WHERE active = 1")
        if "generated column" in self.features:
            columns.append("total INTEGER GENERATED ALWAYS AS (slot * 2 + active) STORED")
            if self.draw.random() < 0.3:
                indexes.append("item_total ON item (total)")
        self.draw.shuffle(indexes)
        statements = [f"CREATE TABLE item ({', '.join(columns)}, PRIMARY KEY ({key}))"]
        statements += [f"CREATE UNIQUE INDEX {index}" for index in indexes]
        if "foreign key" in self.features:
            actions = ["CASCADE", "CASCADE", "SET NULL", "NO ACTION"]
            statements.append(
                "CREATE TABLE note (line INTEGER PRIMARY KEY, "
                + "".join(f"{name} INTEGER, " for name in self.key)
                + f"amount INTEGER, FOREIGN KEY ({key}) REFERENCES item ({key}) "
                + f"ON DELETE {self.draw.choice(actions)} ON UPDATE {self.draw.choice(actions)})"
            )
        return statements

    def value(self, column: str) -> str:
        if column == "amount":
            return str(next(self.amounts))
        if column == "code" and self.draw.random() < 0.15:
            return "NULL"
        if column == "active":
            return self.draw.choice("011")
        most = {"id": 6 // len(self.key), "part": 2, "line": 5, "code": 7, "slot": 7}[column]
        return str(self.draw.randint(1, most))

    def equal(self, columns: list[str], separator: str) -> str:
        return separator.join(f"{name} = {self.value(name)}" for name in columns)

    def insert(self, table: str) -> str:
        others = ["code", "slot", "active"] if table == "item" else ["line"]
        columns = [*self.key, *others, "amount"]
        values = ", ".join(map(self.value, columns))
        return f"INSERT INTO {table} ({', '.join(columns)}) VALUES ({values})"

    def candidates(self) -> Iterator[str]:
        """Twenty tries at one kind of statement, then at another, without end."""
        while True:
            has_notes = "foreign key" in self.features
            table = "note" if has_notes and self.draw.random() < 0.35 else "item"
            key = self.key if table == "item" else ["line"]
            other = self.draw.choice(
                [["code"], ["slot"], ["active"], ["code", "slot"]]
                if table == "item"
                else [self.key]
            )
            kind = self.draw.choices(
                ["insert", "delete", "add", "add to all", "keep", "set", "set key"],
                [5, 3, 4, 1, 1, 4, 3],
            )[0]
            for _ in range(20):
                where = f"WHERE {self.equal(key, ' AND ')}"
                add = f"UPDATE {table} SET amount = amount + {self.draw.randint(1, 9) * 1000}"
                yield {
                    "insert": self.insert(table),
                    "delete": f"DELETE FROM {table} {where}",
                    "add": f"{add} {where}",
                    "add to all": add,
                    "keep": f"UPDATE {table} SET amount = amount {where}",
                    "set": f"UPDATE {table} SET {self.equal(other, ', ')} {where}",
                    "set key": f"UPDATE {table} SET {self.equal(key, ', ')} {where}",
                }[kind]


def changes_a_row(statement: str, before: list[str]) -> bool:
    with closing(sqlite3.connect(":memory:")) as database:
        database.executescript(";".join(["PRAGMA foreign_keys = ON", *before]))
        try:
            return database.execute(statement).rowcount > 0
        except sqlite3.IntegrityError:
            return False


def first_that_works(candidates: Iterator[str], before: list[str]) -> str:
    return next(statement for statement in candidates if changes_a_row(statement, before))


def partitions(regions: list[str], draw: random.Random) -> list[dict[str, str]]:
    """Cuts the links at 1 s and heals them one by one. Of three links, one may stay up."""
    if len(regions) == 2:
        return [{"at": "1s", "for": "2s", "isolate": "b"}]
    # With three regions, a bridge cuts the link between the other two.
    bridges = draw.sample(regions, draw.choice([2, 3]))
    return [
        {"at": "1s", "for": f"{2 + SECONDS_BETWEEN_HEALS * place}s", "bridge": region}
        for place, region in enumerate(bridges)
    ]


def make_case(preset: str, seed: int, number: int) -> Case:
    draw = random.Random(f"{seed}/{number}")
    tables = Tables(draw)
    features = set(tables.features)
    regions = ["a", "b", "c"] if draw.random() < 0.3 else ["a", "b"]
    schema = tables.schema()
    data: list[str] = []
    for table in ["item"] * 3 + ["note"] * (2 if "foreign key" in features else 0):
        data.append(first_that_works(map(tables.insert, itertools.repeat(table)), schema + data))

    turns = [region for region in regions for _ in range(draw.randint(1, 3))]
    draw.shuffle(turns)
    done = {region: schema + data for region in regions}
    script = []
    for place, region in enumerate(turns):
        count = draw.choice([1, 1, 1, 2, 3])
        for _ in range(count):
            done[region].append(first_that_works(tables.candidates(), done[region]))
        sql = "; ".join(done[region][-count:])
        script.append({"at": f"{1100 + 100 * place}ms", "client": f"{region}/0", "sql": sql})

    text = [step["sql"] for step in script]
    key_updates = ["UPDATE item SET id =", "UPDATE note SET line ="]
    present = {
        "three nodes": len(regions) == 3,
        "key update": any(start in sql for sql in text for start in key_updates),
        "several transactions on one node": len(turns) > len(regions),
        "several statements in a transaction": any(";" in sql for sql in text),
    }
    features |= {name for name, is_present in present.items() if is_present}
    faults = partitions(regions, draw)
    links = [
        {"between": list(pair), "latency": LATENCIES[pair]}
        for pair in itertools.combinations(regions, 2)
    ]
    scenario = {
        "name": f"{preset}-{seed}-{number}",
        "regions": regions,
        "network": {"links": links},
        "strategy": {"preset": preset},
        "workload": {
            "kind": "sql",
            "clients-per-region": 1,
            "schema": "".join(f"{statement};\n" for statement in schema),
            "data": "".join(f"{statement};\n" for statement in data),
        },
        "duration": f"{3 + SECONDS_BETWEEN_HEALS * len(faults)}s",
        "faults": faults,
        "script": script,
    }
    return Case(scenario, features)
