"""Repeats the verdicts of docs/validation.md. `make test-libraries` runs it.

usage: repeat.py TOOL FOLDER [LIBRARY]

FOLDER is the result of install.sh. Each bug must appear twice: in its program, which does not use
Splitbrain, and in a sweep that stops at the first find.
"""

import os
import shlex
import sqlite3
import subprocess
import sys
import tempfile
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
TOOL, INSTALLED = Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve()
VARIABLES = {"PYTHONDONTWRITEBYTECODE": "1", "LD_LIBRARY_PATH": str(INSTALLED / "lib")}
SEEDS_IN_BATCH = 4
MOST_SEEDS = 400
PASSING_SEEDS = 8


@dataclass(frozen=True)
class Sweep:
    adapter: str
    """The adapter's file and arguments."""
    scenario: str
    is_swarm: bool = False
    venv: str = "new"

    @property
    def python(self) -> str:
        return str(INSTALLED / self.venv / "bin/python")

    def run(self, seeds: int, results: Path) -> int:
        """Runs the seeds that the results lack, and returns the exit status."""
        variables = {**VARIABLES, "PYTHONPATH": str(HERE.parents[1] / "Tools/Packaging")}
        file, *arguments = self.adapter.split()
        node = [f"{name}={value}" for name, value in variables.items()]
        node += [self.python, str(HERE / file), *arguments]
        command = [str(TOOL), "sweep", str(HERE / "scenarios" / self.scenario), "--resume"]
        command += ["--seeds", str(seeds), "--out", str(results), "--checks-only"]
        command += ["--store", "memory", "--node", f"library={shlex.join(node)}"]
        command += ["--swarm"] if self.is_swarm else []
        process = subprocess.run(command, capture_output=True, text=True)
        if process.returncode not in (0, 1, 2, 70):
            sys.exit(process.stderr)
        return process.returncode


@dataclass(frozen=True)
class Bug:
    program: str
    sweep: Sweep
    symptom: str
    """The name of the violated promise, or a part of the message with which the node stops."""


RESTART = Sweep("pysyncobj_node.py", "restart.yaml")
BUGS = [
    Bug("pycrdt_reordered_updates.py", Sweep("pycrdt_node.py", "crdt.yaml", True), "converged"),
    Bug(
        "pysyncobj_forgotten_term.py",
        Sweep(RESTART.adapter, RESTART.scenario, venv="old"),
        "linearizable",
    ),
    Bug(
        "pysyncobj_partial_snapshot.py",
        Sweep("pysyncobj_node.py 10", "snapshot.yaml"),
        "linearizable",
    ),
    Bug("libraft_false_match.c", Sweep("libraft_node.py", "stale-log.yaml"), "linearizable"),
    Bug("sqlite_sync_oldest_conflict.py", Sweep("sqlite_sync_node.py", "crdt.yaml"), "converged"),
    Bug(
        "sqlite_sync_second_batch.py",
        Sweep("sqlite_sync_node.py --no-hash", "crdt.yaml"),
        "duplicate hash",
    ),
    Bug(
        "sqlite_sync_skipped_operation.py",
        Sweep("sqlite_sync_node.py --merged-clock", "crdt.yaml", True),
        "FOREIGN KEY",
    ),
    Bug(
        "sqlite_sync_batch_order.py",
        Sweep("sqlite_sync_node.py --whole-batch", "crdt.yaml", True),
        "FOREIGN KEY",
    ),
]
PASSING = [
    Sweep("loro_node.py", "crdt.yaml", True),
    Sweep("automerge_node.py", "crdt.yaml", True),
    RESTART,
]


def repeats_alone(bug: Bug) -> bool:
    source = HERE / "bugs" / bug.program
    is_compiled = source.suffix == ".c"
    command = [str(INSTALLED / source.stem)] if is_compiled else [bug.sweep.python, str(source)]
    process = subprocess.run(command, capture_output=True, text=True, env=os.environ | VARIABLES)
    if process.stdout.endswith("bug: yes\n"):
        return True
    print(process.stdout + process.stderr, file=sys.stderr)
    return False


def first_find(bug: Bug, results: Path) -> int | None:
    """Returns the first seed with the symptom. A violation that a fault excuses does not count."""
    query = """
        SELECT min(seed) FROM (
          SELECT seed FROM checks WHERE name = :symptom AND outcome = 'violated'
          UNION SELECT seed FROM runs WHERE instr(complaints, :symptom))"""
    for seeds in range(SEEDS_IN_BATCH, MOST_SEEDS + 1, SEEDS_IN_BATCH):
        bug.sweep.run(seeds, results)
        with closing(sqlite3.connect(results)) as database:
            seed: int | None = database.execute(query, {"symptom": bug.symptom}).fetchone()[0]
        if seed is not None:
            return seed
    return None


def main() -> int:
    library = sys.argv[3] if len(sys.argv) > 3 else ""
    outcomes: list[bool] = []

    def record(is_expected: bool, claim: str) -> None:
        outcomes.append(is_expected)
        print("ok    " if is_expected else "FAILED", claim, flush=True)

    with tempfile.TemporaryDirectory() as folder:
        for bug in BUGS:
            if bug.program.startswith(library):
                record(repeats_alone(bug), f"{bug.program} shows the bug")
                seed = first_find(bug, Path(folder, f"{bug.program}.db"))
                where = f"on seed {seed}" if seed else f"in {MOST_SEEDS} seeds"
                record(seed is not None, f"{bug.sweep.scenario} finds it {where}")
        for sweep in PASSING:
            if sweep.adapter.startswith(library):
                status = sweep.run(PASSING_SEEDS, Path(folder, f"{sweep.adapter}.db"))
                record(status == 0, f"{sweep.adapter} passes {sweep.scenario}")
    print(f"{outcomes.count(True)} passed, {outcomes.count(False)} failed")
    return 0 if outcomes and all(outcomes) else 1


if __name__ == "__main__":
    sys.exit(main())
