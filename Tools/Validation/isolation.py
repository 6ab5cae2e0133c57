#!/usr/bin/env python3
"""Compares interleaved transactions on PostgreSQL, MySQL and Galera with the simulator."""

import argparse
from collections.abc import Callable
from contextlib import AbstractContextManager
from pathlib import Path

from interleaving import Case, Database, mysql, postgresql
from live import table
from races import record_races
from recordings import Recording, differences
from schedules import LEVELS, record
from validate import ROOT, replace_section

FILES = [
    ROOT / "Tests/Oracles/isolation" / name
    for name in ("postgresql-schedules.json", "mysql-schedules.json", "galera-races.json")
]
ERRORS = {
    "40001": "a serialization failure",
    "40P01": "a deadlock",
    "55P03": "a failed `NOWAIT`",
    "23505": "a duplicate key",
    "23503": "a failed foreign key",
}


def record_all(postgres: Path, mysql_programs: Path, seeds: range) -> list[Recording]:
    def draw(server: AbstractContextManager[Database]) -> Recording:
        with server as database:
            cases = [record(seed, database) for seed in seeds]
            return Recording(database.name, database.preset, cases)

    galera, races = record_races()
    return [
        draw(postgresql(postgres.resolve())),
        draw(mysql(mysql_programs.resolve())),
        Recording(galera.name, galera.preset, races),
    ]


def differing_cases(tool: Path, recording: Recording, folder: Path) -> list[str]:
    names = []
    for case in recording.cases:
        if found := differences(tool, case, recording.preset, folder):
            names.append(case["name"])
            print(f"{recording.preset}-{case['name']}", *found, sep="\n  ", flush=True)
    return names


def schedule_table(recording: Recording, differing: list[str]) -> str:
    levels = [*LEVELS, "mixed"]

    def row(label: str, selects: Callable[[Case], bool]) -> list[str]:
        selected = [case for case in recording.cases if selects(case)]
        columns = [[c["name"] for c in selected if c["level"] == level] for level in levels]
        return [label, *(f"{len(set(each) - set(differing))} of {len(each)}" for each in columns)]

    def error_row(error: str) -> list[str]:
        return row(f"with {ERRORS[error]}", lambda case: error in case["errors"].values())

    seen = {error for case in recording.cases for error in case["errors"].values()}
    return table(
        [recording.server, *(level.replace("-", " ") for level in levels)],
        [
            row("**all**", lambda _: True),
            row("with a wait for a lock", lambda case: bool(case["waits"])),
            *(error_row(error) for error in ERRORS if error in seen),
        ],
    )


def section(recordings: list[Recording], differing: list[list[str]]) -> str:
    """Prints the counts for each level and error, and returns the section of the page."""
    totals = [
        f"- `{each.preset}` agrees with {each.server} in {len(each.cases) - len(names)} of "
        f"{len(each.cases)} schedules."
        for each, names in zip(recordings, differing, strict=True)
    ]
    print(*map(schedule_table, recordings[:2], differing), sep="\n\n")
    return "\n".join(totals)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tool", type=Path, help="splitbrain")
    parser.add_argument(
        "--servers",
        type=Path,
        nargs=2,
        metavar=("POSTGRES", "MYSQL"),
        help="the folders with their programs (default: replay the stored recordings)",
    )
    parser.add_argument("--cases", type=int, default=500, help="schedules for each server")
    parser.add_argument("--seed", type=int, default=1, help="the seed of the first schedule")
    parser.add_argument("--out", type=Path, default=ROOT / ".build/validation")
    parser.add_argument("--record", action="store_true", help="replace the stored recordings")
    options = parser.parse_args()
    if options.cases < 1:
        parser.error("--cases must be at least 1")
    if options.record and not options.servers:
        parser.error("--record needs --servers")
    options.out.mkdir(parents=True, exist_ok=True)
    if options.servers:
        seeds = range(options.seed, options.seed + options.cases)
        recordings = record_all(options.servers[0], options.servers[1], seeds)
    else:
        recordings = [Recording.read(path) for path in FILES]
    if options.record:
        for recording, path in zip(recordings, FILES, strict=True):
            recording.write(path)
    tool = options.tool.resolve()
    text = section(recordings, [differing_cases(tool, each, options.out) for each in recordings])
    replace_section(ROOT / "docs/validation.md", "isolation", text)
    print(text)


if __name__ == "__main__":
    main()
