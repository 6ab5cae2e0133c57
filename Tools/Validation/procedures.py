"""Carries out printed procedures on real servers: those of migrations, and runbooks on links."""

import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from live import Refused, Report, RunFailed, Runner, table, versions

PRESETS = ["postgres-logical", "pglogical"]
REGIONS = ["a,b", "a,b,c"]


@dataclass
class Result:
    name: str
    group: str
    preset: str
    # Empty if every step ran, no link stopped, and all regions have the same rows.
    problem: str = ""
    # None if nothing ran.
    report: Report | None = None


def problem_of(report: Report) -> str:
    """Looks at the servers' own rows, and not only at the agreement with the prediction."""
    real = report["real"]
    first, *others = real["rows"].values()
    if report["status"] != "confirmed":
        return "; ".join(report["differences"]) or str(report["status"])
    if real["stoppedLinks"] or any(rows != first for rows in others):
        return "the regions differ"
    return "" if report["procedure"]["completed"] else "no step ran"


def carry_out(runner: Runner, result: Result, scenario: Path) -> Result:
    try:
        result.report = runner.run_file(scenario, result.preset)
        result.problem = problem_of(result.report)
    except Refused:
        result.problem = "a live run [refuses](real-servers.md#privileges) the schema"
    except RunFailed as failure:
        print(failure)
        result.problem = "did not finish"
    print(f"{result.name}, {result.group}, {result.preset}: {result.problem or 'ok'}", flush=True)
    return result


def migrate(runner: Runner, files: tuple[Path, Path], preset: str, regions: str) -> Result:
    schema, change = files
    count = len(regions.split(","))
    result = Result(f"{change.stem} on {schema.stem}", f"migrations in {count} regions", preset)
    out = runner.folder / f"{schema.stem}-{change.stem}-{preset}-{count}"
    audit = [str(runner.tool.with_name("splitbrain")), "audit", str(schema), "--format", "json"]
    audit += ["--migration", str(change), "--preset", preset, "--regions", regions]
    audit += ["--set", "strategy.sequences=interleaved", "--out", str(out)]
    printed = subprocess.run(audit, capture_output=True, check=False).stdout
    procedure = json.loads(printed)["presets"][0]["procedure"]
    if procedure is None:
        result.problem = "the audit offers no procedure"
        return result
    return carry_out(runner, result, Path(procedure["scenarioFile"]))


def repair(runner: Runner, scenario: Path, preset: str) -> Result:
    copy = runner.folder / f"{scenario.stem}-{preset}.yaml"
    copy.write_text(scenario.read_text().replace(PRESETS[0], preset))
    return carry_out(runner, Result(scenario.stem, "runbooks", preset), copy)


def migrations(cases: Path) -> list[tuple[Path, Path]]:
    """Each schema NAME.sql with each migration in the folder NAME."""
    changes = sorted(cases.glob("migrations/*/*.sql"))
    return [(change.parent.with_suffix(".sql"), change) for change in changes]


def measure(runner: Runner, cases: Path) -> str:
    # A run mostly waits.
    with ThreadPoolExecutor(3) as pool:
        futures = [
            pool.submit(migrate, runner, files, preset, regions)
            for regions in REGIONS
            for files in migrations(cases)
            for preset in PRESETS
        ] + [
            pool.submit(repair, runner, scenario, preset)
            for scenario in sorted(cases.glob("runbooks/*.yaml"))
            for preset in PRESETS
        ]
    results = [future.result() for future in futures]

    def cell(group: str, preset: str) -> str:
        own = [each for each in results if (each.group, each.preset) == (group, preset)]
        return f"{sum(not each.problem for each in own)} of {len(own)}"

    groups = dict.fromkeys(each.group for each in results)
    rows = [[group, *(cell(group, preset) for preset in PRESETS)] for group in groups]
    others = dict.fromkeys(
        f"- {each.name}, under `{each.preset}`: {each.problem}." for each in results if each.problem
    )
    reports = [each.report for each in results if each.report]
    parts = [
        table(["procedures", *(f"`{preset}`" for preset in PRESETS)], rows),
        "\n".join(others),
        f"Measured with {versions(reports)}.",
    ]
    return "\n\n".join(filter(None, parts))
