#!/usr/bin/env python3
"""Compares the simulator with real servers, and rewrites one section of docs/validation.md."""

import argparse
from pathlib import Path

import conflicts
import procedures
import timing
from live import Runner

ROOT = Path(__file__).resolve().parents[2]


def replace_section(page: Path, name: str, text: str) -> None:
    start, end = f"<!-- {name}: written by make validate -->\n", f"<!-- end of {name} -->\n"
    before, rest = page.read_text().split(start)
    page.write_text(f"{before}{start}\n{text}\n\n{end}{rest.split(end)[1]}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tool", type=Path, help="splitbrain-live")
    parser.add_argument("postgres", type=Path, help="the folder with PostgreSQL 18's programs")
    parser.add_argument("section", choices=["timing", "conflicts", "procedures"])
    parser.add_argument("--cases", type=int, default=200, help="conflict cases for each preset")
    parser.add_argument("--seed", type=int, default=1, help="the seed of the conflict cases")
    parser.add_argument(
        "--out", type=Path, default=ROOT / ".build/validation", help="for scenarios and reports"
    )
    parser.add_argument(
        "--inputs", type=Path, default=Path(__file__).with_name("inputs"), help="for the procedures"
    )
    parser.add_argument("--resume", action="store_true", help="reuse the reports in that folder")
    options = parser.parse_args()
    if options.cases < 1:
        parser.error("--cases must be at least 1")
    if not options.tool.is_file():
        parser.error(f"{options.tool} does not exist")
    options.out.mkdir(parents=True, exist_ok=True)
    runner = Runner(options.tool.resolve(), options.postgres.resolve(), options.out, options.resume)
    if options.section == "timing":
        text = timing.measure(runner)
    elif options.section == "procedures":
        if not (options.inputs / "migrations").is_dir():
            parser.error(f"{options.inputs} has no folder migrations")
        text = procedures.measure(runner, options.inputs)
    else:
        text = conflicts.measure(runner, options.cases, options.seed)
    replace_section(ROOT / "docs/validation.md", options.section, text)
    print(f"\n{text}")


if __name__ == "__main__":
    main()
