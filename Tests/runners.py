"""Tests the script that runs the Swift tests, on a small stand-in.

python3 Tests/runners.py
"""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
# Imitates a program of Swift Testing. A test's name says what it does.
PROGRAM = r"""
import json, os, re, sys
tests = os.environ["TESTS"].split()
if "--list-tests" in sys.argv:
    sys.exit(print("\n".join(tests)))
options = dict(zip(sys.argv, sys.argv[1:]))
status = 0
with open(options["--event-stream-output-path"], "w", buffering=1) as stream:
    def post(kind, test, seconds=1.0):
        event = {"instant": {"absolute": seconds}, "kind": kind, "testID": f"{test}/F.swift:1:2"}
        print(json.dumps({"kind": "event", "payload": event}, separators=(",", ":")), file=stream)
    print("◇ Test run started.")
    for test in (test for test in tests if re.search(options["--filter"], test)):
        if re.search(options.get("--skip", "^$"), test):
            continue
        if "skips" in test:
            post("testSkipped", test)
            continue
        post("testStarted", test)
        if "crashes" in test:
            os._exit(139)
        if "fails" in test:
            post("issueRecorded", test)
            print("✘ the reason")
            status = 1
        post("testEnded", test, 3.5 if "slow" in test else 1.25)
sys.exit(status)
"""


class Run(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def run_tests(self, tests: str, pattern: str = "", omitted: str = "") -> tuple[int, list[str]]:
        program = self.folder / "tests"
        program.write_text(f"#!{sys.executable}\n{PROGRAM}")
        program.chmod(0o755)
        command = ["sh", HERE / "run.sh", program, pattern]
        (self.folder / "omitted").write_text(omitted)
        variables = os.environ | {"TESTS": tests, "OMIT": str(self.folder / "omitted")}
        result = subprocess.run(command, env=variables, capture_output=True, text=True)
        return result.returncode, result.stdout.splitlines()

    def test_a_pass_prints_only_its_counts_and_records_its_times(self) -> None:
        result = self.run_tests("A.S/passes() A.S/slow(_:) B.S/skips()")
        self.assertEqual(result, (0, ["2 passed, 0 failed, 1 skipped"]))
        times = (self.folder / "tests.times").read_text().split()
        self.assertEqual(times[::2], ["2.50", "0.25"])

    def test_a_failure_has_its_reason(self) -> None:
        lines = ["✘ the reason", "FAILED: A.S/fails()/F.swift:1:2", "1 passed, 1 failed, 0 skipped"]
        self.assertEqual(self.run_tests("A.S/fails() A.S/passes()"), (1, lines))

    def test_a_crash_names_its_test_and_spares_other_suites(self) -> None:
        lines = ["CRASHED: A.S/crashes()/F.swift:1:2", "1 tests did not run."]
        result = self.run_tests("A.S/crashes() A.S/passes() B.S/passes()")
        self.assertEqual(result, (1, [*lines, "1 passed, 1 failed, 0 skipped"]))

    def test_every_suite_runs_once(self) -> None:
        tests = [f"A.{suite}/passes()" for suite in [*range(150), "TranscriptTests"]]
        self.assertEqual(self.run_tests(" ".join(tests)), (0, ["151 passed, 0 failed, 0 skipped"]))

    def test_selection(self) -> None:
        tests, one = "A.S/passes() B.S/fails() C.S/fails()", (0, ["1 passed, 0 failed, 0 skipped"])
        self.assertEqual(self.run_tests(tests, "passes"), one)
        self.assertEqual(self.run_tests(tests, "misspelt"), (1, []))

    def test_an_omitted_test_does_not_run_but_must_exist(self) -> None:
        tests, omitted = (
            "A.S/passes() A.S/fails() B.S/fails(_:)",
            "# Why.\nA.S/fails()\nB.S/fails(_:)\n",
        )
        self.assertEqual(self.run_tests(tests, "", omitted), (0, ["1 passed, 0 failed, 0 skipped"]))
        self.assertEqual(self.run_tests("A.S/passes()", "", omitted), (1, []))


if __name__ == "__main__":
    unittest.main()
