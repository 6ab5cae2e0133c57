"""Writes the reports and charts of docs/reference/benchmarks.md, and the README's report on TPC-C.

usage: standard_benchmarks.py TOOL [NAME...]
"""

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

DOCS = Path(__file__).resolve().parent
RESULTS = DOCS / "reference" / "benchmarks.md"
README = DOCS.parent / "README.md"
NAMES = ["tpcc", "smallbank", "tatp", "tpcb"]


def report_pattern(name: str) -> re.Pattern[str]:
    """Matches the fenced block with the benchmark's heading line, up to its closing fence."""
    return re.compile(f"^```text\n[^`]*^{name}: requests a second[^`]*", re.MULTILINE)


def pages_with_report(name: str) -> list[Path]:
    pages = [RESULTS, README] if name == "tpcc" else [RESULTS]
    for page in pages:
        if not report_pattern(name).search(page.read_text()):
            sys.exit(f"{page} has no block with the line '{name}: requests a second'.")
    return pages


def replace_report(page: Path, name: str, report: str) -> None:
    page.write_text(report_pattern(name).sub(lambda _: "```text\n" + report, page.read_text()))


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    for name in sys.argv[2:] or NAMES:
        # A measurement takes minutes, so a missing block is reported first.
        targets = pages_with_report(name)
        with tempfile.TemporaryDirectory() as folder:
            page = Path(folder, "page.html")
            command = [sys.argv[1], "curve", name, "--max-rate", "--html", str(page)]
            report = subprocess.check_output(command, text=True, env=os.environ | {"COLUMNS": "80"})
            chromium = ["chromium", "--headless", "--no-sandbox", "--hide-scrollbars"]
            picture = ["--window-size=1150,1000", f"--screenshot={DOCS / name}.png", page.as_uri()]
            subprocess.run(chromium + picture, check=True, stderr=subprocess.DEVNULL)
        for target in targets:
            replace_report(target, name, report)


if __name__ == "__main__":
    main()
