"""Tests the strategy `process`, the module `splitbrain.node` and the launcher for Maelstrom nodes.

python3 Tests/Nodes/main.py TOOL

SPLITBRAIN_PYTHONS may list further interpreters for the launcher's tests, separated by colons.
"""

import os
import shlex
import signal
import sqlite3
import subprocess
import sys
import time
import unittest

from case import NODES, PARTITION, ROOT, TOOL, WORKLOADS, Case

GOSSIP = (ROOT / "Examples/nodes/gossip.py").read_text()
FORGETFUL = GOSSIP.replace("node.put(key, cell)", "node.disk[key] = cell")
# Handles `init`, and runs a statement for the first request.
ON_REQUEST = """
import json, os, subprocess, sys, time
def send(dest, **body): print(json.dumps({"dest": dest, "body": body}), flush=True)
sys.stdin.readline()
send("host", type="done")
request = json.loads(sys.stdin.readline())
print("the last words", file=sys.stderr, flush=True)
%s
sys.stdin.read()
"""


def is_running(process: int) -> bool:
    state = subprocess.run(["ps", "-o", "stat=", "-p", str(process)], capture_output=True).stdout
    return state.strip()[:1] not in (b"", b"Z")


class Runs(Case):
    def test_a_seed_replays_in_another_process_and_on_either_store(self) -> None:
        self.write(GOSSIP, faults="[{every: 700ms, for: 100ms, crash: any}]")
        self.assertEqual(self.tool("run s.yaml --verify-determinism").returncode, 0)
        digests = [
            self.tool(f"run s.yaml --digests {flags}").stdout
            for flags in ("", "--store memory", "--seed 2")
        ]
        self.assertEqual(digests[0], digests[1])
        self.assertNotEqual(digests[0], digests[2])

    def test_each_api_reaches_its_checkers(self) -> None:
        source = (NODES / "primary.py").read_text()
        checks = {"register": "linearizable", "set": "set-full", "counter": "counter-bounds"}
        for api, workload in WORKLOADS.items():
            check = checks.get(workload.split()[1].rstrip(","), "strict-serializable")
            options = f"api: {api}, promises: [{check}, converged, no-lost-writes]"
            with self.subTest(api):
                self.write(source, options, workload)
                verdicts = self.report()["verdicts"]
                for name in (check, "converged", "no-lost-writes"):
                    self.assertEqual(verdicts[name], "holds", name)
                self.write(source.replace("BROKEN = False", "BROKEN = True"), options, workload)
                self.assertEqual(self.report(status=1)["verdicts"][check], "violated")

    def test_only_stored_pairs_survive_a_crash(self) -> None:
        crash = "[{at: 1s, for: 100ms, crash: all}]"
        workload = "kind: register, keys: 20, mix: {write: 1}"
        for source, status in ((GOSSIP, 0), (FORGETFUL, 1)):
            self.write(source, "promises: [no-lost-writes]", workload, crash)
            self.assertEqual(self.tool("run s.yaml").returncode, status)

    def test_the_rpo_of_gossip_is_at_most_its_period_and_latency(self) -> None:
        self.write(GOSSIP, faults="[{at: 1150ms, outage: a}]")
        result = self.tool(
            "run s.yaml --set 'expect={rpo-exposure: <= 300ms, lost-acknowledged-writes: \">= 1\"}'"
            " --set expect.converged=holds --set workload.think=20ms --set workload.keys=100"
        )
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)

    def test_without_show_losses_are_unknown(self) -> None:
        self.write(GOSSIP.replace("node.show(", "("), faults="[{at: 1s, outage: a}]")
        for metric in ("rpo", "rpo-exposure"):
            result = self.tool(f"run s.yaml --set 'expect={{{metric}: <= 1h}}'")
            self.assertEqual(result.returncode, 2)
            self.assertIn("with show", " ".join(result.stdout.split()))

    def test_a_swarm_finds_a_bug_and_shrink_reduces_it(self) -> None:
        self.write(FORGETFUL, "promises: [read-your-writes]")
        sweep = self.tool("sweep s.yaml --swarm --checks-only --seeds 6 --out r.db")
        self.assertEqual(sweep.returncode, 1, sweep.stderr)
        database = sqlite3.connect(self.folder / "r.db")
        self.addCleanup(database.close)
        (seed,) = database.execute(
            "SELECT min(seed) FROM checks WHERE outcome = 'violated'"
        ).fetchone()
        shrink = self.tool(
            f"shrink s.yaml --set @r.db:{seed} --seed {seed} --runs 8 --out small.yaml"
        )
        self.assertEqual(shrink.returncode, 0, shrink.stderr)
        self.assertEqual(self.tool("run small.yaml --html page.html").returncode, 0)
        self.assertIn("read-your-writes", (self.folder / "page.html").read_text())

    def test_the_replay_command_runs(self) -> None:
        self.write(GOSSIP, "promises: [linearizable]")
        replay = self.tool("run s.yaml").stdout.split("replay: splitbrain ")[1].splitlines()[0]
        self.assertEqual(self.tool(replay, node=False).returncode, 1)

    def test_notes_and_labels_are_escaped(self) -> None:
        source = GOSSIP.replace('"cells"', '"<b>\\x1b[2J"', 2).replace(
            "    node.reply(request)", '    print("noted \\x1b[2J")\n    node.reply(request)'
        )
        self.write(source, "promises: [linearizable]")
        self.tool("run s.yaml --trace trace.json --html page.html")
        self.assertIn("noted", (self.folder / "trace.json").read_text())
        page = (self.folder / "page.html").read_text()
        self.assertTrue("\x1b" not in page and "<b>\\" not in page and "&lt;b&gt;" in page)

    def test_a_node_that_is_not_deterministic_is_named(self) -> None:
        source = "import random\n" + GOSSIP.replace("0.2", "0.1 + random.random() / 10")
        self.write(source, faults=PARTITION)
        verdicts = self.report("--set 'expect={rto: <= 1h}'", status=2)["verdicts"]
        self.assertEqual((verdicts["converged"], verdicts["rto"]), ("holds", "unknown"))
        self.write(source, "promises: [linearizable]")
        for command, status in (
            ("run", 1),
            ("shrink", 2),
            ("why", 2),
            ("sweep --seeds 1 -o r.db", 1),
        ):
            result = self.tool(f"{command} s.yaml")
            text = " ".join((result.stdout + result.stderr).split())
            self.assertIn("node mine is not deterministic", text, command)
            self.assertEqual(result.returncode, status, command)


class Safety(Case):
    def test_only_the_flag_starts_a_program(self) -> None:
        self.write("open('started', 'w')")
        for command in ("run", "sweep --out r.db", "shrink", "why", "compare", "decide"):
            result = self.tool(f"{command} s.yaml", node=False)
            self.assertEqual(result.returncode, 64, command)
            self.assertIn("--node mine=COMMAND", result.stderr)
        command = self.tool("run s.yaml --set 'strategy.node=python3 node.py'", node=False)
        self.assertEqual(command.returncode, 65)
        self.assertEqual(self.tool("validate s.yaml", node=False).returncode, 0)
        self.assertIn("cannot copy a process", self.tool("explore s.yaml").stderr)
        text = (self.folder / "s.yaml").read_bytes()
        task = [TOOL, "play", "--task=run", "s.yaml"]
        page = subprocess.run(task, input=text, cwd=self.folder, capture_output=True)
        self.assertIn(b"--node mine=COMMAND", page.stdout)
        self.assertFalse((self.folder / "started").exists())

    def test_a_results_file_has_the_hash_of_the_program_and_no_command(self) -> None:
        self.write(GOSSIP)
        self.assertEqual(self.tool("sweep s.yaml --seeds 1 --out r.db").returncode, 0)
        self.assertNotIn(b"node.py", (self.folder / "r.db").read_bytes())
        self.assertIn("--node mine=COMMAND", self.tool("results r.db --replay 1", False).stdout)
        self.assertEqual(self.tool("sweep s.yaml --seeds 2 --out r.db --resume").returncode, 0)
        self.write(GOSSIP + "# edited\n")
        resumed = self.tool("sweep s.yaml --seeds 3 --out r.db --resume")
        self.assertEqual(resumed.returncode, 65)
        self.assertIn("another program for the node mine", resumed.stderr)

    def test_a_bad_flag_or_workload_is_explained(self) -> None:
        self.write(GOSSIP, "api: broadcast", "kind: set")
        self.assertRegex(self.tool("run s.yaml").stderr, r"s.yaml:3:\d+: .*keys: 1")
        for self.node in ("mine", "mine=", "=true", "mine=no-such-program", "mine=true 'x"):
            self.assertEqual(self.tool("validate s.yaml").returncode, 64, self.node)

    def test_a_node_gets_no_shell_and_no_environment(self) -> None:
        self.write(ON_REQUEST % "sys.exit(str(['PATH' in os.environ, sys.argv[1:]]))")
        self.node += " '$HOME; *' a\\ b"
        self.assertIn("[False, ['$HOME; *', 'a b']]", self.tool("run s.yaml").stderr)

    def test_a_faulty_node_is_reported_with_its_input_and_stderr(self) -> None:
        reply = "send(request['src'], in_reply_to=%s, type='%s')"
        for statement, message in {
            "sys.exit(3)": "exited with status 3",
            "os.kill(os.getpid(), 9)": "killed by signal 9",
            "print('hello', flush=True)": "not a JSON object",
            "sys.stdout.write('x' * (17 << 20))": "more than 16 MiB",
            "send('n3', type='x')": "unknown destination",
            "send('host', type='done', tolerates=['fire'])": "unknown or invalid field",
            "subprocess.Popen(['/bin/sleep', '20']); os._exit(4)": "exited with status 4",
            "send('host', type='put', key=1)": "invalid key or value",
            "send('host', type='done', wkae=1)": "unknown or invalid field",
            reply % ("-1", "read_ok"): "did not send",
            reply % ("request['body']['msg_id']", "echo_ok"): "does not fit",
            "time.sleep(60)": "did not print done within 10 s",
        }.items():
            with self.subTest(statement):
                self.write(ON_REQUEST % statement)
                result = self.tool("run s.yaml")
                self.assertEqual(result.returncode, 70)
                for part in (message, '"msg_id":', "| the last words"):
                    self.assertIn(part, result.stderr)

    def test_a_failed_check_is_a_bug_in_the_node(self) -> None:
        self.write(GOSSIP.replace("node.reply(request)", "node.check(False, 'one leader')"))
        result = self.tool("run s.yaml")
        self.assertEqual(result.returncode, 70)
        self.assertIn("fails an assertion: one leader", result.stderr)

    def test_no_child_outlives_the_run(self) -> None:
        spawn = (
            "child = subprocess.Popen([sys.executable, '-Sc', 'import time; time.sleep(60)'],"
            " stdout=subprocess.DEVNULL)\n"
            "with open('pids', 'a') as file:"
            " file.write(f'{os.getppid()} {os.getpid()} {child.pid} ')\n"
        )
        pids = self.folder / "pids"
        signals = (signal.SIGTERM, signal.SIGINT, signal.SIGKILL)
        for flags, ending in [
            *(([], ending) for ending in (None, signal.SIGTERM, signal.SIGKILL)),
            *((["--verify-determinism"], ending) for ending in signals),
        ]:
            pids.write_text("")
            self.write(ON_REQUEST % (spawn + ("time.sleep(60)" if ending else "sys.exit()")))
            words = [TOOL, "run", "s.yaml", "--node", self.node, *flags]
            with subprocess.Popen(words, cwd=self.folder, stdout=-3, stderr=-3) as tool:
                while ending and not pids.read_text() and tool.poll() is None:
                    time.sleep(0.01)
                if ending:
                    tool.send_signal(ending)
            if ending and ending != signal.SIGKILL:
                self.assertEqual(tool.returncode, 128 + ending)
            processes = [int(pid) for pid in pids.read_text().split()]
            # After 10 s, a surviving host would end the hanging node itself.
            deadline = time.monotonic() + 8
            while any(map(is_running, processes)) and time.monotonic() < deadline:
                time.sleep(0.01)
            self.assertTrue(processes and not any(map(is_running, processes)), (flags, ending))


class Launcher(Case):
    def launch(self, python: str, style: str) -> None:
        self.node = f"mine={shlex.quote(python)} -BS -m splitbrain.maelstrom node.py {style}"
        self.write(
            (NODES / "broadcast.py").read_text(),
            "api: broadcast, promises: [converged, set]",
            WORKLOADS["broadcast"],
            PARTITION,
        )

    def test_threads_asyncio_and_polling_run_on_simulated_time(self) -> None:
        others = os.environ.get("SPLITBRAIN_PYTHONS", "").split(":")
        for python in [sys.executable, *filter(None, others)]:
            for style in ("threads", "asyncio", "polling"):
                with self.subTest(python=python, style=style):
                    self.launch(python, style)
                    verdicts = self.report()["verdicts"]
                    self.assertEqual(verdicts["set"], "holds")
                    self.assertNotIn("node-determinism", verdicts)

    def test_a_node_that_never_retransmits_loses_messages(self) -> None:
        self.launch(sys.executable, "threads once")
        self.assertEqual(self.report(status=1)["verdicts"]["converged"], "violated")

    def test_a_swarm_crashes_a_node_without_a_disk_only_on_request(self) -> None:
        self.launch(sys.executable, "threads")
        for crashes in (False, True):
            self.tool(
                f"sweep s.yaml --swarm --checks-only --seeds 3 --out {crashes}.db"
                f" --set strategy.crashes={crashes} --set duration=1s --set 'regions=[a, b]'"
            )
            database = sqlite3.connect(self.folder / f"{crashes}.db")
            self.addCleanup(database.close)
            drawn = [text for (text,) in database.execute("SELECT drawn FROM runs")]
            self.assertEqual((len(drawn), " crash: " in "".join(drawn)), (3, crashes))

    def test_an_untested_python_is_refused(self) -> None:
        script = "import sys, runpy; sys.version_info = (3, 99, 0); runpy.run_module('splitbrain.maelstrom', run_name='__main__')"  # noqa: E501
        result = subprocess.run(
            [sys.executable, "-Bc", script], cwd=self.folder, capture_output=True, text=True
        )
        self.assertNotEqual(result.returncode, 0)
        self.assertIn("tested only with CPython", result.stderr)


def load_tests(
    loader: unittest.TestLoader, tests: unittest.TestSuite, _: str | None
) -> unittest.TestSuite:
    tests.addTests(
        loader.loadTestsFromNames(
            ["debugging", "javascript", "model", "resets", "services", "verdicts"]
        )
    )
    return tests


if __name__ == "__main__":
    unittest.main()
