"""Keeps a trainer's or a strategy's state in a local run's folder, so that a new process resumes the run with it."""

from __future__ import annotations

import os
import pickle
from pathlib import Path
from typing import Any, Callable, NamedTuple, Optional, Union

from .._user_code.state_file import write_privately

Mark = Union[int, str]
"""Tells one round from the next."""


class _Stored(NamedTuple):
    mark: Mark
    state: bytes


class RoundStates:
    """The pickled states after the last two rounds, because the last one may not have been committed."""

    def __init__(self, stem: Path) -> None:
        self.path = stem.with_name(f"{stem.name}.last")
        self._previous = stem.with_name(f"{stem.name}.previous")
        self._mark: Optional[Mark] = None

    def write(self, mark: Mark, state: bytes) -> None:
        """The state of a repeated round replaces that of its earlier attempt."""
        if mark != self._mark and self.path.exists():
            os.replace(self.path, self._previous)
        write_privately(self.path, pickle.dumps((mark, state)))
        self._mark = mark

    def recover(self, is_committed: Callable[[Any], bool]) -> Optional[bytes]:
        """The state after the last committed round, or None if there is none. A later state is discarded."""
        stored = self._read()
        if stored is not None and not is_committed(stored.mark):
            self.path.unlink()
        if self._previous.exists() and not self.path.exists():
            os.replace(self._previous, self.path)
        stored = self._read()
        if stored is None:
            return None
        self._mark = stored.mark
        return stored.state

    def _read(self) -> Optional[_Stored]:
        return _Stored(*pickle.loads(self.path.read_bytes())) if self.path.exists() else None
