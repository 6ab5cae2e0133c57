"""Runs random conflict cases, and counts those that end with the predicted rows and links."""

import sys
from collections.abc import Callable
from dataclasses import dataclass

from cases import FEATURES, Case, make_case
from live import Report, RunFailed, Runner, table, versions

PRESETS = ["postgres-logical", "pglogical"]


@dataclass
class Outcome:
    case: Case
    # None if splitbrain-live failed.
    report: Report | None

    @property
    def agrees(self) -> bool:
        if not self.report:
            return False
        real, predicted = self.report["real"], self.report["predicted"]
        return all(real[key] == predicted[key] for key in ["rows", "stoppedLinks"])

    def violates(self, check: str) -> bool:
        return self.report is not None and self.report["checks"][check]["real"] == "violated"


def run_case(runner: Runner, case: Case) -> Outcome:
    try:
        report = runner.run(case.scenario)
    except RunFailed as failure:
        print(failure, file=sys.stderr)
        return Outcome(case, None)
    print(report["scenario"], report["status"], *report["differences"], flush=True)
    return Outcome(case, report)


def measure(runner: Runner, count: int, seed: int) -> str:
    """Prints the counts for each feature, and returns the section of the page."""
    columns = [
        [run_case(runner, make_case(preset, seed, number + 1)) for number in range(count)]
        for preset in PRESETS
    ]

    def row(label: str, selects: Callable[[Outcome], bool]) -> list[str]:
        selected = [list(filter(selects, column)) for column in columns]
        return [label, *(f"{sum(o.agrees for o in each)} of {len(each)}" for each in selected)]

    def feature_row(feature: str) -> list[str]:
        return row(f"with {feature}", lambda outcome: feature in outcome.case.features)

    rows = [
        row("**all**", lambda _: True),
        *map(feature_row, FEATURES),
        row("in which the real nodes diverge", lambda outcome: outcome.violates("converged")),
        row("in which a real link stops", lambda outcome: outcome.violates("no-stopped-links")),
    ]
    outcomes = [outcome for column in columns for outcome in column]

    def names(selects: Callable[[Outcome], bool]) -> str:
        return ", ".join(f"`{o.case.scenario['name']}`" for o in outcomes if selects(o))

    def differs_in_verdict(outcome: Outcome) -> bool:
        return outcome.agrees and bool(outcome.report and outcome.report["differences"])

    print(table(["cases", *(f"`{preset}`" for preset in PRESETS)], rows))
    lines = [
        f"- `{preset}` agrees in {total} cases."
        for preset, total in zip(PRESETS, rows[0][1:], strict=True)
    ]
    problems = {
        "Other rows or stopped links": names(lambda o: bool(o.report) and not o.agrees),
        "The predicted rows and links, but another verdict": names(differs_in_verdict),
        "Did not finish": names(lambda o: not o.report),
    }
    lines += [f"- {problem}: {cases}." for problem, cases in problems.items() if cases]
    reports = [outcome.report for outcome in outcomes if outcome.report]
    return "\n".join([*lines, "", f"Measured with {versions(reports)}."])
