"""Keys and enumerated values in the JSON Schemas of scenarios and of results."""

import json
from collections.abc import Iterator
from typing import Any

from tool import Tool

Schema = dict[str, Any]


def entries(tool: Tool) -> Iterator[str]:
    for name, arguments in [("scenario", []), ("result", ["--results"])]:
        root = json.loads(tool.output("schema", *arguments))
        yield from walk(root, root, name)


def walk(schema: Schema, root: Schema, path: str) -> Iterator[str]:
    """Lists the keys below a path. Paths do not depend on the names of definitions."""
    schema = resolve(schema, root)
    for value in schema.get("enum", []):
        yield f"schema-value {path} {value}"
    for key, child in schema.get("properties", {}).items():
        yield f"schema-key {path}.{key}"
        # Variants repeat top-level sections, whose keys are listed once.
        section = root.get("properties", {}).get(key, {}).get("$ref")
        if schema is root or section is None or child.get("$ref") != section:
            yield from walk(child, root, f"{path}.{key}")
    for keyword, suffix in [("items", "[]"), ("additionalProperties", ".*")]:
        if isinstance(schema.get(keyword), dict):
            yield from walk(schema[keyword], root, path + suffix)
    for choice in schema.get("anyOf", []) + schema.get("oneOf", []):
        yield from walk(choice, root, path + label(resolve(choice, root), path))


def resolve(schema: Schema, root: Schema) -> Schema:
    while "$ref" in schema:
        schema = root["$defs"][schema["$ref"].removeprefix("#/$defs/")]
    return schema


def label(choice: Schema, path: str) -> str:
    """Names one alternative, such as `(raft)`, so that its keys are not confused with another's."""
    kind = choice.get("properties", {}).get("kind", {})
    names = [kind["const"]] if "const" in kind else kind.get("enum", [])
    if path == "scenario.faults[]":
        # A fault is named by its only required key.
        names = choice.get("required", [])[:1]
    return f"({names[0]})" if len(names) == 1 else ""
