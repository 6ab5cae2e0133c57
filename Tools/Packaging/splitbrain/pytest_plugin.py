"""The fixture `splitbrain`, for tests that run under `splitbrain-live exec`."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Iterator

import pytest

from . import program


class Regions:
    """The regions of a run. `url` follows the primary, and `urls` has each region by its name."""

    def __init__(self) -> None:
        # A test may change the environment, and must still be healed.
        self._environment: dict[str, str] = dict(os.environ)
        self.url: str = os.environ["DATABASE_URL"]
        self.urls: dict[str, str] = {
            name: os.environ["DATABASE_URL_" + re.sub(r"\W", "_", name.upper())]
            for name in os.environ["SPLITBRAIN_REGIONS"].split(",")
        }

    def fault(self, fault: str, at_commit: str | None = None) -> None:
        """Injects a fault now, or at the next commit with the text `at_commit` in a statement."""
        self._run("fault", fault, *([] if at_commit is None else [f"--at-commit={at_commit}"]))

    def wait(self) -> None:
        """Returns when every reachable region has all commits so far."""
        self._run("wait")

    def _run(self, *arguments: str) -> None:
        command = [program("splitbrain-live"), *arguments]
        result = subprocess.run(command, env=self._environment, capture_output=True, text=True)
        if result.returncode != 0:
            raise RuntimeError(result.stderr.strip())


@pytest.fixture
def splitbrain() -> Iterator[Regions]:
    """The URLs, `fault` and `wait` of `splitbrain-live exec`. Heals all faults after the test."""
    if "SPLITBRAIN_CONTROL" not in os.environ:
        pytest.skip("needs `splitbrain-live exec`")
    regions = Regions()
    yield regions
    regions.fault("heal")
