"""JSON keys, columns and routes, taken from real output. The schemas do not list all of them."""

import csv
import json
import re
import sqlite3
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPConnection
from pathlib import Path
from urllib.parse import urlsplit

from tool import ROOT, Tool

SCENARIO = ROOT / "Tests/Fixtures/results-bdd7cbb.yaml"


def entries(tool: Tool) -> Iterator[str]:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        yield from run_entries(tool, folder)
        yield from check_entries(tool, folder)
        yield from table_entries(tool, folder)
        yield from route_entries(tool, folder / "runs")


def json_keys(value: object, path: str, skipping: str | None = None) -> Iterator[str]:
    if isinstance(value, dict):
        for key, child in value.items():
            yield f"json-key {path}.{key}"
            if key != skipping:
                yield from json_keys(child, f"{path}.{key}", skipping)
    elif isinstance(value, list):
        for child in value:
            yield from json_keys(child, f"{path}[]", skipping)


def run_entries(tool: Tool, folder: Path) -> Iterator[str]:
    run: list[str | Path] = ["run", SCENARIO, "--variant", "failover"]
    reports = tool.output(*run, "--seeds", "2", "--format", "json").splitlines()
    reports.append(tool.output("compare", SCENARIO, "--seeds", "1", "--format", "json"))
    for report in map(json.loads, reports):
        # The anomalies of a simulated run may change between releases. `check` has fixed input.
        yield from json_keys(report, report["kind"], skipping="anomalies")

    runs, table, metrics, trace = (folder / name for name in ["runs", "csv", "metrics", "trace"])
    tool.output(*run, "--out", runs, "--csv", table, "--metrics", metrics, "--trace", trace)
    yield from json_keys(json.loads(trace.read_bytes()), "trace")
    for line in next(runs.glob("*.history.jsonl")).read_bytes().splitlines():
        yield from json_keys(json.loads(line), "history")
    for name, file in [("runs", table), ("losses", next(runs.glob("*.losses.csv")))]:
        for column in next(csv.reader(file.read_text("utf-8").splitlines())):
            yield f"csv-column {name} {column}"
    for name in re.findall(r"^# TYPE (\S+)", metrics.read_text("utf-8"), re.MULTILINE):
        yield f"openmetrics {name}"


def check_entries(tool: Tool, folder: Path) -> Iterator[str]:
    sarif = folder / "sarif"
    for history in (ROOT / "docs/histories").glob("*.jsonl"):
        for model in [[], ["--model", "auto"]]:
            report = tool.output("check", history, *model, "--format", "json", "--sarif", sarif)
            yield from json_keys(json.loads(report), "check")
            yield from json_keys(json.loads(sarif.read_bytes()), "sarif")


def table_entries(tool: Tool, folder: Path) -> Iterator[str]:
    results = folder / "results.db"
    tool.output("sweep", SCENARIO, "--seeds", "1", "--out", results)
    query = """SELECT t.name, c.name FROM sqlite_master AS t, pragma_table_info(t.name) AS c
               WHERE t.type IN ('table', 'view')"""
    with closing(sqlite3.connect(results)) as database:
        for table, column in database.execute(query):
            yield f"results-column {table}.{column}"


def route_entries(tool: Tool, runs: Path) -> Iterator[str]:
    report = next(runs.glob("*.json")).name
    command: list[str | Path] = [tool.path, "serve", runs, "--port", "0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, encoding="utf-8") as server:
        try:
            assert server.stdout is not None
            port = urlsplit(server.stdout.readline().split()[0]).port
            for route in ["/", "/favicon.ico", "/runs.json", "/files/NAME"]:
                with closing(HTTPConnection("127.0.0.1", port, timeout=30)) as connection:
                    connection.request("GET", route.replace("NAME", report))
                    response = connection.getresponse()
                    if response.status != HTTPStatus.OK:
                        continue
                    yield f"route {route}"
                    if route == "/runs.json":
                        yield from json_keys(json.load(response), route)
        finally:
            server.terminate()
