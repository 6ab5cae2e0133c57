"""Times each command and the Python library on realistic/, with 200 and with 100,000 rows.

usage: realistic.py TOOL [APPLICATION...]

Prints a table of CPU seconds for each application.
"""

import shutil
import sys
import tempfile
from pathlib import Path

from sql_speed import measure

FOLDER = Path(__file__).resolve().parent / "realistic"
SCALES = {"200 rows": 1, "100,000 rows": 500}
CRDT = ["--variant", "crdt"]
COMMANDS = {
    "validate": ["validate"],
    "run, three designs": ["run", "--format", "json"],
    "run, one design with its fix": ["run", *CRDT, "--details"],
    "explore, one design": ["explore", *CRDT],
    "sweep, 12 runs": ["sweep", "--seeds", "4", "--out", "{scratch}/runs.db"],
    "shrink": ["shrink", *CRDT, "--out", "{scratch}/small.yaml"],
    "decide": ["decide", "--seeds", "1", "--set", "traffic={policy: latency, ttl: 30s}"],
    "curve --max-rate, one design": ["curve", *CRDT, "--max-rate"],
}
# The package would otherwise look for the tool of an installed wheel.
PYTHON = """
import sys
function, file, tool, sys.path[0] = sys.argv[1:]
import splitbrain
splitbrain.program = lambda _: tool
try:
    getattr(splitbrain, function)(file)
except Exception:
    sys.exit(70)
"""


def commands(tool: str) -> dict[str, list[str]]:
    """Returns the command lines by their titles. {file} and {scratch} stand for paths."""
    lines = {
        title: [tool, name, "{file}", *options, *([] if name == "validate" else ["--jobs", "1"])]
        for title, (name, *options) in COMMANDS.items()
    }
    package = str(FOLDER.parents[1] / "Tools" / "Packaging")
    return lines | {
        f"Python's {name}, three designs": [
            sys.executable,
            "-Bc",
            PYTHON,
            name,
            "{file}",
            tool,
            package,
        ]
        for name in ["run", "fixes"]
    }


def seconds(name: str, words: list[str], scale: int) -> float:
    with tempfile.TemporaryDirectory() as scratch:
        shutil.copytree(FOLDER, scratch, dirs_exist_ok=True)
        file = Path(scratch) / f"{name}.yaml"
        file.write_text(file.read_text().replace("scale: 500", f"scale: {scale}"))
        own = [word.replace("{scratch}", scratch).replace("{file}", str(file)) for word in words]
        return measure(own)[0]


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    tool = str(Path(sys.argv[1]).resolve())
    for name in sys.argv[2:] or sorted(file.stem for file in FOLDER.glob("*.yaml")):
        print(f"| {name} | {' | '.join(SCALES)} |\n|---|---|---|")
        for command, words in commands(tool).items():
            times = [f"{seconds(name, words, scale):.1f}" for scale in SCALES.values()]
            print(f"| {command} | {' | '.join(times)} |", flush=True)
        print()


if __name__ == "__main__":
    main()
