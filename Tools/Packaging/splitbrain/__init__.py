"""Locates the programs that the wheel has installed. `pytest_plugin` has the fixture for tests."""

from importlib.metadata import files


def program(name: str) -> str:
    """Returns the path of `splitbrain` or `splitbrain-live`, which need not be on PATH."""
    return next(str(file.locate()) for file in files("splitbrain") or [] if file.name == name)
