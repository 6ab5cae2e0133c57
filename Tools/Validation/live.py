"""Runs a scenario through splitbrain-live, and keeps the scenario and the report in a folder."""

import json
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Report = dict[str, Any]
REFUSED, NOT_INSTALLED = 65, 69


class RunFailed(Exception):
    """splitbrain-live ended without a report."""


class Refused(SystemExit):
    """splitbrain-live does not run the scenario."""


@dataclass
class Runner:
    tool: Path
    # A folder with the programs of PostgreSQL 18. pglogical and etcd come from PATH.
    postgres: Path
    folder: Path
    resume: bool

    def run(self, scenario: dict[str, Any]) -> Report:
        path = self.folder / f"{scenario['name']}.yaml"
        # JSON is also YAML.
        text = json.dumps(scenario, indent=2) + "\n"
        if not (path.exists() and path.read_text() == text):
            path.with_suffix(".json").unlink(missing_ok=True)
            path.write_text(text)
        return self.run_file(path, scenario["strategy"]["preset"])

    def run_file(self, path: Path, preset: str) -> Report:
        saved = path.with_suffix(".json")
        if not (self.resume and saved.exists()):
            saved.unlink(missing_ok=True)
            command = [str(self.tool), "run", str(path), "--format", "json"]
            if preset.startswith("postgres-"):
                command += ["--bin-dir", str(self.postgres)]
            result = subprocess.run(command, capture_output=True, text=True, check=False)
            if result.returncode == REFUSED:
                raise Refused(result.stderr.strip())
            if result.returncode == NOT_INSTALLED:
                raise SystemExit(result.stderr.strip())
            # Statuses 1 to 3 are verdicts.
            if result.returncode not in range(4) or not result.stdout:
                raise RunFailed(f"{path}: status {result.returncode}: {result.stderr.strip()}")
            saved.write_text(result.stdout)
        report: Report = json.loads(saved.read_text())
        return report


def versions(reports: list[Report]) -> str:
    tools = sorted({report["toolVersion"] for report in reports})
    systems = sorted({report["system"] for report in reports})
    return f"splitbrain-live {' and '.join(tools)} against {', '.join(systems)}"


def table(header: list[str], rows: list[list[str]]) -> str:
    lines = [f"| {' | '.join(cells)} |" for cells in [header, *rows]]
    return "\n".join([lines[0], "|---" * len(header) + "|", *lines[1:]])
