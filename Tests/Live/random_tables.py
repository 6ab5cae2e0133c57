"""Draws a table with awkward values, and writes it as SQL for PostgreSQL, MariaDB or SQLite."""

import random
from dataclasses import dataclass
from decimal import Decimal

Value = int | float | str | bytes | Decimal | None
Rows = list[list[Value]]

# The type of each kind of column in PostgreSQL, MariaDB and SQLite.
SERVERS = ("postgresql", "mariadb", "sqlite")
TYPES = {
    "integer": ("bigint", "bigint", "bigint"),
    "decimal": ("numeric(12,2)", "decimal(12,2)", "numeric(12,2)"),
    "float": ("double precision", "double", "real"),
    "boolean": ("boolean", "tinyint(1)", "boolean"),
    "flag": ("boolean", "bit(1)", "boolean"),
    "bits": ("integer", "bit(20)", "integer"),
    "text": ("text", "text", "text"),
    "name": ("varchar(200)", "varchar(200)", "varchar(200)"),
    "date": ("date", "date", "date"),
    "time": ("timestamp", "datetime", "timestamp"),
    "bytes": ("bytea", "varbinary(40)", "blob"),
}
PIECES = [
    *("a", "Zoë", "日本", "😀", "e\u0301", "\u00a0", "\u2028", " ", "007", "1,200", "1e3", "true"),
    *('"', '""', "'", "''", "`", ",", ";", "|", "\t", "\n", "\r\n", "\r", "\x1a", "\x08"),
    *("\\", "\\n", "\\0", "\\N", "\n\\.\n", "%", "\\_", "NULL", "NA", '{"k":1}', '12" pan'),
    *("--", "/*", "*/", "#", "$$", ":x", "?", "),(", "');"),
]
# Each table has a trigger that counts its inserts. Loading must neither skip nor repeat it.
COUNT = "UPDATE totals SET n = n + 1"
TRIGGERS = {
    "postgresql": f"CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {COUNT}; "
    "RETURN NEW; END $$; CREATE TRIGGER f AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();",
    "mariadb": f"CREATE TRIGGER f AFTER INSERT ON t FOR EACH ROW {COUNT};",
    "sqlite": f"CREATE TRIGGER f AFTER INSERT ON t BEGIN {COUNT}; END;",
}
NO_INSERTS = "INSERT INTO totals VALUES (1, 0);\n"


def value(draw: random.Random, kind: str, has_nul: bool) -> Value:
    if draw.random() < 0.15:
        return None
    day = f"{draw.randint(1970, 2037)}-{draw.randint(1, 12):02}-{draw.randint(1, 28):02}"
    text = "".join(draw.choices(PIECES + ["\0"] * has_nul, k=draw.randint(0, 4)))
    values: dict[str, Value] = {
        "integer": draw.choice([0, -1, 2**63 - 1, -(2**63), draw.randint(-(10**6), 10**6)]),
        "decimal": Decimal(draw.randint(-(10**11), 10**11) // draw.choice([1, 10**8])) / 100,
        "float": float(f"{draw.randint(-(10**9), 10**9)}e{draw.randint(-12, 6)}"),
        "bits": draw.choice([0, 1, 10, 39, 49, 92, draw.getrandbits(20)]),
        "text": text,
        "name": text,
        "date": day,
        "time": f"{day} {draw.randint(0, 23):02}:{draw.randint(0, 59):02}:07",
        "bytes": draw.choice([draw.randbytes(draw.randint(0, 16)), text.encode()[:40]]),
    }
    return values.get(kind, draw.randint(0, 1))


def literal(item: Value, kind: str, server: str) -> str:
    """Texts are written in hexadecimal, so that no escape of ours can hide one of the export."""
    if item is None:
        return "NULL"
    if kind in ("boolean", "flag"):
        return "true" if item else "false"
    if isinstance(item, bytes):
        return f"'\\x{item.hex()}'" if server == "postgresql" else f"x'{item.hex()}'"
    if not isinstance(item, str):
        return str(item)
    if kind in ("date", "time"):
        return f"'{item}'"
    data = literal(item.encode(), "bytes", server)
    forms = (f"convert_from({data}, 'UTF8')", f"_utf8mb4 {data}", f"CAST({data} AS TEXT)")
    return forms[SERVERS.index(server)]


@dataclass
class Table:
    """The table `t`. Each row has an id, twice that id as a generated column, and the values."""

    kinds: list[str]
    rows: Rows

    @staticmethod
    def drawn(draw: random.Random, has_bytes: bool = True, has_nul: bool = False) -> "Table":
        known = [kind for kind in TYPES if has_bytes or kind != "bytes"]
        kinds = draw.sample(["text", *draw.choices(known, k=5)], k=6)
        count = draw.randint(1, 12)
        rows = [[value(draw, kind, has_nul) for kind in kinds] for _ in range(count)]
        return Table(kinds, [[number, 2 * number, *row] for number, row in enumerate(rows, 1)])

    @property
    def names(self) -> list[str]:
        return ["id", "twice", *(f"c{index}" for index in range(len(self.kinds)))]

    def schema(self, server: str) -> str:
        types = [TYPES[kind][SERVERS.index(server)] for kind in self.kinds]
        columns = "".join(f", c{index} {name}" for index, name in enumerate(types))
        return (
            "CREATE TABLE t (id integer PRIMARY KEY, "
            f"twice integer GENERATED ALWAYS AS (id * 2) STORED{columns});\n"
            f"CREATE TABLE totals (id integer PRIMARY KEY, n integer);\n{TRIGGERS[server]}\n"
        )

    def script(self, server: str) -> str:
        names = ", ".join(["id", *self.names[2:]])
        inserts = [
            f"INSERT INTO t ({names}) VALUES ({row[0]!r}, "
            + ", ".join(literal(*pair, server) for pair in zip(row[2:], self.kinds, strict=True))
            + ");\n"
            for row in self.rows
        ]
        return self.schema(server) + NO_INSERTS + "".join(inserts)
