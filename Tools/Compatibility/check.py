"""Fails if the current surface breaks the surface of a release. surface.py writes both lists."""

import argparse
import sys
from pathlib import Path

# "OWNER requires X" is an obligation of users, such as a protocol requirement without a default.
# It may disappear, but a released OWNER may not gain one.
REQUIRES = " requires "


def breaks(released: set[str], current: set[str]) -> list[str]:
    removed = [f"removed: {entry}" for entry in released - current if REQUIRES not in entry]
    required = [
        f"new requirement: {entry}"
        for entry in current - released
        if REQUIRES in entry and entry.partition(REQUIRES)[0] in released
    ]
    return sorted(removed + required)


def read(path: Path) -> set[str]:
    entries = set(path.read_text("utf-8").splitlines())
    if not entries:
        raise SystemExit(f"{path} is empty")
    return entries


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("current", type=Path)
    parser.add_argument("releases", type=Path, nargs="+")
    arguments = parser.parse_args()
    current = read(arguments.current)
    status = 0
    for path in arguments.releases:
        released = read(path)
        problems = breaks(released, current)
        for problem in problems:
            print(f"{path.stem}: {problem}")
        print(f"{path.stem}: {len(released)} entries checked, {len(problems)} breaking changes")
        if problems:
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
