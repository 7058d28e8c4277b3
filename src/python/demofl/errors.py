"""The errors and the warning of a run, a job or a node."""

from __future__ import annotations

from pathlib import Path
from typing import Any, List, NamedTuple, Optional, Sequence

from .diagnostics import Diagnostic


class Error(RuntimeError):
    """The program is missing, rejected its input, or failed. If a trainer's exception ended a run, it is the ``__cause__``."""

    exit_code: int
    """1: failed. 2: wrong input. 3: refused. 4: the server is unreachable. 6: :class:`FailedOnWarning`."""

    folder: Optional[Path] = None
    """The folder of a local run that had begun. It keeps the committed rounds."""

    def __init__(self, message: str, exit_code: int = 1) -> None:
        super().__init__(message)
        self.exit_code = exit_code


class FailedOnWarning(Error):
    """A call with ``fail_on_warning=True`` has completed its work, with a warning that is not ignored."""

    result: Any
    """The value that the call would have returned, such as a :class:`Result`, a :class:`RemoteJob` or a :class:`Node`."""

    diagnostics: List[Diagnostic]
    """The warnings that are not ignored."""

    def __init__(self, message: str, result: Any = None, diagnostics: Sequence[Diagnostic] = ()) -> None:
        super().__init__(message, 6)
        self.result = result
        self.diagnostics = list(diagnostics)


class SiteFault(NamedTuple):
    """A site that could not answer a call, from :attr:`SiteFunctionError.faults`."""

    site: str
    """The site's name; empty if the function has already failed on the sample, and no site was asked."""

    kind: str
    """A stable name, such as ``exception``, ``layout`` or ``not-finite``. The manual's details of code explain each."""


class SiteFunctionError(Error):
    """A call of a site function has failed, and has revealed no result. The job is still open for further calls."""

    faults: List[SiteFault]
    """The sites that could not answer. It is empty if the call itself is invalid, as with too large arguments."""

    def __init__(self, message: str, faults: Sequence[SiteFault] = ()) -> None:
        super().__init__(message)
        self.faults = list(faults)


class RunWarning(UserWarning):
    """A job's result may not be what you meant. Each text of :attr:`Result.warnings` is issued once, and Python's filters apply."""

    diagnostic: Optional[Diagnostic] = None
    """The record, in every warning that this package issues."""

    code: str = "uncoded"
    """The record's code, as ``ignore_warnings`` takes it."""
