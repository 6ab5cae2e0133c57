"""Prints the public surface of a build as a sorted list, one entry a line."""

import argparse
from pathlib import Path

import output_surface
import schema_surface
import swift_surface
import usage_surface
from tool import ROOT, Tool


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="the build folder, such as .build/release")
    parser.add_argument("--package", type=Path, default=ROOT, help="the checkout that was built")
    parser.add_argument("--live", action="store_true", help="list splitbrain-live instead")
    arguments = parser.parse_args()
    build = arguments.build.resolve()
    if arguments.live:
        print("\n".join(sorted(set(usage_surface.commands(Tool(build / "splitbrain-live"))))))
        return
    tool = Tool(build / "splitbrain")
    entries = {
        *usage_surface.entries(tool),
        *schema_surface.entries(tool),
        *output_surface.entries(tool),
        *swift_surface.entries(arguments.package.resolve(), build),
    }
    print("\n".join(sorted(entries)))


if __name__ == "__main__":
    main()
