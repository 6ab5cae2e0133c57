#!/usr/bin/env python3
"""Runs random schedules on PostgreSQL and in the simulator, and compares the final rows."""

import argparse
import contextlib
import json
import sqlite3
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

from live import table
from schedules import COLUMNS, DEADLOCK_MILLISECONDS, LEVELS, record
from server import Connection, server
from validate import ROOT, replace_section

Case = dict[str, Any]
EVENTS = {
    "wait": "a wait for a lock",
    "40001": "a serialization failure",
    "40P01": "a deadlock",
    "55P03": "a failed `NOWAIT`",
    "23505": "a duplicate key",
    "23503": "a failed foreign key",
}


def scenario(case: Case) -> dict[str, Any]:
    return {
        "regions": ["a"],
        "strategy": {"preset": "postgres-streaming"},
        "duration": "5s",
        "workload": {
            "kind": "sql",
            "dialect": "postgresql",
            "schema": case["schema"],
            "data": case["data"],
            "timeout": "10s",
            "deadlock-timeout": f"{DEADLOCK_MILLISECONDS}ms",
        },
        "script": [
            {"at": f"{100 * number}ms", "client": f"a/{step['client']}", "sql": step["sql"]}
            for number, step in enumerate(case["steps"])
        ],
    }


def simulated_rows(tool: Path, case: Case, folder: Path) -> dict[str, list[str]]:
    path = folder / f"schedule-{case['seed']}.yaml"
    path.write_text(json.dumps(scenario(case), indent=1))
    database = folder / "schedule" / "a.sqlite"
    database.unlink(missing_ok=True)
    command = [str(tool), "run", str(path), "--keep-databases", str(database.parent)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode > 2:
        raise SystemExit(f"{path}: {result.stderr.strip()}")
    with contextlib.closing(sqlite3.connect(database)) as connection:
        return {
            name: sorted(
                "|".join("NULL" if value is None else str(value) for value in row)
                for row in connection.execute(f"SELECT {columns} FROM {name}")
            )
            for name, columns in COLUMNS.items()
        }


def section(cases: list[Case], version: str) -> str:
    levels = [*LEVELS, "mixed"]

    def row(label: str, selects: Callable[[Case], bool]) -> list[str]:
        columns = [[c for c in cases if c["level"] == level and selects(c)] for level in levels]
        return [label, *(f"{sum(c['agrees'] for c in each)} of {len(each)}" for each in columns)]

    def event_row(event: str) -> list[str]:
        return row(f"with {EVENTS[event]}", lambda case: event in case["events"])

    others = ", ".join(f"`schedule-{case['seed']}`" for case in cases if not case["agrees"])
    header = ["schedules", *(level.replace("-", " ") for level in levels)]
    return "\n\n".join(
        [
            table(header, [row("**all**", lambda _: True), *map(event_row, EVENTS)]),
            f"Other rows than on the server: {others or 'none'}.",
            f"Measured against PostgreSQL {version}, on {len(cases)} schedules "
            f"from seed {cases[0]['seed']}.",
        ]
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tool", type=Path, help="splitbrain")
    parser.add_argument("postgres", type=Path, help="the folder with PostgreSQL 18's programs")
    parser.add_argument("--cases", type=int, default=200)
    parser.add_argument("--seed", type=int, default=1, help="the seed of the first schedule")
    parser.add_argument("--out", type=Path, default=ROOT / ".build/validation")
    parser.add_argument("--record", type=Path, help="write the recordings here, and not the page")
    options = parser.parse_args()
    if options.cases < 1:
        parser.error("--cases must be at least 1")
    options.out.mkdir(parents=True, exist_ok=True)
    programs = options.postgres.resolve()
    with server(programs) as socket:
        monitor, *clients = [Connection(programs, socket) for _ in range(4)]
        version = monitor.run("SHOW server_version")[0][0] or ""
        seeds = range(options.seed, options.seed + options.cases)
        cases = [record(seed, clients, monitor) for seed in seeds]
        for connection in [monitor, *clients]:
            connection.close()
    for case in cases:
        rows = simulated_rows(options.tool.resolve(), case, options.out)
        case["agrees"] = rows == case["rows"]
        if not case["agrees"]:
            print(f"schedule-{case['seed']}\n  real:      {case['rows']}\n  simulated: {rows}")
    text = section(cases, version)
    if options.record:
        lines = ",\n".join(json.dumps(case) for case in cases)
        options.record.write_text(f'{{"server": "PostgreSQL {version}", "cases": [\n{lines}\n]}}\n')
    else:
        replace_section(ROOT / "docs/validation.md", "isolation", text)
    print(text)


if __name__ == "__main__":
    main()
