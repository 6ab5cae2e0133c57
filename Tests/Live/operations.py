#!/usr/bin/env python3
"""Carries out printed procedures on real servers, with each kind of step on both products.

usage: operations.py TOOL [BIN_DIR...]

Needs `splitbrain` beside TOOL. `make test-live` runs it.
"""

import json
import os
import re
import subprocess
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from smoke import HERE, TOOL, LiveTest

PRESETS = ["postgres-logical", "pglogical"]
SCHEMA = """
CREATE TABLE shelves (id bigserial PRIMARY KEY);
CREATE TABLE copies (
  id bigserial PRIMARY KEY, shelf bigint REFERENCES shelves ON DELETE CASCADE, remark text);
CREATE TABLE visits (id uuid NOT NULL, path text);
CREATE TABLE unused (id uuid PRIMARY KEY);
CREATE PUBLICATION app FOR TABLE shelves, copies, visits, unused;
"""
NEW_TABLE = "CREATE TABLE fines (id bigserial PRIMARY KEY, reason text);"
ADDITIONS = f"""SET lock_timeout = '50s';
CREATE EXTENSION citext; {NEW_TABLE}
ALTER TABLE copies ADD contact citext;
GRANT SELECT ON fines TO readers;
INSERT INTO fines (reason) VALUES ('late'), ('torn');
CREATE INDEX CONCURRENTLY ON copies (shelf);
"""
REMOVALS = "ALTER TABLE copies DROP remark; DROP TABLE unused;"
COMPUTED = "ALTER TABLE copies ADD at timestamptz DEFAULT now();"
COMPUTED += "ALTER TABLE visits ADD PRIMARY KEY (id);"


class Procedures(LiveTest):
    def procedure(self, migration: str, preset: str, regions: str = "a,b") -> dict[str, Any]:
        """Returns the procedure of the audit's JSON."""
        (self.folder / f"{preset}.sql").write_text(SCHEMA)
        audit = [Path(TOOL).with_name("splitbrain"), "audit", f"{preset}.sql", "--migration", "-"]
        audit += ["--preset", preset, "--regions", regions, "--out", preset, "--format", "json"]
        audit += ["--set", "strategy.sequences=interleaved"]
        done = subprocess.run(audit, cwd=self.folder, input=migration.encode(), capture_output=True)
        return json.loads(done.stdout)["presets"][0]["procedure"]

    def carry_out(self, migration: str, ways: list[str], regions: list[str]) -> None:
        def one(preset: str, way: str, names: str) -> None:
            procedure = self.procedure(migration, preset, names)
            self.assertEqual(procedure["wayId"], way)
            report = self.confirm(procedure["scenarioFile"])
            self.assertEqual(report["procedure"]["completed"], len(procedure["steps"]))
            rows = report["real"]["rows"]
            self.assertEqual(rows, dict.fromkeys(names.split(","), rows["a"]))
            self.assertTrue(all(rows["a"].values()))

        with ThreadPoolExecutor() as pool:
            list(pool.map(one, PRESETS, ways, regions))

    def test_additions(self) -> None:
        self.carry_out(ADDITIONS, ["writer-last", "replicated"], ["a,b,c", "a,b"])

    def test_removals(self) -> None:
        self.carry_out(REMOVALS, ["writer-first"] * 2, ["a,b", "a,b,c"])

    def test_computed_values_and_a_new_key(self) -> None:
        self.carry_out(COMPUTED, ["resent"] * 2, ["a,b"] * 2)

    def without(self, pattern: str, preset: str, status: int) -> dict[str, Any]:
        path = self.folder / self.procedure(NEW_TABLE, preset)["scenarioFile"]
        text, count = re.subn(pattern, "SELECT 1;", path.read_text())
        self.assertEqual(count, 2)
        return json.loads(self.run_tool(self.write(text), "--format", "json", status=status)[0])

    def test_a_table_that_is_not_published_fails_its_condition(self) -> None:
        report = self.without("ALTER PUBLICATION.*;", "postgres-logical", 3)
        self.assertIn("not published", report["procedure"]["failure"])

    def test_a_table_in_no_replication_set_diverges(self) -> None:
        report = self.without("SELECT pglogical.replication_set_add.*;", "pglogical", 1)
        self.assert_verdicts(report, {"converged": "violated"})

    def test_a_runbook_repairs_links(self) -> None:
        def one(preset: str) -> None:
            report = self.confirm(str(HERE / "repairs.yaml"), "--set", f"strategy.preset={preset}")
            self.assertEqual(report["procedure"]["completed"], 8)
            rows = report["real"]["rows"]["b"]
            self.assertEqual([row[0] for row in rows["teams"]], [1, 3, 9])
            self.assertEqual((rows["players"], rows["notes"]), ([[1, 1], [3, 3], [4, 9]], [[1]]))

        with ThreadPoolExecutor() as pool:
            list(pool.map(one, PRESETS))


if __name__ == "__main__":
    patterns = [word for name in os.environ.get("ONLY", "").split() for word in ("-k", name)]
    unittest.main(argv=[sys.argv[0], "--verbose", *patterns])
