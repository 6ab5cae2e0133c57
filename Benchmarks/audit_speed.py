"""Times the audit of a wide schema, and those of migrations and long logs.

usage: audit_speed.py TOOL
"""

import random
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from sql_speed import measure

TABLES = 100
COURSES = 50
SCHOOL = Path(__file__).resolve().parent.parent / "scenarios" / "sql" / "school.sql"
MIGRATIONS = {
    "a new column": "ALTER TABLE t99 ADD COLUMN colour text;",
    "a foreign key, a backfill and an index": """
        ALTER TABLE t99 ADD COLUMN owner_id bigint REFERENCES t50;
        UPDATE t99 SET c0 = 'none' WHERE c0 IS NULL;
        CREATE INDEX ON t99 (owner_id);""",
    **{
        f"{count} columns, two for each table,": "".join(
            f"ALTER TABLE t{n // 2} ADD COLUMN extra{n} text;\n" for n in range(count)
        )
        for count in (20, 200)
    },
}
Statement = tuple[str, list[object]]


def wide_schema() -> str:
    """Each table has a serial key, a UNIQUE column, 6 to 16 others, and up to two parents."""
    lines = []
    for n in range(TABLES):
        columns = ["id bigserial PRIMARY KEY", "code text NOT NULL UNIQUE"]
        columns += [f"up_{p} bigint NOT NULL REFERENCES t{p}" for p in {n // 2, n // 3} if n]
        types = ("text", "integer", "timestamptz")
        columns += [f"c{c} {types[(n + c) % 3]}" for c in range(6 + n % 11)]
        lines.append(f"CREATE TABLE t{n} ({', '.join(columns)});\n")
    return "".join(lines)


def transactions(count: int) -> Iterator[list[Statement]]:
    """The school's transactions: sign up, enrol, ask a question, view a page and list courses."""
    draw = random.Random(1)
    seats = [count] * (COURSES + 1)
    for number in range(count):
        course, student = draw.randint(1, COURSES), number // 5 + 1
        email = f"s{student}@example.com"
        if number % 5 == 0:
            yield [
                ("SELECT id FROM students WHERE email = $1", [email]),
                ("INSERT INTO students (email, name) VALUES ($1, $2)", [email, student]),
            ]
        elif number % 5 == 1:
            seats[course] -= 1
            yield [
                ("SELECT seats_left FROM courses WHERE id = $1 FOR UPDATE", [course]),
                ("UPDATE courses SET seats_left = $1 WHERE id = $2", [seats[course], course]),
                ("INSERT INTO enrollments VALUES ($1, $2)", [course, student]),
            ]
        elif number % 5 == 2:
            yield [("INSERT INTO questions (course_id, body) VALUES ($1, $2)", [course, number])]
        elif number % 5 == 3:
            yield [("INSERT INTO visits (path) VALUES ($1)", [f"/courses/{course}"])]
        else:
            yield [("SELECT id, title, seats_left FROM courses ORDER BY title", [])]


def write_log(path: Path, count: int) -> None:
    with open(path, "w") as log:
        for number, statements in enumerate(transactions(count)):
            prefix = f"2026-03-01 09:00:{number * 60 / count:06.3f} UTC [{100 + number % 8}] "
            log.write(f"{prefix}LOG:  statement: BEGIN\n")
            for sql, values in statements:
                log.write(f"{prefix}LOG:  execute <unnamed>: {sql}\n")
                bound = ", ".join(f"${place} = '{value}'" for place, value in enumerate(values, 1))
                log.write(f"{prefix}DETAIL:  Parameters: {bound}\n" if values else "")
            log.write(f"{prefix}LOG:  statement: COMMIT\n")


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    tool = str(Path(sys.argv[1]).resolve())
    with tempfile.TemporaryDirectory() as folder:
        schema, data, log = (Path(folder) / name for name in ("wide.sql", "data.sql", "log"))
        schema.write_text(wide_schema())
        seconds, _ = measure([tool, "audit", str(schema), "--jobs", "1"])
        print(f"{TABLES} tables: {seconds:.1f} CPU seconds")
        migration = Path(folder) / "migration.sql"
        for name, sql in MIGRATIONS.items():
            migration.write_text(sql)
            start = time.monotonic()
            seconds, _ = measure([tool, "audit", str(schema), "--migration", str(migration)])
            elapsed = time.monotonic() - start
            print(f"{name} on {TABLES} tables: {elapsed:.1f} s, {seconds:.1f} CPU seconds")
        for count in (100_000, 1_000_000):
            write_log(log, count)
            courses = f"SELECT 'Course ' || n, {count} FROM generate_series(1, {COURSES}) AS n"
            data.write_text(f"INSERT INTO courses (title, seats_left) {courses};")
            command = [tool, "audit", str(SCHOOL), "--data", str(data), "--log", str(log)]
            seconds, megabytes = measure(command)
            print(f"a log of {count:,} transactions: {seconds:.1f} CPU seconds, {megabytes} MB")


if __name__ == "__main__":
    main()
