"""Times transfers and the loading of rows, beside the same work in bare SQLite.

usage: bare_sqlite.py TOOL [COMMIT]

With a commit, that release is built and measured too. Needs `cc` and the shell `sqlite3`.
"""

import itertools
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from against_release import ROOT, build_release
from sql_speed import DUMP_SCENARIO, measure, write_dump

ROUNDS = 5
RATE = 200
SECONDS = (10, 50)
ROWS = 100_000
# With few accounts, transfers that run statement by statement spend most of the run in deadlocks.
ACCOUNTS = 1_000
DESIGNS = {
    "async-primary": "{kind: async-primary}",
    "crdt": "{kind: crdt, delta-columns: [accounts.balance]}",
    "raft": "{kind: raft}",
}
TRANSFERS = f"""
regions: [r0, r1, r2]
network: {{latency: 40ms}}
strategy: {{kind: async-primary}}
workload:
  kind: sql
  clients-per-region: 20
  rate: {RATE}/s
  schema: CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL)
  data: INSERT INTO accounts VALUES {", ".join(f"({n}, 1000000)" for n in range(1, ACCOUNTS + 1))}
  transactions:
    - name: transfer
      params:
        payer: {{from: accounts.id}}
        payee: {{from: accounts.id}}
        amount: {{range: [20, 90]}}
      sql: |
        UPDATE accounts SET balance = balance - :amount WHERE id = :payer RETURNING balance;
        ABORT IF :balance < 0;
        UPDATE accounts SET balance = balance + :amount WHERE id = :payee;
duration: 1s
"""
IMPORT = """
CREATE TABLE orders (id integer PRIMARY KEY, code text NOT NULL UNIQUE,
  total numeric CHECK (total >= 0), at text, parent integer REFERENCES orders);
CREATE INDEX parents ON orders (parent);
PRAGMA foreign_keys = ON;
.mode tabs
.import {rows} orders
"""


def medians(commands: list[list[str]]) -> list[tuple[float, float]]:
    """Returns each command's median CPU seconds and peak megabytes, from alternating rounds."""
    rounds = [[measure(command) for command in commands] for _ in range(ROUNDS)]
    return [
        (statistics.median(run[0] for run in runs), statistics.median(run[1] for run in runs))
        for runs in zip(*rounds, strict=True)
    ]


def transfers(tools: dict[str, Path], scratch: Path) -> None:
    """The difference between a long run and a short one leaves out the start-up."""
    bare, scenario = scratch / "transfers", scratch / "transfers.yaml"
    source = ROOT / "Benchmarks" / "transfers.c"
    subprocess.run(["cc", "-O2", str(source), "-lsqlite3", "-o", str(bare)], check=True)
    scenario.write_text(TRANSFERS)
    count = RATE * (SECONDS[1] - SECONDS[0])
    limit = medians([[str(bare), str(10 * count)]])[0][0] / (10 * count)
    print(f"a transfer in three regions; bare SQLite: {limit * 1e6:.0f} us")
    for dialect, design in itertools.product(("sqlite", "postgresql"), DESIGNS):
        settings = [f"--set=workload.dialect={dialect}", f"--set=strategy={DESIGNS[design]}"]
        options = ["--jobs", "1", "--format", "json", *settings]
        times = medians(
            [
                [str(tool), "run", str(scenario), *options, f"--set=duration={seconds}s"]
                for tool in tools.values()
                for seconds in SECONDS
            ]
        )
        for name, short, long in zip(tools, times[::2], times[1::2], strict=True):
            each = (long[0] - short[0]) / count
            case = f"{name}, {dialect}, {design}"
            print(f"  {case}: {each * 1e6:.0f} us, {each / limit:.1f} times that")


def loading(tools: dict[str, Path], scratch: Path) -> None:
    scenario, rows, script = scratch / "dump.yaml", scratch / "rows.tsv", scratch / "import.sql"
    scenario.write_text(DUMP_SCENARIO)
    write_dump(scratch / "dump.sql", ROWS)
    rows.write_text("".join((scratch / "dump.sql").read_text().splitlines(keepends=True)[1:-1]))
    script.write_text(IMPORT.format(rows=rows))
    shell = ["sqlite3", "-bail", ":memory:", f".read {script}"]
    subprocess.run(shell, check=True)
    commands = [[str(tool), "validate", str(scenario)] for tool in tools.values()]
    (limit, _), *results = medians([shell, *commands])
    print(f"loading {ROWS:,} rows; SQLite's shell: {limit:.2f} s")
    for name, (seconds, megabytes) in zip(tools, results, strict=True):
        print(f"  {name}: {seconds:.2f} s, {seconds / limit:.1f} times that, {megabytes:.0f} MB")


def main() -> None:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    tools = {"this build": Path(sys.argv[1]).resolve()}
    for commit in sys.argv[2:]:
        tools[commit] = build_release(commit) / ".build" / "release" / "splitbrain"
    with tempfile.TemporaryDirectory() as scratch:
        transfers(tools, Path(scratch))
        loading(tools, Path(scratch))


if __name__ == "__main__":
    main()
