"""Finds the test targets whose inputs equal those of the last release, for CI to skip.

    python3 Tests/unchanged.py            prints those targets, and on stderr the reason for each
    python3 Tests/unchanged.py --record   prints a new Tests/released-suites.json

A target's inputs are its folder and its entry in the manifest, the same for every target below it,
the files that its sources name, the public histories, and the versions of Swift, SQLite and the
packages. Tests that run the tool may read any file, so they are never skipped.
"""

import hashlib
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

RECORD = Path("Tests/released-suites.json")
TOOL = "SplitbrainTool"
SWIFT = os.environ.get("SWIFT", "swift")
# The files that a plugin compiles into its target. HashSources reads all sources.
PLUGIN_INPUTS = {
    "EmbedFiles": ["Assets", "scenarios"],
    "HashSources": ["Package.swift", "Sources", "scenarios"],
}
Target = dict[str, Any]


def output(*command: str) -> str:
    environment = os.environ | {"SPLITBRAIN_TUNED_BUILD": "1", "SPLITBRAIN_WHOLE_MODULE": "0"}
    return subprocess.check_output(command, text=True, env=environment, stderr=subprocess.DEVNULL)


def digest(parts: Iterable[bytes]) -> str:
    hashes = b"".join(hashlib.sha256(part).digest() for part in parts)
    return hashlib.sha256(hashes).hexdigest()[:16]


def contents(path: Path) -> Iterator[bytes]:
    for file in sorted(path.rglob("*")) if path.is_dir() else [path]:
        if file.is_file():
            yield from [str(file.relative_to(path)).encode(), file.read_bytes()]


def folder(target: Target) -> Path:
    parent = {"test": "Tests", "plugin": "Plugins"}.get(target["type"], "Sources")
    return Path(target.get("path") or f"{parent}/{target['name']}")


def closure(name: str, targets: dict[str, Target]) -> set[str]:
    """Returns a target and all targets of this package below it."""
    uses = [*targets[name]["dependencies"], *targets[name].get("pluginUsages", [])]
    names = [next(iter(use.values()))[0] for use in uses if "product" not in use]
    return {name}.union(*(closure(below, targets) for below in names))


def named_files(tests: Path) -> set[str]:
    """Returns the files and folders of the repository with which a string in the tests begins."""
    found = set()
    for source in tests.rglob("*.swift"):
        for text in re.findall(r'(?:"|\)/)(\w[\w./-]*)', source.read_text()):
            paths = [Path(text), *Path(text).parents[:-1]]
            found.update([str(path) for path in paths if os.path.exists(path)][:1])
    return found


def inputs(suite: str, targets: dict[str, Target]) -> dict[str, str]:
    """Returns a digest of each input in the repository."""
    found, files = {}, named_files(folder(targets[suite]))
    for name in closure(suite, targets):
        entry = json.dumps(targets[name], sort_keys=True).encode()
        found[name] = digest([entry, *contents(folder(targets[name]))])
        if targets[name]["type"] == "plugin":
            files.update(PLUGIN_INPUTS[name])
    return found | {f"./{path}": digest(contents(Path(path))) for path in files}


def current() -> dict[str, str]:
    """Returns a digest of the inputs of each test target that does not run the tool."""
    manifest = json.loads(output(SWIFT, "package", "--ignore-lock", "dump-package"))
    targets = {target["name"]: target for target in manifest["targets"]}
    pins = json.loads(Path("Package.resolved").read_text())["pins"]
    histories = Path(os.environ.get("SPLITBRAIN_HISTORIES", "../shared/histories"))
    shared = {
        "Swift": digest([output(SWIFT, "--version").encode()]),
        "SQLite": output("pkg-config", "--modversion", "sqlite3").strip(),
        "the public histories": digest(contents(histories)),
        **{pin["identity"]: pin["state"].get("version", str(pin["state"])) for pin in pins},
    }
    return {
        name: digest([json.dumps(inputs(name, targets) | shared, sort_keys=True).encode()])
        for name, target in targets.items()
        if target["type"] == "test" and TOOL not in closure(name, targets)
    }


def main() -> None:
    if sys.argv[1:] == ["--record"]:
        release = output("git", "rev-parse", "--short=8", "HEAD").strip()
        print(json.dumps({"release": release, "suites": current()}, indent=2, sort_keys=True))
        return
    record = json.loads(RECORD.read_text())
    for name, found in current().items():
        if record["suites"].get(name) == found:
            print(name)
            reason = f"its sources, dependencies and data equal those of {record['release']}"
            print(f"Skipped the full samples of {name}: {reason}.", file=sys.stderr)


if __name__ == "__main__":
    main()
