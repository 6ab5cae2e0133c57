#!/usr/bin/env python3
"""The smoke test of splitbrain-live: every preset on real servers, the refusals, and the clean-up.

usage: smoke.py TOOL [BIN_DIR...]

The folders are searched for servers before PATH. The test asserts verdicts and rows, never timings,
so it passes on a loaded machine. `make test-live` installs the servers and runs it.
"""

import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
TOOL = str(Path(sys.argv[1]).resolve()) if len(sys.argv) > 1 else sys.exit(__doc__)
PATH = ":".join([*(str(Path(folder).resolve()) for folder in sys.argv[2:]), os.environ["PATH"]])
# Generous timeouts keep a slow machine from changing a verdict.
PATIENT = ["--set", "workload.timeout=10s"]
SQL = """\
regions: [a, b]
strategy: {preset: pglogical}
workload:
  kind: sql
  schema: |
    CREATE TABLE t (id INTEGER PRIMARY KEY, x INTEGER);
script:
  - {at: 1s, client: a/0, sql: "INSERT INTO t VALUES (1, 1)"}
duration: 2s
"""
COUNTER = """\
regions: [a, b]
strategy: {preset: postgres-streaming}
workload:
  kind: sql
  clients-per-region: 2
  schema: CREATE TABLE counter (id INTEGER PRIMARY KEY, n INTEGER)
  data: INSERT INTO counter VALUES (1, 0)
  transactions: [{sql: UPDATE counter SET n = n + 1 WHERE id = 1}]
duration: 4s
"""
POSTGRESQL = SQL.replace("kind: sql", "kind: sql\n  dialect: postgresql")


def wait_until(what: str, is_done: Callable[[], object]) -> None:
    deadline = time.monotonic() + 90
    while not is_done():
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.1)


class LiveTest(unittest.TestCase):
    """Each test has a temporary folder of its own, and must leave no server and no file in it."""

    tool = TOOL
    user: str | None = None

    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="live-test-"))
        self.addCleanup(shutil.rmtree, self.folder)
        self.folder.chmod(0o755)
        self.servers = self.folder / "servers"
        self.servers.mkdir()
        self.servers.chmod(0o1777)
        self.environment = {"PATH": PATH, "TMPDIR": str(self.servers)}

    def tearDown(self) -> None:
        self.assertEqual(self.process_states(), [])
        self.assertEqual(list(self.servers.iterdir()), [])

    def process_states(self) -> list[str]:
        """The state of each process that works in the servers' folder."""
        states = []
        for process in Path("/proc").glob("[0-9]*"):
            try:
                if str((process / "cwd").readlink()).startswith(str(self.servers)):
                    states.append((process / "stat").read_text().rsplit(") ", 1)[1][0])
            except OSError:
                continue
        return states

    def write(self, text: str) -> str:
        (self.folder / "s.yaml").write_text(text)
        return "s.yaml"

    def start(self, *arguments: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [self.tool, "run", *arguments],
            cwd=self.folder,
            env=self.environment,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            user=self.user,
        )

    def run_tool(self, *arguments: str, status: int) -> tuple[str, str]:
        with self.start(*arguments) as tool:
            out, errors = tool.communicate()
        if status != 69 and "PostgreSQL 16 or later was not found" in errors:
            skip = [Path(__file__).resolve().parents[2] / ".ci/skip", "the tests on PostgreSQL 18"]
            subprocess.run([*skip, "install micromamba, and run make test-live"], check=True)
            self.skipTest(errors.strip())
        self.assertEqual(tool.returncode, status, errors + out[:3000])
        return out, errors

    def confirm(self, *arguments: str) -> dict[str, Any]:
        report = json.loads(self.run_tool(*arguments, "--format", "json", status=0)[0])
        self.assertEqual((report["status"], report["replayable"]), ("confirmed", False))
        return report

    def assert_verdicts(self, report: dict[str, Any], verdicts: dict[str, str]) -> None:
        self.assertEqual({name: report["checks"][name]["real"] for name in verdicts}, verdicts)


class Presets(LiveTest):
    def test_pglogical_resolves_conflicts_in_three_regions(self) -> None:
        report = self.confirm(str(HERE / "conflicts.yaml"), "--html", "r.html", "--out", "out")
        self.assertIn("pglogical", report["system"])
        self.assertEqual(list(report["real"]["rows"]), ["a", "b", "c"])
        for tables in report["real"]["rows"].values():
            self.assertEqual(
                [row[:5] for row in tables["accounts"]],
                [[1, "ada@example.com", "free", 1, 80], [3, "cy@example.com", "free", 1, 0]],
            )
            self.assertEqual(tables["notes"], [[2, 2, 'an "orphan", \\ note']])
            self.assertEqual(tables["audit"], [[1, 80], [1, 89.5]])
        self.assertEqual(report["real"]["stoppedLinks"], [])
        self.assertEqual(report["metrics"]["lost-updates"]["real"], 1)
        self.assertIsNone(report["metrics"]["p50"]["real"])
        self.assertIn("cannot be replayed", (self.folder / "r.html").read_text())
        self.assertTrue((self.folder / "out/conflicts-1.history.jsonl").exists())

    def test_a_statement_that_fails_only_on_the_server_differs(self) -> None:
        scenario = COUNTER.replace("(1, 0)", "(1, 0), (2, 0)")
        scenario = scenario.replace("n + 1", "(SELECT n FROM counter)")
        report = json.loads(self.run_tool(self.write(scenario), "--format", "json", status=3)[0])
        self.assertRegex(" ".join(report["differences"]), r"(\d+) of \1 calls failed, predicted 0")

    def test_updates_that_are_lost_on_one_server_never_pass(self) -> None:
        """SQLite's dialect observes only reads by key, and predicts no races."""
        for dialect, key in [("sqlite", ""), ("sqlite", "WHERE id = 1"), ("postgresql", "")]:
            scenario = COUNTER.replace("UPDATE", f"SELECT n FROM counter {key}; UPDATE")
            scenario = scenario.replace("{sql: ", "{sql: '").replace("1}]", "1'}]")
            scenario = scenario.replace("n + 1", ":n + 1").replace("region: 2", "region: 8")
            scenario += "expect: {no-lost-updates: holds}\n"
            options = ["--set", f"workload.dialect={dialect}", "--format", "json", *PATIENT]
            with self.subTest(dialect + key), self.start(self.write(scenario), *options) as tool:
                report = json.loads(tool.communicate()[0])
                commits = report["real"]["run"]["transactions"][0]["committed"]
                lost = commits - report["real"]["rows"]["a"]["counter"][0][1]
                verdict = report["checks"]["no-lost-updates"]["real"]
                self.assertEqual(verdict == "holds", lost == 0)
                if key or dialect == "postgresql":
                    self.assertEqual(report["metrics"]["lost-updates"]["real"], lost)

    def test_a_schedule_runs_at_each_level(self) -> None:
        read, write = "SELECT n FROM counter", "UPDATE counter SET n = :n + {}"
        steps = [
            (client, sql.format(10**client))
            for sql in ["BEGIN", read, write, "COMMIT"]
            for client in (0, 1)
        ]
        scenario = re.sub(r"  transactions: .*", "  dialect: postgresql", COUNTER) + "script:\n"
        for place, (client, sql) in enumerate(steps):
            scenario += f'  - {{at: {400 * place}ms, client: a/{client}, sql: "{sql}"}}\n'
        for level, value in [("read-committed", 10), ("repeatable-read", 1), ("serializable", 1)]:
            with self.subTest(level):
                settings = ["--set", f"workload.isolation={level}", "--set", "regions=[a]"]
                report = self.confirm(self.write(scenario), *settings, *PATIENT)
                self.assertEqual(report["real"]["rows"]["a"], {"counter": [[1, value]]})

    def test_an_insert_after_a_delete_loses_no_write(self) -> None:
        turns = """\
  - {at: 1100ms, client: b/0, sql: "DELETE FROM t"}
  - {at: 1200ms, client: a/0, sql: "INSERT INTO t VALUES (1, 2)"}
  - {at: 1200ms, client: b/0, sql: "INSERT INTO t VALUES (2, 2)"}
duration"""
        scenario = SQL.replace("duration", turns) + "network: {latency: 10ms}\n"
        report = self.confirm(self.write(scenario))
        self.assertEqual(report["checks"]["no-lost-writes"]["real"], "holds")
        self.assertEqual(report["real"]["rows"]["b"], {"t": [[1, 2], [2, 2]]})

    def test_a_write_that_loses_to_a_later_one_is_not_lost(self) -> None:
        """The link to a stops, so a retains an earlier row that b's insert never met."""
        turns = """\
  - {at: 1100ms, client: b/0, sql: "INSERT INTO t VALUES (1, 2)"}
  - {at: 1200ms, client: a/0, sql: "INSERT INTO t VALUES (2, 2)"}
faults: [{at: 500ms, for: 1s, isolate: b}]
expect: {converged: violated, no-stopped-links: violated}
duration"""
        scenario = SQL.replace("duration", turns).replace("x INTEGER", "x INTEGER UNIQUE")
        report = self.confirm(self.write(scenario))
        self.assertEqual(report["checks"]["no-lost-writes"]["real"], "holds")
        self.assertEqual(
            report["real"]["rows"], {"a": {"t": [[1, 1], [2, 2]]}, "b": {"t": [[2, 2]]}}
        )

    def test_postgres_logical_swaps_updates_and_stops(self) -> None:
        report = self.confirm("postgres-logical", "--variant", "beyond")
        us, eu = "us-east-1", "eu-west-1"
        credits = {
            region: {row[0]: row[2] for row in tables["users"]}
            for region, tables in report["real"]["rows"].items()
        }
        self.assertEqual(credits, {us: {1: 80, 2: 100, 3: 0}, eu: {1: 90, 2: 100, 4: 0}})
        self.assertEqual(
            report["real"]["stoppedLinks"], [{"from": eu, "to": us}, {"from": us, "to": eu}]
        )

    def test_postgres_streaming_loses_writes_in_a_promotion(self) -> None:
        scenario = self.write("""\
regions: [a, b]
strategy: {preset: postgres-streaming}
workload: {kind: set, keys: 1, clients-per-region: 2, mix: {insert: 1}}
duration: 7s
faults: [{at: 1s, isolate: a}, {at: 4s, outage: a}, {at: 4s, promote: b}]
expect: {no-lost-writes: violated}
""")
        report = self.confirm(scenario)
        self.assertGreater(report["metrics"]["lost-acknowledged-writes"]["real"], 0)
        roles = [(role["region"], role["isPrimary"]) for role in report["real"]["run"]["roles"]]
        self.assertEqual(roles, [("a", True), ("a", False), ("b", True)])

    def test_inserts_that_only_the_old_primary_has_are_lost(self) -> None:
        scenario = self.write("""\
name: split
seed: 1
regions: [a, b]
strategy: {preset: postgres-streaming}
workload: {kind: set, keys: 1, clients-per-region: 2, mix: {insert: 1}}
duration: 4s
faults: [{at: 1s, for: 2s, isolate: a}, {at: 2s, promote: b}]
expect: {no-lost-writes: violated, converged: violated}
""")
        report = self.confirm(scenario, "--out", str(self.folder / "out"))
        lines = (self.folder / "out/split-1.history.jsonl").read_text().splitlines()
        history = [json.loads(line) for line in lines]
        acknowledged = {each["value"] for each in history if each["f"] == "insert" and each["ok"]}
        final = [each for each in history if each.get("final") and each.get("region") == 1]
        missing = acknowledged - set(final[-1]["value"])
        self.assertGreater(len(missing), 0)
        self.assertEqual(report["metrics"]["lost-acknowledged-writes"]["real"], len(missing))

    def test_calls_that_only_the_old_primary_has_are_lost(self) -> None:
        rest = """\
faults: [{at: 1s, for: 2s, isolate: a}, {at: 2s, promote: b}]
expect: {no-lost-writes: violated, converged: violated}
"""
        report = self.confirm(self.write(COUNTER + rest))
        self.assertGreater(report["metrics"]["lost-acknowledged-writes"]["real"], 0)

    def test_postgres_streaming_sync_loses_none(self) -> None:
        scenario = self.write("""\
regions: [a, b]
strategy: {preset: postgres-streaming-sync}
workload: {kind: set, keys: 1, clients-per-region: 2, mix: {insert: 1}}
duration: 7s
faults: [{at: 3s, isolate: a}, {at: 5s, outage: a}, {at: 5s, promote: b}]
expect: {no-lost-writes: holds}
""")
        report = self.confirm(scenario)
        self.assertEqual(report["metrics"]["lost-acknowledged-writes"]["real"], 0)
        self.assertGreater(report["real"]["run"]["operations"]["info"], 0)

    def test_sql_survives_a_switch_over(self) -> None:
        scenario = self.write(COUNTER + "faults: [{at: 1s, switch-over: b}]")
        report = self.confirm(scenario, *PATIENT, "--out", "out")
        self.assert_verdicts(report, {"converged": "holds", "no-lost-writes": "holds"})
        roles = {role["region"]: role["isPrimary"] for role in report["real"]["run"]["roles"]}
        self.assertEqual(roles, {"a": False, "b": True})
        # The report's counts omit calls that a busy machine started after the end of the load.
        lines = (self.folder / "out/s-1.history.jsonl").read_text().splitlines()
        calls = [each for each in map(json.loads, lines) if not each.get("final")]
        possible = sum(each["ok"] is not False for each in calls)
        count = report["real"]["rows"]["a"]["counter"][0][1]
        self.assertTrue(0 < count <= possible, (count, possible))

    def test_a_call_that_timed_out_on_a_lost_server_is_no_phantom(self) -> None:
        faults = "faults: [{at: 1s, one-way: {from: a, to: b}}, {at: 3s, outage: a}]"
        report = self.confirm(self.write(COUNTER + faults), "--set", "workload.timeout=500ms")
        self.assertGreater(report["real"]["run"]["operations"]["info"], 0)
        self.assertNotIn("phantom-read", json.dumps(report["real"]["run"]["checks"]))

    def test_etcd_stays_linearizable(self) -> None:
        scenario = self.write("""\
regions: [a, b, c]
strategy: {preset: "etcd"}
workload: {kind: register, keys: 2, clients-per-region: 2, mix: {read: 2, write: 2, cas: 1}}
duration: 10s
faults:
  - {at: 2s, for: 3s, isolate: primary}
  - {at: 6s, for: 1s, pause: b}
  - {at: 8s, for: 1s, crash: c}
""")
        report = self.confirm(scenario, "--max-lateness", "1ns", *PATIENT)
        self.assert_verdicts(report, {"linearizable": "holds", "converged": "holds"})
        self.assertTrue(all(fault["effect"] > 0 for fault in report["real"]["run"]["faults"]))
        self.assertIn("timers fired", report["latenciesWithheld"])
        self.assertIsNone(report["metrics"]["write-p50"]["real"])

    def test_a_difference_is_shown(self) -> None:
        # SQLite truncates, and PostgreSQL rounds.
        statements = "INSERT INTO t VALUES (1, CAST(2.7 AS INTEGER))"
        scenario = self.write(SQL.replace("INSERT INTO t VALUES (1, 1)", statements))
        text = " ".join(self.run_tool(scenario, status=3)[0].split())
        self.assertIn("differs from the prediction", text)
        self.assertIn(
            "rows of t in b: only on the real server: (1, 3); only in the prediction: (1, 2)",
            text,
        )


class UsersSQL(LiveTest):
    def shop(self, variant: str) -> list[int]:
        """Returns the IDs of the orders."""
        report = self.confirm(str(HERE / "shop.yaml"), "--variant", variant)
        self.assertEqual((report["translated"], report["rowsCompared"]), (False, True))
        tables = report["real"]["rows"]["a"]
        self.assertEqual(tables, report["real"]["rows"]["b"])
        self.assertEqual(
            [row[1:4] for row in tables["stock"]],
            [["tea", 2.5, 1], ["caffè", 0.1, 1], ["it's \\restrict", 0.1, 0]],
        )
        self.assertEqual(tables["events"][-2:], [["É36", "true"], ["É40", "true"]])
        return [row[0] for row in tables["sales.Order"]]

    def test_a_postgresql_shop_on_streaming_replication(self) -> None:
        self.assertEqual(self.shop("streaming"), [100, 110, 120, 130])

    def test_a_postgresql_shop_on_logical_replication(self) -> None:
        self.assertEqual(self.shop("logical"), [100, 110, 120, 140])

    def test_translated_tables_have_only_their_own_columns(self) -> None:
        """`SELECT *` returns only the declared columns. Only the inserts into log replicate."""
        statements = (
            "INSERT INTO t (x) VALUES (7), (7); INSERT INTO log SELECT * FROM t; "
            "INSERT INTO log SELECT * FROM log UNION SELECT 1, 7; DELETE FROM log WHERE id = 1"
        )
        scenario = SQL.replace("INSERT INTO t VALUES (1, 1)", statements)
        scenario = scenario.replace(";\nscript", "; CREATE TABLE log (id INT, x INT);\nscript")
        out, _ = self.run_tool(self.write(scenario + "expect: {converged: violated}"), status=0)
        text = " ".join(out.split())
        self.assertRegex(
            text, r"\As: confirmed on [^:]*, with SQL translated from SQLite's dialect"
        )
        self.assertIn("log in a: (2, 7) (2, 7) log in b: (1, 7) (1, 7) (2, 7) (2, 7)", text)

    def test_translated_statements_give_the_rows_of_sqlite(self) -> None:
        report = self.confirm(str(HERE / "translated.yaml"))
        self.assertEqual((report["translated"], report["rowsCompared"]), (True, True))
        self.assertEqual(
            [row[2] for row in report["real"]["rows"]["b"]["note"]],
            ["was 2", "was 0", "Tea", None, "n6", "first"],
        )

    def test_a_translated_decimal_is_rounded_to_its_scale(self) -> None:
        scenario = SQL.replace("x INTEGER)", "x decimal(6,2)) ENGINE=InnoDB")
        scenario = scenario.replace("(1, 1)", "(1, 1.256), (2, 10 / 3.0), (3, -0.125)")
        report = self.confirm(self.write(scenario))
        self.assertEqual(report["real"]["rows"]["b"], {"t": [[1, 1.26], [2, 3.33], [3, -0.13]]})

    def test_the_users_role_has_no_access_to_files_or_programs(self) -> None:
        """The simulator ignores a plain index, so only the servers run its function."""
        marker = self.servers / "marker"
        attempts = [
            "SELECT pg_read_file('PG_VERSION')",
            "SELECT lo_import('PG_VERSION')",
            f"COPY (SELECT 1) TO PROGRAM 'touch {marker}'",
            f"COPY (SELECT 1) TO '{marker}'",
            "SET ROLE postgres",
            "SET SESSION AUTHORIZATION postgres",
            "RESET ROLE; SELECT * FROM pg_authid",
            "CREATE EXTENSION file_fdw",
            "CREATE FUNCTION c() RETURNS integer LANGUAGE c AS 'plpgsql'",
        ]
        schema = f"""
    CREATE FUNCTION attempt() RETURNS integer LANGUAGE plpgsql AS $$
    DECLARE sql text;
    BEGIN
      FOREACH sql IN ARRAY ARRAY[{", ".join(f"$q${sql}$q$" for sql in attempts)}] LOOP
        BEGIN EXECUTE sql; RAISE 'allowed: %', sql; EXCEPTION WHEN insufficient_privilege THEN END;
      END LOOP;
      RETURN 1;
    END $$;
    CREATE FUNCTION f(integer) RETURNS integer IMMUTABLE LANGUAGE sql
      SET search_path = public AS 'SELECT attempt()';
    CREATE INDEX dropped ON t (x); DROP INDEX dropped;
    CREATE INDEX ON t (f(x));
  data: INSERT INTO t VALUES (0, 0)
script"""
        scenario = POSTGRESQL.replace("\nscript", schema)
        report = self.confirm(self.write(scenario.replace("pglogical", "postgres-logical")))
        self.assertEqual(report["real"]["rows"]["b"], {"t": [[0, 0], [1, 1]]})
        _, errors = self.run_tool(self.write(scenario), status=65)
        self.assertIn("calls f, which pglogical's apply worker would run as a superuser", errors)


class Refusals(LiveTest):
    def test_what_cannot_run_is_refused_with_its_position(self) -> None:
        cases = [
            (SQL.replace("pglogical}", "galera}"), "2:20: strategy: no real system"),
            (SQL.replace("pglogical}", "pglogical, granularity: column}"), "2:31: granularity:"),
            (SQL + "faults: [{at: 1s, for: 1s, lose: 10%}]", "10:10: lose: cannot be injected"),
            (SQL + "network: {loss: 1%}", "10:11: loss:"),
            (SQL + "clocks: {skew: 1s}", "10:1: clocks:"),
            (SQL.replace("x INTEGER", "x"), "6:18: PostgreSQL cannot create table t"),
            (SQL.replace("(1, 1)", "(1, 1); SELECT zeroblob(1)"), "8:62: PostgreSQL cannot run"),
            (
                POSTGRESQL.replace(
                    ";\n", ";\n    CREATE FUNCTION f() RETURNS int LANGUAGE c AS 'f';\n"
                ),
                "8:5: PostgreSQL cannot run this statement: permission denied for language c",
            ),
            ("regions: [a, b, c]\nstrategy: {preset: etcd}\nworkload: {kind: bank}", "3:18: work"),
        ]
        for text, expected in cases:
            with self.subTest(expected):
                _, errors = self.run_tool(self.write(text), status=65)
                self.assertIn(f"s.yaml:{expected}", errors)

    def test_a_missing_server_takes_one_line(self) -> None:
        for preset in ["etcd", "pglogical", "postgres-logical", "postgres-streaming"]:
            _, errors = self.run_tool(preset, "--bin-dir", str(self.folder), status=69)
            self.assertRegex(errors, re.compile(r"\A.* was not found .*; install it with .*\n\Z"))


class Operations(LiveTest):
    def confirm_script(self, preset: str, script: list[str], more: str = "") -> dict[str, Any]:
        """Each step is `seconds region SQL`."""
        steps = [step.split(" ", 2) for step in script]
        lines = [
            f'  - {{at: {at}s, client: {region}/0, sql: "{sql}"}}\n' for at, region, sql in steps
        ]
        scenario = POSTGRESQL.split("script:")[0].replace("pglogical", preset)
        scenario += f"script:\n{''.join(lines)}duration: {int(steps[-1][0]) + 1}s\n{more}"
        return self.confirm(self.write(scenario), *PATIENT)

    def test_a_failing_migration(self) -> None:
        script = ["1 a ALTER TABLE t ADD y integer", "2 a INSERT INTO t VALUES (1, 1)"]
        expect = "expect: {converged: violated, no-stopped-links: violated, link-stops: '== 1'}"
        report = self.confirm_script("postgres-logical", script, expect)
        self.assertEqual(report["real"]["stoppedLinks"], [{"from": "a", "to": "b"}])
        self.assertEqual(report["real"]["rows"], {"a": {"t": [[1, 1, None]]}, "b": {"t": []}})

    def test_a_safe_migration(self) -> None:
        ddl = "SET LOCAL search_path = public; ALTER TABLE t ADD y integer DEFAULT 7"
        script = [
            "1 b INSERT INTO t VALUES (2, 2)",
            f"2 a SELECT pglogical.replicate_ddl_command('{ddl}')",
            "3 a INSERT INTO t VALUES (1, 1, 1)",
        ]
        report = self.confirm_script("pglogical", script, "expect: {link-stops: '== 0'}")
        self.assertEqual(report["real"]["rows"]["b"], {"t": [[1, 1, 1], [2, 2, 7]]})

    def test_regions_with_different_tables_are_listed(self) -> None:
        ddl = "CREATE TABLE u (id integer PRIMARY KEY)"
        scenario = POSTGRESQL.replace("INSERT INTO t VALUES (1, 1)", ddl)
        out, _ = self.run_tool(self.write(scenario), *PATIENT, status=1)
        self.assertIn("u in b: no such table", out)
        self.assertIn("could not be checked", " ".join(out.split()))

    def test_a_join(self) -> None:
        script = ["1 a INSERT INTO t VALUES (1, 1)", "6 a INSERT INTO t VALUES (2, 2)"]
        join = "faults: [{at: 3s, subscribe: {from: a, to: b}}]"
        for preset in ["postgres-logical", "pglogical"]:
            report = self.confirm_script(f"{preset}, members: [a]", script, join)
            self.assertEqual(report["real"]["rows"]["b"], {"t": [[1, 1], [2, 2]]})


class Safety(LiveTest):
    def end_while_paused(self, number: signal.Signals) -> int:
        scenario = self.write(
            "regions: [a, b]\nstrategy: {preset: postgres-streaming}\nduration: 100s\n"
            "workload: {kind: register, clients-per-region: 1, think: 5s}\n"
            "faults: [{at: 1ms, pause: a}]"
        )
        with self.start(scenario) as tool:
            try:
                wait_until("a paused server", lambda: self.process_states().count("T") > 2)
            finally:
                tool.send_signal(number)
                tool.communicate()
        return tool.returncode

    def test_ctrl_c_leaves_nothing(self) -> None:
        self.assertEqual(self.end_while_paused(signal.SIGINT), 130)

    def test_kill_9_leaves_nothing(self) -> None:
        self.assertEqual(self.end_while_paused(signal.SIGKILL), -9)
        wait_until("the clean-up", lambda: not list(self.servers.iterdir()))

    def test_an_ordinary_user_and_no_other_database(self) -> None:
        if os.geteuid() == 0:
            self.tool, self.user = shutil.copy(TOOL, self.folder), "nobody"
        with socket.create_server(("127.0.0.1", 0)) as other:
            port = str(other.getsockname()[1])
            self.environment |= {"PGHOSTADDR": "127.0.0.1", "PGPORT": port, "PGSERVICE": "absent"}
            out, _ = self.run_tool("pglogical", "--variant", "beyond", status=0)
            self.assertIn("confirmed on PostgreSQL", out)
            other.setblocking(False)
            self.assertRaises(BlockingIOError, other.accept)


if __name__ == "__main__":
    patterns = [word for name in os.environ.get("ONLY", "").split() for word in ("-k", name)]
    unittest.main(argv=[sys.argv[0], "--verbose", *patterns])
