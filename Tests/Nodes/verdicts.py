"""Tests that a node which breaks its promise, or stays down, gets no pass."""

from case import Case

# The registers of one region. The argument selects a bug.
REGISTERS = """
import sys
from splitbrain.node import Node
node, bug = Node(), sys.argv[1]
@node.on("init")
def init(_):
    node.put("starts", node.disk.get("starts", 0) + 1)
@node.on("read")
@node.on("write")
def serve(request):
    is_write = request["type"] == "write"
    if node.disk["starts"] > 1 and (bug == "silent" or bug == "leaderless" and is_write):
        return None if bug == "silent" else node.error(request, 11)
    key = str(request["key"])
    if is_write:
        node.put(key, request["value"])
    is_stale = bug == "stale" and 0.5e9 < node.now < 1.2e9
    node.reply(request, value=None if is_stale else node.disk.get(key))
node.run()
"""
LOST_DISK = "[{at: 1800ms, for: 100ms, bit-rot: a}]"


class Verdicts(Case):
    def status(self, bug: str, faults: str, flags: str = "") -> int:
        self.write(REGISTERS, "promises: [linearizable]", faults=faults)
        node, self.node = self.node, f"{self.node} {bug}"
        result = self.tool(f"run s.yaml --checks-only --set 'regions=[a]' {flags}")
        self.node = node
        return result.returncode

    def test_a_node_that_stays_down_fails(self) -> None:
        crash, long = "[{at: 1s, for: 100ms, crash: a}]", "--set duration=25s"
        statuses = [self.status(bug, crash, long) for bug in ("none", "silent", "leaderless")]
        self.assertEqual(statuses, [0, 1, 1])

    def test_an_expectation_tests_only_what_it_names(self) -> None:
        limit = """--set 'expect={p50: "< 1m"}'"""
        self.assertEqual(self.status("none", LOST_DISK, limit), 2)

    def test_a_fault_excuses_no_earlier_violation(self) -> None:
        for flags in ("", "--set expect.linearizable=holds"):
            drawn = f"--set random-faults=true {flags}"
            self.assertEqual(self.status("stale", LOST_DISK, drawn), 1)
            self.assertEqual(self.status("stale", LOST_DISK.replace("1800", "200"), drawn), 0)
            self.assertEqual(self.status("none", LOST_DISK, drawn), 0)
