"""Runs random transactions on real PostgreSQL and in the simulator, and compares their results.

usage: PYTHONPATH=Tools/Validation dialect.py TOOL BIN_DIR [COUNT [FIRST_SEED]]

The simulator may refuse a transaction. The test fails if one that it runs has another result, or
if it refuses more than a tenth of those that PostgreSQL commits.
"""

import collections
import contextlib
import json
import re
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path

from random_sql import SCHEMA, Generator
from server import server

BATCH = 100
Transactions = dict[int, list[str]]
Results = dict[int, list[str | None]]


def grouped(rows: list[tuple[int, str | None]]) -> Results:
    results = collections.defaultdict(list)
    for number, value in rows:
        results[number].append(value)
    return results


def on_server(psql: list[str], data: str, transactions: Transactions) -> Results:
    script = f"DROP SCHEMA public CASCADE; CREATE SCHEMA public; {SCHEMA} {data}"
    script += "".join(f"BEGIN; {'; '.join(each)}; COMMIT;\n" for each in transactions.values())
    script += "SELECT jsonb_agg(jsonb_build_array(number, value) ORDER BY number, id) FROM results;"
    output = subprocess.run(psql, input=script, text=True, capture_output=True, check=True).stdout
    return grouped(json.loads(output.splitlines()[-1] or "[]"))


def simulated(tool: str, data: str, transactions: Transactions, refused: dict[int, str]) -> Results:
    """Runs the transactions, and adds those that the simulator refuses to `refused`."""
    with tempfile.TemporaryDirectory() as folder:
        head = {
            "regions": ["a"],
            "strategy": {"preset": "postgres-streaming"},
            "duration": f"{BATCH + 1}s",
            "workload": {"kind": "sql", "dialect": "postgresql", "schema": SCHEMA, "data": data},
        }
        while True:
            numbers = [number for number in transactions if number not in refused]
            lines = [f"{key}: {json.dumps(value)}" for key, value in head.items()] + ["script:"]
            for second, number in enumerate(numbers):
                sql = "; ".join(transactions[number])
                lines.append("- " + json.dumps({"at": f"{second}s", "client": "a/0", "sql": sql}))
            Path(folder, "s.yaml").write_text("\n".join(lines))
            command = [tool, "run", "s.yaml", "--store", "memory", "--keep-databases", "db"]
            result = subprocess.run(command, cwd=folder, text=True, capture_output=True)
            errors = re.findall(r"^s\.yaml:(\d+):\d+: (.*)", result.stderr, re.MULTILINE)
            if result.returncode != 65:
                break
            for line, message in errors:
                assert int(line) > len(head) + 1, result.stderr
                refused[numbers[int(line) - len(head) - 2]] = message
        assert result.returncode == 0, result.stdout + result.stderr
        with contextlib.closing(sqlite3.connect(Path(folder, "db", "a.sqlite"))) as database:
            query = "SELECT number, value FROM results ORDER BY number, id"
            return grouped(database.execute(query).fetchall())


def main() -> None:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    tool = str(Path(sys.argv[1]).resolve())
    count = int(sys.argv[3]) if len(sys.argv) > 3 else 500
    first = int(sys.argv[4]) if len(sys.argv) > 4 else 0
    totals: collections.Counter[str] = collections.Counter()
    reasons: collections.Counter[str] = collections.Counter()
    programs = Path(sys.argv[2]).resolve()
    with server(programs) as socket:
        psql = [str(programs / "psql"), "-XqAt", "-h", str(socket), "-U", "test", "postgres"]
        for seed in range(first, first + count // BATCH):
            generator = Generator(seed)
            data = generator.data()
            drawn = {number: generator.transaction(number) for number in range(BATCH)}
            refused: dict[int, str] = {}
            ours = simulated(tool, data, drawn, refused)
            # Refused transactions run last, so that they do not change the rows of the others.
            real = on_server(psql, data, dict(sorted(drawn.items(), key=lambda t: t[0] in refused)))
            for number, statements in drawn.items():
                if number in refused and real[number]:
                    totals["refused"] += 1
                    reasons[re.sub(r'"[^"]*"', "...", refused[number])] += 1
                elif real[number] == ours[number]:
                    totals["equal" if real[number] else "fail in both"] += 1
                else:
                    totals["different"] += 1
                    print(f"seed {seed}: {'; '.join(statements[:-1])}")
                    print(f"  PostgreSQL: {real[number]}\n  simulated:  {ours[number]}")
    for reason, times in reasons.most_common(10):
        print(f"refused {times} times: {reason}")
    print(
        ", ".join(
            f"{totals[key]} {key}" for key in ["equal", "fail in both", "refused", "different"]
        )
    )
    sys.exit(totals["different"] > 0 or totals["refused"] * 9 > totals["equal"])


if __name__ == "__main__":
    main()
