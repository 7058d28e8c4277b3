"""Finds pandas' chained assignment, which writes to a selection of a table. Since pandas 3 that never changes the table.

pandas 3 says so with a ``ChainedAssignmentError``. Earlier versions warn of harmless code too, and not of all chains. For them, a write is
chained if its target ceases to exist within the same instruction, or is a table's cached column to which no variable refers.
"""

from __future__ import annotations

import contextlib
import linecache
import os
import sys
import weakref
from types import FrameType
from typing import Any, Iterator, List, Optional, Tuple

from .arrays import is_pandas

ADVICE = 'Assign in one step, as in table["x"] = table["x"].fillna(0) or table.loc[rows, "x"] = 0.'

_WITHOUT_EFFECT = "ChainedAssignmentError"
_SUSPECTED = "SettingWithCopyWarning"


class ChainedAssignments:
    """Watches one call of the code in a folder. Its two lists have the statements with their places."""

    def __init__(self, folder: str) -> None:
        self.without_effect: List[str] = []
        self.with_effect: List[str] = []
        self._folder = folder + os.sep
        self._targets: List[weakref.ref[Any]] = []

    @contextlib.contextmanager
    def watching(self, is_sample: bool) -> Iterator[None]:
        """At a site, only pandas' warnings are watched, and not its writes."""
        with contextlib.ExitStack() as patches:
            for name in (_WITHOUT_EFFECT, _SUSPECTED):
                if category := getattr(sys.modules.get("pandas.errors"), name, None):
                    self._watch_warnings(category, patches)
            base = getattr(sys.modules.get("pandas.core.generic"), "NDFrame", None)
            if is_sample and hasattr(base, "_maybe_update_cacher"):
                self._watch_writes(base, patches)
            patches.callback(self._targets.clear)
            yield

    def _watch_writes(self, base: Any, patches: contextlib.ExitStack) -> None:
        """Before version 3, pandas calls this method after a write in place."""
        original = base._maybe_update_cacher

        def watched(target: Any, *arguments: Any, **options: Any) -> None:
            self._on_write(target)
            original(target, *arguments, **options)

        patches.callback(setattr, base, "_maybe_update_cacher", original)
        base._maybe_update_cacher = watched

    def _watch_warnings(self, category: Any, patches: contextlib.ExitStack) -> None:
        """Python creates a warning before it applies the filters, with which the code may silence it."""
        def created(warning: Warning, *arguments: Any) -> None:
            Warning.__init__(warning, *arguments)
            caller = sys._getframe(2)
            if category.__name__ == _SUSPECTED:
                self._on_write(_caller_of_pandas()[1])
            elif caller.f_code.co_filename.startswith(self._folder):
                self.without_effect.append(_statement_at(caller))

        patches.callback(delattr, category, "__init__")
        category.__init__ = created

    def _on_write(self, target: Any) -> None:
        caller, receiver = _caller_of_pandas()
        if caller is None or target is None or target is not receiver or not caller.f_code.co_filename.startswith(self._folder):
            return
        statement = _statement_at(caller)
        if getattr(target, "_is_cached", False) and target._get_cacher() is not None:
            if not any(value is target for value in caller.f_locals.values()):
                self.with_effect.append(statement)
            return
        found = self.with_effect if target._is_view else self.without_effect
        instruction = (caller.f_code, caller.f_lasti)

        def on_end(_: Any) -> None:
            running = sys._getframe(1)
            if (running.f_code, running.f_lasti) == instruction:
                found.append(statement)

        self._targets.append(weakref.ref(target, on_end))


def _caller_of_pandas() -> Tuple[Optional[FrameType], Any]:
    """The frame that has called pandas, and the Series or DataFrame whose method or indexer it has called."""
    frame: Optional[FrameType] = sys._getframe()
    receiver = None
    while frame is not None and not _is_of_pandas(frame):
        frame = frame.f_back
    while frame is not None and _is_of_pandas(frame):
        instance = frame.f_locals.get("self")
        if type(instance).__module__ == "pandas.core.indexing":
            receiver = getattr(instance, "obj", None)
        elif is_pandas(instance, "Series") or is_pandas(instance, "DataFrame"):
            receiver = instance
        frame = frame.f_back
    return frame, receiver


def _is_of_pandas(frame: FrameType) -> bool:
    return str(frame.f_globals.get("__name__")).startswith("pandas.")


def _statement_at(frame: FrameType) -> str:
    file = frame.f_code.co_filename
    line = frame.f_lineno
    return f"{os.path.basename(file)}:{line}, `{linecache.getline(file, line).strip()}`"
