"""Installs the archive and the wheel outside the checkout, and uses them with an empty environment.

    POSTGRES_18=FOLDER PYTHONPATH=Tools/Validation python3 Tests/packages.py DIST

Needs Tests/requirements.txt and PostgreSQL with pglogical, which `make test-dist` installs.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
import unittest
from pathlib import Path

from server import server

ROOT = Path(__file__).resolve().parent.parent
PROGRAMS = ["splitbrain", "splitbrain-live"]
LIBRARIES = {
    *["splitbrain", "swift", "icu", "sqlite", "zlib", "gcc-runtime", "glibc", "libyaml"],
    *re.findall(r'\.package\(url: "[^"]*/([^"/]+)"', (ROOT / "Package.swift").read_text()),
}


def output(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True)


class Installed:
    """The tests of both packages. `install` puts the programs into `prefix`/bin."""

    pattern: str
    licenses: str
    launcher: str

    @classmethod
    def setUpClass(cls) -> None:
        [cls.package] = DIST.glob(cls.pattern)
        cls.folder = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        cls.prefix = cls.folder / "my prefix"
        cls.install()

    def run_tool(self, program: str | Path, *arguments: str | Path, status: int = 0) -> str:
        command = [self.prefix / "bin" / program, *arguments]
        result = subprocess.run(command, cwd=self.folder, env={}, capture_output=True, text=True)
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def test_the_package_is_small_and_named_after_its_version(self) -> None:
        self.assertLess(self.package.stat().st_size, 50_000_000)
        for program in PROGRAMS:
            version = self.run_tool(program, "--version").partition("+")[0]
            self.assertTrue(self.package.name.startswith(f"splitbrain-{version}-"), version)

    def test_the_programs_load_only_glibc(self) -> None:
        for program in PROGRAMS:
            loaded = re.findall(r"(\S+) =>", output("ldd", self.prefix / "bin" / program))
            self.assertLessEqual(set(loaded), {"libc.so.6", "libm.so.6"})

    def test_the_quickstart_has_the_digests_of_the_build(self) -> None:
        # --verify-determinism starts the program a second time.
        self.run_tool("splitbrain", "run", "quickstart", "--verify-determinism")
        arguments = ["run", "quickstart", "--format", "json"]
        built = output(ROOT / ".build/release/splitbrain", *arguments)
        packaged = self.run_tool("splitbrain", *arguments)
        digests = [re.findall(r'"digest":"(\w+)"', report) for report in [built, packaged]]
        self.assertEqual(digests[0], digests[1])
        self.assertEqual(len(digests[0]), 3)

    def test_an_audit_of_a_compressed_log(self) -> None:
        for name in ["school.sql", "school-data.sql", "school.log"]:
            shutil.copy(ROOT / "scenarios/sql" / name, self.folder)
        output("gzip", self.folder / "school.log")
        inputs = ["school.sql", "--data", "school-data.sql", "--log", "school.log.gz"]
        report = self.run_tool("splitbrain", "audit", *inputs, "--preset", "pglogical", status=1)
        self.assertRegex(report, r"(?s)^Not ready: .*\n\d+ hazards")
        self.assertIn("20 of 20 committed transactions understood", report)

    def test_a_live_run(self) -> None:
        arguments = ["pglogical", "--variant", "beyond", "--out", "live", "--format", "json"]
        report = self.run_tool("splitbrain-live", "run", *arguments)
        self.assertEqual(json.loads(report.splitlines()[0])["status"], "confirmed")

    def test_a_link_to_each_program_works(self) -> None:
        for program in PROGRAMS:
            (self.folder / program).symlink_to(self.prefix / "bin" / program)
            self.assertIn(f"USAGE: {program} ", self.run_tool(self.folder / program, "help"))

    def test_the_package_has_the_launcher_for_javascript(self) -> None:
        [launcher] = self.prefix.glob(self.launcher)
        source = ROOT / "Tools/Packaging/splitbrain/maelstrom.js"
        self.assertEqual(launcher.read_bytes(), source.read_bytes())

    def test_every_library_has_its_licence(self) -> None:
        [folder] = self.prefix.glob(self.licenses)
        self.assertLessEqual(LIBRARIES, {library.name for library in folder.iterdir()})
        self.assertTrue((folder / "swift-nio/Sources/CNIOLLHTTP/LICENSE").exists())


class Archive(Installed, unittest.TestCase):
    pattern = "*.tar.gz"
    licenses = "share/doc/splitbrain/licenses"
    launcher = "share/splitbrain/maelstrom.js"

    @classmethod
    def install(cls) -> None:
        cls.prefix.mkdir()
        output("tar", "-xzf", cls.package, "-C", cls.prefix, "--strip-components", "1")

    def test_every_command_has_a_manual_page(self) -> None:
        pages = {page.stem for page in (self.prefix / "share/man/man1").iterdir()}
        commands = ["run", "audit", "import-terraform", "live", "live-run"]
        self.assertLessEqual({"splitbrain", *[f"splitbrain-{name}" for name in commands]}, pages)

    def test_bash_completes_a_command(self) -> None:
        script = self.prefix / "share/bash-completion/completions/splitbrain"
        complete = "COMP_WORDS=(splitbrain swe) COMP_CWORD=1; _splitbrain splitbrain swe splitbrain"
        line = f'source "$1"; {complete} 2>/dev/null; echo "${{COMPREPLY[*]}}"'
        self.assertEqual(output("bash", "-c", line, "bash", script), "sweep\n")
        for path in ["zsh/site-functions/_splitbrain", "fish/vendor_completions.d/splitbrain.fish"]:
            self.assertIn("sweep", (self.prefix / "share" / path).read_text())

    @unittest.skipUnless(os.geteuid() == 0, "chroot needs root")
    def test_with_glibc_alone_and_without_proc_it_starts_and_does_not_pass(self) -> None:
        root, program = self.folder / "root", self.prefix / "bin/splitbrain"
        for library in re.findall(r"(/\S+) \(", output("ldd", program)):
            (root / library[1:]).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(library, root / library[1:])
        shutil.copy(program, root)
        chroot = shutil.which("chroot", path="/usr/sbin:/usr/bin")
        self.assertIn("Mount /proc", self.run_tool(chroot, root, "/splitbrain", "run", status=64))

    def test_the_live_tool_alone_says_what_is_missing(self) -> None:
        (self.folder / "alone").mkdir()
        alone = shutil.copy(self.prefix / "bin/splitbrain-live", self.folder / "alone")
        self.assertIn("in the same folder", self.run_tool(alone, "--help", status=69))


class Wheel(Installed, unittest.TestCase):
    pattern = "*.whl"
    licenses = "lib/*/site-packages/splitbrain-*.dist-info/licenses"
    launcher = "lib/*/site-packages/splitbrain/maelstrom.js"

    @classmethod
    def install(cls) -> None:
        output(sys.executable, "-m", "venv", cls.prefix)
        output(cls.prefix / "bin/python", "-m", "pip", "install", "--no-index", cls.package)

    def test_python_runs_the_module(self) -> None:
        self.assertEqual(
            output(self.prefix / "bin/python", "-m", "splitbrain", "--version"),
            output(self.prefix / "bin/splitbrain", "--version"),
        )

    def test_python_runs_a_scenario(self) -> None:
        self.run_tool(self.prefix / "bin/python", "-B", ROOT / "Tests/python_api.py")

    def test_the_django_example_runs_outside_the_checkout(self) -> None:
        project = shutil.copytree(ROOT / "Examples/django", self.folder / "django")
        programs = Path(os.environ["POSTGRES_18"], "bin")
        with server(programs) as socket:
            variables = [f"PYTHONPATH={sysconfig.get_path('purelib')}", f"PATH={programs}"]
            variables += [f"PGHOST={socket}", "PGUSER=test"]
            pytest = [self.prefix / "bin/python", "-m", "pytest", project]
            self.assertIn(" 3 passed ", self.run_tool("/usr/bin/env", *variables, *pytest))

    def test_the_pytest_plugin_works_only_under_exec(self) -> None:
        suite = shutil.copy(ROOT / "Tests/Live/programs/plugin_suite.py", self.folder)
        libraries = f"PYTHONPATH={sysconfig.get_path('purelib')}"
        pytest = ["/usr/bin/env", libraries, self.prefix / "bin/python", "-m", "pytest", suite]
        self.assertIn(" 4 skipped ", self.run_tool(*pytest))
        scenario = "{regions: [us, eu-west-1], strategy: {preset: postgres-streaming, lag: 300s}}"
        (self.folder / "s.yaml").write_text(scenario)
        report = self.run_tool("splitbrain-live", "exec", "s.yaml", "--", *pytest, status=1)
        self.assertRegex(report, r"(?s) 3 passed, 1 xfailed .*never fired")

    def test_the_description_has_no_relative_link(self) -> None:
        metadata = next(self.prefix.glob(self.licenses)).with_name("METADATA").read_text("utf-8")
        self.assertIn("License-Expression: ", metadata)
        self.assertNotRegex(metadata, r"\]\((?!https?:)")

    def test_auditwheel_finds_the_same_tag(self) -> None:
        report = output(sys.executable, "-m", "auditwheel", "show", self.package)
        found = re.search(r'platform\s+tag:\s+"(\w+)"', report)[1]
        self.assertTrue(self.package.name.endswith(f"-{found}.whl"), report)


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    DIST = Path(sys.argv.pop(1)).resolve(strict=True)
    unittest.main()
