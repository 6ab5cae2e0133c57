"""The timing experiments: their scenarios, the metrics that each compares, and the targets.

The model was developed against other delays, key counts and partition lengths. Do not change a
scenario to make a row pass.
"""

import math
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from live import Report

LINKS = [
    {"between": ["a", "b"], "latency": "45ms"},
    {"between": ["a", "c"], "latency": "110ms"},
    {"between": ["b", "c"], "latency": "75ms"},
]
LOAD = {"clients-per-region": 3, "think": "150ms", "timeout": "2s"}
REGISTERS = {"kind": "register", "keys": 6, "mix": {"read": 1, "write": 1}, **LOAD}
INSERTS = {"kind": "set", "keys": 4, "mix": {"insert": 1}, **LOAD}
# The preset follows etcd 3.4.16. Debian's build is later than 3.4.20.
ETCD = {"preset": "etcd", "drop-early-reads": False}
MEDIAN, TAIL = "median write latency", "p99 write latency"
READS, LOSS, RECOVERY = "read latency", "lost writes", "recovery time"
GROUPS = MEDIAN, TAIL, READS, LOSS, RECOVERY


@dataclass(frozen=True)
class Metric:
    label: str
    # Takes a report and "real" or "predicted". None is unknown.
    read: Callable[[Report, str], float | None]
    is_time: bool = True
    # A median must be within 5 %. Anything else may be within 20 %, or within the trials' spread.
    is_median: bool = False
    # The part of the headline that covers it, if any.
    group: str = ""


def reported(name: str, minus: float = 0) -> Callable[[Report, str], float | None]:
    def read(report: Report, side: str) -> float | None:
        value = report["metrics"].get(name, {}).get(side)
        # A trial that does not recover must still count towards the median.
        if value == "never":
            return math.inf
        return value - minus if isinstance(value, int | float) else None

    return read


def unsuccessful(report: Report, side: str) -> float:
    operations = report[side]["run"]["operations"]
    return float(operations["fail"] + operations["info"])


def after_heal(seconds: int) -> Metric:
    """The RTO includes the partition, which is the same on both sides and would hide the error."""
    return Metric("recovery after the heal", reported("rto", minus=seconds), group=RECOVERY)


LATENCIES = [
    Metric("write p50", reported("write-p50"), is_median=True, group=MEDIAN),
    Metric("write p99", reported("write-p99"), group=TAIL),
    Metric("read p50", reported("read-p50"), is_median=True, group=READS),
    Metric("read p99", reported("read-p99"), group=READS),
]
LOST = Metric("lost writes", reported("lost-acknowledged-writes"), is_time=False, group=LOSS)
UNSUCCESSFUL = Metric("unsuccessful operations", unsuccessful, is_time=False)


@dataclass(frozen=True)
class Experiment:
    label: str
    strategy: dict[str, Any]
    workload: dict[str, Any]
    seconds: int
    trials: int
    metrics: list[Metric]
    faults: list[dict[str, str]] = field(default_factory=list)

    @property
    def preset(self) -> str:
        return str(self.strategy["preset"])

    def scenario(self, seed: int, attempt: int) -> dict[str, Any]:
        return {
            "name": f"{self.preset}-{self.label.replace(' ', '-')}-{seed}-{attempt}",
            "seed": seed,
            "regions": ["a", "b", "c"],
            "network": {"links": LINKS},
            "strategy": self.strategy,
            "workload": self.workload,
            "duration": f"{self.seconds}s",
            "faults": self.faults,
        }


def streaming(preset: str) -> list[Experiment]:
    strategy = {"preset": preset}
    promotion = [
        {"at": "2s", "isolate": "a"},
        {"at": "7s", "outage": "a"},
        {"at": "7s", "promote": "b"},
    ]

    def partition(seconds: int) -> Experiment:
        fault = {"at": "2s", "for": f"{seconds}s", "isolate": "a"}
        metrics = [after_heal(seconds), UNSUCCESSFUL]
        duration = 2 * seconds + 12
        return Experiment(
            f"{seconds} s partition", strategy, REGISTERS, duration, 5, metrics, [fault]
        )

    return [
        Experiment("steady", strategy, REGISTERS, 30, 3, LATENCIES),
        Experiment("promotion", strategy, INSERTS, 10, 3, [LOST], promotion),
        partition(4),
        partition(9),
    ]


EXPERIMENTS = [
    *streaming("postgres-streaming"),
    *streaming("postgres-streaming-sync"),
    Experiment("steady", ETCD, REGISTERS, 30, 5, LATENCIES),
    Experiment(
        "failover",
        ETCD,
        REGISTERS,
        9,
        15,
        [Metric("time to the first write", reported("rto-first"), group=RECOVERY)],
        [{"at": "2s", "isolate": "primary"}],
    ),
    Experiment(
        "leader isolated",
        ETCD,
        REGISTERS,
        20,
        15,
        [
            Metric("longest outage of the majority", reported("rto-first"), group=RECOVERY),
            after_heal(6),
            UNSUCCESSFUL,
        ],
        [{"at": "2s", "for": "6s", "isolate": "primary"}],
    ),
]
