"""Runs a built splitbrain."""

import subprocess
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BAD_USAGE = 64


@dataclass(frozen=True)
class Tool:
    path: Path

    def output(self, *arguments: str | Path) -> str:
        """Returns stdout. Any verdict (exit status 0 to 2) counts as success."""
        return self._run(arguments, statuses=(0, 1, 2)).stdout

    def usage_error(self, *arguments: str | Path) -> str:
        """Returns stderr of a command that must be rejected."""
        return self._run(arguments, statuses=(BAD_USAGE,)).stderr

    def _run(
        self, arguments: tuple[str | Path, ...], statuses: tuple[int, ...]
    ) -> subprocess.CompletedProcess[str]:
        result = subprocess.run(
            [self.path, *arguments], capture_output=True, encoding="utf-8", check=False
        )
        if result.returncode not in statuses:
            command = " ".join(map(str, arguments))
            raise SystemExit(
                f"splitbrain {command}: exit status {result.returncode}\n{result.stderr}"
            )
        return result
