"""Runs the timing experiments, and compares the real trials with their predictions."""

import math
import os
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from statistics import median

from experiments import EXPERIMENTS, GROUPS, Experiment, Metric
from live import Report, RunFailed, Runner, table, versions

ATTEMPTS = 3


@dataclass
class Trial:
    # None if splitbrain-live failed.
    report: Report | None
    repeats: int


@dataclass
class Comparison:
    """One metric over the trials of one experiment."""

    metric: Metric
    real: list[float]
    predicted: list[float]

    @property
    def error(self) -> float | None:
        if not self.real or not self.predicted:
            return None
        real, predicted = median(self.real), median(self.predicted)
        if real == 0 or math.inf in (real, predicted):
            return 0 if predicted == real else None
        return (predicted - real) / abs(real)

    @property
    def result(self) -> str:
        if not self.real or not self.predicted:
            return "unknown"
        limit = 5 if self.metric.is_median else 20
        if self.error is not None and abs(self.error) <= limit / 100:
            return f"within {limit} %"
        is_in_spread = min(self.real) <= median(self.predicted) <= max(self.real)
        return "within the spread" if is_in_spread and not self.metric.is_median else "**miss**"

    def summary(self, values: list[float]) -> str:
        if not values:
            return "unknown"
        scale, unit = (1, "")
        if self.metric.is_time:
            scale, unit = (1, " s") if max(self.real + self.predicted) >= 2 else (1000, " ms")
        digits = {"": 0, " s": 2, " ms": 0 if median(values) >= 0.1 else 1}[unit]
        middle, low, high = (
            "never" if value == math.inf else f"{value * scale:.{digits}f}"
            for value in (median(values), min(values), max(values))
        )
        if middle != "never":
            middle += unit
        return middle + ("" if low == high else f" ({low} to {high})")

    @property
    def percent(self) -> str:
        return "" if self.error is None else f"{round(100 * self.error):+,} %".replace("+0 ", "0 ")

    @property
    def cell(self) -> str:
        """The real median and the error. The range is shown only if the target rests on it."""
        if self.result == "unknown":
            return "unknown"
        shown = self.real if self.result == "within the spread" else [median(self.real)]
        text = f"{self.summary(shown)}, {self.percent or 'unknown'}"
        return f"**{text}**" if self.result == "**miss**" else text

    def cells(self, trials: int) -> list[str]:
        known = min(len(self.real), len(self.predicted))
        return [
            self.metric.label,
            str(trials) if known == trials else f"{known} of {trials}",
            self.summary(self.real),
            self.summary(self.predicted),
            self.percent,
            self.result,
        ]


def run_trial(runner: Runner, experiment: Experiment, seed: int) -> Trial:
    """Repeats a trial only if withheld latencies leave one of its metrics unknown."""
    for attempt in range(ATTEMPTS):
        try:
            report = runner.run(experiment.scenario(seed, attempt))
        except RunFailed as failure:
            print(failure, file=sys.stderr)
            return Trial(None, attempt)
        values = [metric.read(report, "real") for metric in experiment.metrics]
        print(report["scenario"], report["status"], values, flush=True)
        if not report["latenciesWithheld"] or None not in values:
            break
    return Trial(report, attempt)


def compare(metric: Metric, trials: list[Trial]) -> Comparison:
    def values(side: str) -> list[float]:
        read = (metric.read(trial.report, side) for trial in trials if trial.report)
        return [value for value in read if value is not None]

    return Comparison(metric, values("real"), values("predicted"))


def headline(comparisons: list[Comparison]) -> str:
    def worst(group: str) -> str:
        errors = [each.error for each in comparisons if each.metric.group == group]
        known = [abs(error) for error in errors if error is not None]
        is_complete = len(known) == len(errors)
        return f"{f'{100 * max(known):,.0f} %' if is_complete else 'unknown'} for {group}"

    *others, last = map(worst, GROUPS)
    return f"The largest error is {', '.join(others)} and {last}."


def measure(runner: Runner) -> str:
    """Prints the full table, and returns the section of the page."""
    with ThreadPoolExecutor(2) as pool:
        started = [
            [pool.submit(run_trial, runner, each, seed + 1) for seed in range(each.trials)]
            for each in EXPERIMENTS
        ]
    results = [[future.result() for future in futures] for futures in started]
    comparisons, rows = [], []
    by_metric: dict[str, dict[str, str]] = {}
    for experiment, trials in zip(EXPERIMENTS, results, strict=True):
        for metric in experiment.metrics:
            comparisons.append(compare(metric, trials))
            cells = comparisons[-1].cells(len(trials))
            rows.append([f"`{experiment.preset}`", experiment.label, *cells])
            by_preset = by_metric.setdefault(f"{experiment.label}: {metric.label}", {})
            by_preset[experiment.preset] = comparisons[-1].cell
    trials = [trial for each in results for trial in each]
    reports = [trial.report for trial in trials if trial.report]
    statuses = Counter(report["status"] for report in reports)
    header = ["preset", "experiment", "metric", "trials", "real", "predicted", "error", "target"]
    print(
        headline(comparisons),
        table(header, rows),
        f"{statuses['differs']} trials had other verdicts, {statuses['inconclusive']} left a check "
        f"undecided and {len(trials) - len(reports)} did not finish.",
        f"Repeats because of withheld latencies: {sum(trial.repeats for trial in trials)}.",
        sep="\n",
    )
    met = sum(each.result.startswith("within") for each in comparisons)
    presets = list(dict.fromkeys(each.preset for each in EXPERIMENTS))
    return "\n\n".join(
        [
            f"{met} of {len(comparisons)} predictions meet their target.",
            table(
                ["experiment and metric", *(f"`{preset}`" for preset in presets)],
                [[name, *(row.get(p, "") for p in presets)] for name, row in by_metric.items()],
            ),
            f"Measured with {versions(reports)} on {os.cpu_count()} cores. "
            f"Of {len(trials)} trials, {statuses['confirmed']} had the predicted verdicts.",
        ]
    )
