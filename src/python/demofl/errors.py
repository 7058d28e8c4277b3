"""The error and the warning of a run, a job or a node."""

from __future__ import annotations

from pathlib import Path
from typing import Optional


class Error(RuntimeError):
    """The program is missing, rejected its input, or failed. If a trainer's exception ended a run, it is the ``__cause__``."""

    exit_code: int
    """1: failed. 2: wrong input. 3: refused. 4: the server is unreachable."""

    folder: Optional[Path] = None
    """The folder of a local run that had begun. It keeps the committed rounds."""

    def __init__(self, message: str, exit_code: int = 1) -> None:
        super().__init__(message)
        self.exit_code = exit_code


class RunWarning(UserWarning):
    """A job's result may not be what you meant. Each text of :attr:`Result.warnings` is issued once, and Python's filters apply."""
