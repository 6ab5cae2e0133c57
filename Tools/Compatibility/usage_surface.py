"""Commands, flags, enumerated flag values, and the names of strategies, workloads and so on."""

import json
import re
from collections.abc import Iterator
from typing import Any

from tool import ROOT, Tool

LISTS = ["strategies", "workloads", "faults", "models", "figures", "presets", "providers"]
# Options of `check` whose values ArgumentParser does not know.
CHECK_OPTIONS = ["--workload", "--model", "--input"]


def entries(tool: Tool) -> Iterator[str]:
    yield from commands(tool)
    for kind in LISTS:
        # A name is alone on its line, and its description is indented.
        for name in re.findall(r"^\S+$", tool.output("list", kind), re.MULTILINE):
            yield f"name {kind} {name}"
    history = ROOT / "docs/histories/stale-read.jsonl"
    for option in CHECK_OPTIONS:
        # The error for an unknown value lists the valid values.
        error = tool.usage_error("check", history, option, "?" * 20)
        for value in max(re.findall(r"[\w.+-]+(?:, [\w.+-]+)+", error), key=len).split(", "):
            yield f"value splitbrain check {option} {value}"


def commands(tool: Tool) -> Iterator[str]:
    return command_entries(json.loads(tool.output("--experimental-dump-help"))["command"], "")


def command_entries(command: dict[str, Any], parent: str) -> Iterator[str]:
    """Lists a command of ArgumentParser's help dump, under its name and each alias."""
    for name in [command["commandName"], *command.get("aliases", [])]:
        path = f"{parent} {name}".strip()
        yield f"command {path}"
        position = 0
        for argument in command.get("arguments", []):
            if argument["kind"] == "positional":
                position += 1
                spellings = [f"<{position}>"]
            else:
                spellings = [
                    ("--" if name["kind"] == "long" else "-") + name["name"]
                    for name in argument["names"]
                ]
            if not argument["isOptional"]:
                yield f"command {path} requires {spellings[0]}"
            completions = argument.get("completionKind", {}).get("list", {}).get("values", [])
            for spelling in spellings:
                yield f"{argument['kind']} {path} {spelling}"
                for value in argument.get("allValues") or completions:
                    yield f"value {path} {spelling} {value}"
        for subcommand in command.get("subcommands", []):
            yield from command_entries(subcommand, path)
