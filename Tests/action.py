"""Runs the steps of action.yml on the output of `git archive`, and lints the workflows.

    python3 Tests/action.py TOOL ARCHIVE

TOOL stands in for the static build, and `make dist` wrote ARCHIVE. Needs PyYAML, actionlint and
shellcheck, which `make test-action` installs.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import unittest
from dataclasses import dataclass
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from xml.etree import ElementTree

import yaml

ROOT = Path(__file__).resolve().parent.parent
SCENARIO = """\
regions: [a, b]
strategy: {kind: async-primary}
workload: {kind: register, keys: 2, clients-per-region: 1, think: 50ms}
duration: 1s
variants:
  - {name: a design that passes, expect: {converged: holds}}
  - {name: failing, expect: {converged: violated}}
"""
PASSING = "--variant 'a design that passes'"
# Replaces `make -C FOLDER static`. Like SwiftPM, it writes Package.resolved.
MAKE = """\
#!/bin/sh
set -eu
test "$1 $3" = "-C static"
grep -q '^static:' "$2/Tools/Packaging/targets.mk"
mkdir -p "$2/.build-static"
cp "$BUILT_TOOL" "$2/.build-static/splitbrain"
echo '{}' > "$2/Package.resolved"
echo built >> "$BUILD_LOG"
"""


def script(path: Path, text: str) -> Path:
    path.parent.mkdir(exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)
    return path


def unpack(folder: Path) -> None:
    """Unpacks the tracked files, including uncommitted changes to them."""
    git = ["git", "-C", str(ROOT)]
    commit = subprocess.check_output([*git, "stash", "create"], text=True).strip() or "HEAD"
    folder.mkdir()
    archive = subprocess.check_output([*git, "archive", commit])
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)


@dataclass
class Result:
    status: int
    log: str
    outputs: dict[str, str]


class Job:
    """A job of GitHub Actions, as far as action.yml needs one. Jobs in one folder share a cache."""

    def __init__(self, folder: Path, tool: Path) -> None:
        self.folder = folder
        self.workspace = folder / "work space"
        self.temp = folder / "runner temp"
        for path in [self.workspace, self.temp]:
            shutil.rmtree(path, ignore_errors=True)
        self.temp.mkdir()
        unpack(self.workspace)
        (self.workspace / "my scenario.yaml").write_text(SCENARIO)
        self.environment = {
            "PATH": f"{script(folder / 'bin/make', MAKE).parent}:{os.environ['PATH']}",
            "BUILT_TOOL": str(tool),
            "BUILD_LOG": str(self.temp / "builds"),
            "GITHUB_ACTIONS": "true",
            # The runner gives this path for `uses: ./`.
            "GITHUB_ACTION_PATH": f"{self.workspace}/./",
            "GITHUB_OUTPUT": str(self.temp / "output"),
            "GITHUB_STEP_SUMMARY": str(self.temp / "summary"),
            "GITHUB_WORKSPACE": str(self.workspace),
            "RUNNER_ARCH": "X64",
            "RUNNER_OS": "Linux",
            "RUNNER_TEMP": str(self.temp),
        }

    def builds(self) -> int:
        log = self.temp / "builds"
        return log.read_text().count("built") if log.exists() else 0

    def use(self, options: str, audit: str = "", **inputs: str) -> Result:
        action = yaml.safe_load((self.workspace / "action.yml").read_text())
        # Other expressions raise KeyError. In a container job, `runner.temp` and
        # `github.action_path` are wrong.
        context = {
            f"inputs.{name}": entry.get("default") for name, entry in action["inputs"].items()
        }
        context |= {
            "inputs.scenario": "" if audit else "my scenario.yaml",
            "inputs.audit": audit,
            "inputs.seeds": "2",
            "inputs.options": options,
            **{f"inputs.{name}": value for name, value in inputs.items()},
        }

        def expand(text: str) -> str:
            def value(match: re.Match[str]) -> str:
                *preferred, last = match[1].split(" || ")
                return next(filter(None, map(context.get, preferred)), context[last])

            return re.sub(r"\$\{\{ (.*?) \}\}", value, text)

        status, log = 0, ""
        for step in action["runs"]["steps"]:
            if "if" in step:
                name, operator, value = re.fullmatch(r"(\S+) ([=!]=) '(.*)'", step["if"]).groups()
                if (context.get(name) == value) != (operator == "=="):
                    continue
            if "uses" in step:
                self.cache(step["uses"], expand(step["with"]["path"]), expand(step["with"]["key"]))
                continue
            output = Path(self.environment["GITHUB_OUTPUT"])
            output.write_text("")
            variables = {name: expand(text) for name, text in step.get("env", {}).items()}
            file = script(self.temp / "step.sh", expand(step["run"]))
            process = subprocess.run(
                [step["shell"], "--noprofile", "--norc", "-eo", "pipefail", file],
                cwd=self.workspace,
                env=self.environment | variables,
                capture_output=True,
                text=True,
            )
            status, log = process.returncode, log + process.stdout + process.stderr
            for line in output.read_text().splitlines():
                name, value = line.split("=", 1)
                context[f"steps.{step['id']}.outputs.{name}"] = value
            if status != 0:
                break
        assert "steps.prepare.outputs.key" in context, log
        outputs = {name: expand(entry["value"]) for name, entry in action["outputs"].items()}
        return Result(status, log, outputs)

    def cache(self, action: str, path: str, key: str) -> None:
        assert not {".", ".."} & set(path.split("/")), f"actions/cache rejects {path}"
        entry = self.folder / f"cache-{key}"
        if action.startswith("actions/cache/save@"):
            assert not entry.exists(), f"{key} is saved twice"
            shutil.copy(path, entry)
            return
        assert action.startswith("actions/cache/restore@"), action
        if entry.exists():
            Path(path).parent.mkdir(exist_ok=True)
            shutil.copy(entry, path)


def failures(result: Result) -> list[bool]:
    """Whether each test case of the JUnit file failed."""
    cases = ElementTree.parse(result.outputs["junit"]).iter("testcase")
    return [case.find("failure") is not None for case in cases]


class ActionTests(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        # A wrapper, because a build may load libraries from its own folder.
        self.tool = script(self.folder / "tool", f'#!/bin/sh\nexec "{TOOL}" "$@"\n')

    def test_a_fresh_clone_builds_and_passes(self) -> None:
        job = Job(self.folder, self.tool)
        self.assertFalse((job.workspace / "Package.resolved").exists())
        result = job.use(PASSING)
        self.assertEqual((result.status, job.builds()), (0, 1), result.log)
        self.assertEqual(failures(result), [False, False])
        self.assertIn("a design that passes", (job.temp / "summary").read_text())

    def test_a_package_replaces_the_build_and_the_cache(self) -> None:
        job = Job(self.folder, self.tool)
        shutil.copy(ARCHIVE, job.workspace / "my package.tar.gz")
        handler = partial(SimpleHTTPRequestHandler, directory=ARCHIVE.parent)
        with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            job.environment["no_proxy"] = "127.0.0.1"
            site = f"http://127.0.0.1:{server.server_port}"
            for package in ["my package.tar.gz", f"{site}/{ARCHIVE.name}"]:
                result = job.use(PASSING, package=package)
                self.assertEqual((result.status, failures(result)), (0, [False, False]), result.log)
            self.assertIn("404", job.use(PASSING, package=f"{site}/missing.tar.gz").log)
            server.shutdown()
        for package in ["my scenario.yaml", "missing.tar.gz"]:
            result = job.use(PASSING, package=package)
            self.assertEqual(result.status, 65, result.log)
            self.assertIn("::error::The input 'package'", result.log)
        self.assertEqual((job.builds(), list(self.folder.glob("cache-*"))), (0, []))

    def test_a_failing_scenario_reports_and_caches_the_tool(self) -> None:
        for builds in [1, 0]:
            job = Job(self.folder, self.tool)
            result = job.use("--variant failing")
            self.assertEqual((result.status, job.builds()), (1, builds), result.log)
            self.assertEqual(failures(result), [True, True])
            self.assertIn("converged", Path(result.outputs["sarif"]).read_text())
            self.assertIn("::error file=my scenario.yaml,line=7", result.log)

    def test_an_audit_reports_at_the_lines_of_the_schema(self) -> None:
        job = Job(self.folder, self.tool)
        (job.workspace / "my schema.sql").write_text("\nCREATE TABLE t (id bigserial PRIMARY KEY);")
        result = job.use("--preset pglogical", audit="my schema.sql")
        self.assertEqual(result.status, 1, result.log)
        self.assertIn("::error file=my schema.sql,line=2", result.log)
        self.assertIn("my%20schema.sql", Path(result.outputs["sarif"]).read_text())
        self.assertIn("Not ready", (job.temp / "summary").read_text())
        passing = job.use("--single-writer t", audit="my schema.sql")
        self.assertEqual(passing.status, 0, passing.log)

    def test_a_migration_is_reported_at_its_own_lines(self) -> None:
        job = Job(self.folder, self.tool)
        (job.workspace / "s.sql").write_text("CREATE TABLE t (id bigserial PRIMARY KEY, x int);")
        for sql, status in [("CREATE INDEX ON t (x);", 0), ("\nALTER TABLE t ADD y int;", 1)]:
            (job.workspace / "my change.sql").write_text(sql)
            result = job.use("--preset pglogical", audit="s.sql", migration="my change.sql")
            self.assertEqual(result.status, status, result.log)
        self.assertIn("::error file=my change.sql,line=2", result.log)
        self.assertIn("replicate_ddl_command", (job.temp / "summary").read_text())
        stated = job.use("", audit="s.sql", migration="my change.sql", rollout="replicated")
        self.assertEqual(stated.status, 0, stated.log)

    def test_two_uses_share_the_build_and_not_the_reports(self) -> None:
        job = Job(self.folder, self.tool)
        first, second = job.use(PASSING), job.use("--variant failing")
        self.assertEqual(job.builds(), 1)
        self.assertEqual(failures(first) + failures(second), [False, False, True, True])
        self.assertNotEqual(first.outputs["sarif"], second.outputs["sarif"])

    def test_the_cache_key_follows_the_sources(self) -> None:
        job = Job(self.folder, script(self.tool, "#!/bin/sh\n"))
        for file, builds in [("README.md", 1), ("LICENSE", 1), ("Sources/Live/New.swift", 2)]:
            (job.workspace / file).write_text("changed")
            job.use("")
            self.assertEqual(job.builds(), builds, file)

    def test_options_are_split_and_not_evaluated(self) -> None:
        job = Job(self.folder, script(self.tool, "#!/bin/sh\nprintf '%s\\0' \"$@\"\n"))
        job.use("")
        cases = {
            "": [],
            " a \n\tb\n": ["a", "b"],
            "--variant='a b' \"c 'd'\" ''": ["--variant=a b", "c 'd'", ""],
            r"""'it'\''s' a\ b "\"\\\$\d" '\'""": ["it's", "a b", '"\\$\\d', "\\"],
            "a \\\n b 'c\nd' é🚀": ["a", "b", "c\nd", "é🚀"],
            "* ~ {a,b} $HOME; >x": ["*", "~", "{a,b}", "$HOME;", ">x"],
            '$(pwd) "`pwd`"': ["$(pwd)", "`pwd`"],
        }
        for options, expected in cases.items():
            arguments = job.use(options).log.split("\0")[:-1]
            self.assertEqual(arguments[arguments.index("--sarif") + 2 :], expected, options)
        result = job.use("--variant 'a b")
        self.assertEqual(result.status, 64)
        self.assertIn("lacks a closing '", result.log)

    def test_the_steps_pass_shellcheck(self) -> None:
        for step in yaml.safe_load((ROOT / "action.yml").read_text())["runs"]["steps"]:
            if "run" in step:
                command = ["shellcheck", "--shell=bash", "-"]
                subprocess.run(command, input="set -e\n" + step["run"], text=True, check=True)

    def test_the_workflows_pass_actionlint(self) -> None:
        workspace = Job(self.folder, self.tool).workspace
        # actionlint finds local actions from the root of a repository.
        subprocess.run(["git", "init", "-q", workspace], check=True)
        # Each call also checks the repository's own workflows.
        self.assertTrue((workspace / ".github/workflows/release.yml").exists())

        def lint(workflow: str) -> str:
            local = workflow.replace("OWNER/splitbrain@REF", "./")
            (workspace / ".github/workflows/test.yml").write_text(local)
            process = subprocess.run(["actionlint"], cwd=workspace, capture_output=True, text=True)
            return process.stdout + process.stderr if process.returncode else ""

        blocks = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/reports.md").read_text(), re.DOTALL)
        [documented] = [block for block in blocks if "runs-on:" in block]
        self.assertEqual(lint(documented), "")
        self.assertEqual(lint((ROOT / "deploy/sweep-matrix.yml").read_text()), "")
        # These show that inputs and outputs were compared with action.yml.
        self.assertIn("sedes", lint(documented.replace("seeds:", "sedes:")))
        self.assertIn("sarf", lint(documented.replace("outputs.sarif", "outputs.sarf")))


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    TOOL = Path(sys.argv.pop(1)).resolve(strict=True)
    ARCHIVE = Path(sys.argv.pop(1)).resolve(strict=True)
    for program in ["actionlint", "shellcheck"]:
        if not shutil.which(program):
            sys.exit(f"NOT TESTED: {program} is missing. Install it, or install micromamba.")
    unittest.main()
