"""Takes a diagnostic to the sink of its job, whichever thread or process finds the cause."""

from __future__ import annotations

import contextlib
import contextvars
import dataclasses
import functools
import os
import sys
import threading
import traceback
import warnings
from typing import Any, Callable, Collection, Dict, Iterable, Iterator, List, NamedTuple, Optional, Set, Tuple, Type, Union

from ._records import Key, concerns_only_best, diagnostic_of, is_warning, key_of, known_codes
from .diagnostics import Diagnostic
from .errors import FailedOnWarning, RunWarning
from .trainer import Job, Plan

_CAPACITY = 10_000  # for a node that runs for months
_MAX_SENT = 64  # the limits of trainer.proto
_MAX_SUBJECT = 256


class Observation(NamedTuple):
    """A value that a party saw in a training round. It holds if the party's previous round had the same."""

    party: str
    round_index: int
    value: object


class KeyIsSet(NamedTuple):
    """Holds if the job sets the key explicitly, and never with a node that does not tell."""

    key: str


class Notice(NamedTuple):
    """A diagnostic on its way to a sink, which takes it only if the ``condition`` holds."""

    diagnostic: Diagnostic
    category: Optional[Type[Warning]] = RunWarning
    """None if the user has had the Python warning before the job."""
    condition: Union[Observation, KeyIsSet, None] = None
    may_raise: bool = True
    """Whether a filter of Python's may turn the warning into an exception."""
    is_from_program: bool = False

    def ignoring(self, codes: Collection[str]) -> Notice:
        return self._replace(diagnostic=_marked(self.diagnostic, codes))


class Notices(List[Notice]):
    """Notices that wait for their delivery. A check that runs for every batch adds only one."""

    def add(self, notice: Notice) -> None:
        if notice not in self:
            self.append(notice)


_lock = threading.Lock()
_receiver: contextvars.ContextVar[Optional[Callable[[Notice], None]]] = contextvars.ContextVar("demofl warnings", default=None)


def warn(code: str, subject: str, text: str, category: Type[Warning] = RunWarning) -> None:
    """Issues a Python warning, once in a job for each code and subject."""
    deliver(Notice(diagnostic_of(code, subject, text), category))


def warn_without_raising(code: str, subject: str, text: str) -> None:
    """No filter turns this warning into an exception.

    Under an epsilon, a call that failed because of the party's data would tell the server about that data.
    """
    deliver(Notice(diagnostic_of(code, subject, text), may_raise=False))


def warn_if_repeated(code: str, subject: str, text: str, plan: Plan, value: object) -> None:
    """Warns if the party saw the same value in its previous round. The job remembers it, because a trainer may last for only one call."""
    deliver(Notice(diagnostic_of(code, subject, text), condition=Observation(plan.party, plan.index, value)))


def warn_if_set(code: str, key: str, text: str) -> None:
    """Warns if the job sets the key explicitly."""
    deliver(Notice(diagnostic_of(code, key, text), condition=KeyIsSet(key)))


def deliver(*notices: Notice) -> None:
    """Passes notices to the current job."""
    receiver = _receiver.get() or without_job
    for notice in notices:
        receiver(notice)


def without_job(notice: Notice) -> None:
    """Records nothing, and leaves repeats to Python's filters, as ``warnings.warn`` does."""
    if notice.condition is None:
        file, line, names = _users_line()
        _issue(notice, file, line, names.get("__name__", file), names.setdefault("__warningregistry__", {}))


@contextlib.contextmanager
def sent_to(receiver: Callable[[Notice], None]) -> Iterator[None]:
    """Directs this thread's warnings to a job, or to the process that has the job."""
    previous = _receiver.get()
    _receiver.set(receiver)
    try:
        yield
    finally:
        _receiver.set(previous)  # unlike reset(), this works in a generator that another thread closes


class JobWarnings:
    """The sink of a job, a node or a served trainer. Its warnings point to the user's line that created it. Thread-safe."""

    def __init__(self, fail_on_warning: bool = False, ignore_warnings: Iterable[str] = ()) -> None:
        self.fails = fail_on_warning
        self.ignored = known_codes(ignore_warnings)
        self.prints_notes = True
        self._file, self._line, names = _users_line()
        self._module = names.get("__name__", self._file)
        self._recorded: Dict[Key, Diagnostic] = {}
        self._of_job: Dict[Key, Notice] = {}
        self._sent: Set[Key] = set()
        self._observed: Dict[Tuple[Key, str], Observation] = {}
        self._job: Optional[Job] = None

    @property
    def diagnostics(self) -> List[Diagnostic]:
        """The latest of each code and subject, also from a node's earlier jobs."""
        with _lock:
            return [_marked(diagnostic, self.ignored) for diagnostic in self._recorded.values()]

    def choose(self, fail_on_warning: bool, ignore_warnings: Iterable[str]) -> None:
        """Adds the choices of a later call about the same job."""
        self.ignored |= known_codes(ignore_warnings)
        self.fails = self.fails or fail_on_warning

    def begin(self, job: Job) -> None:
        """Takes the job's keys. Nothing in another run counts as a repeat."""
        with _lock:
            if self._job is not None and self._job.run != job.run:
                self._of_job.clear()
                self._observed.clear()
            self._job = job

    def add(self, notice: Notice, even_if_repeat: bool = False) -> None:
        notice = notice.ignoring(self.ignored)
        key = key_of(notice.diagnostic)
        with _lock:
            is_echo = notice.is_from_program and key in self._sent
            if is_echo or (self._is_repeat(notice) and not even_if_repeat) or not self._is_due(notice):
                return
            self._of_job[key] = notice
            self._recorded[key] = notice.diagnostic
            if len(self._recorded) > _CAPACITY:
                self._remove(next(iter(self._recorded)))
        is_shown_note = notice.diagnostic.severity == "note" and not concerns_only_best(notice.diagnostic)
        if self.prints_notes and is_shown_note and not notice.diagnostic.ignored:
            print(notice.diagnostic, file=sys.stderr, flush=True)
        # With a registry, Python would stay silent when the same line starts a second job with the same fault.
        _issue(notice, self._file, self._line, self._module, registry=None)

    def withdraw(self, code: str) -> None:
        with _lock:
            for diagnostic in list(self._recorded.values()):
                if diagnostic.code == code:
                    self._remove(key_of(diagnostic))

    def found_here(self, audience: str) -> List[Diagnostic]:
        """The job's diagnostics for this audience that do not come from the program."""
        with _lock:
            own = [notice.diagnostic for notice in self._of_job.values() if not notice.is_from_program]
        return [diagnostic for diagnostic in own if diagnostic.audience == audience]

    def for_node(self) -> List[Diagnostic]:
        """The diagnostics for a trainer's reply. Every reply has them, because a reply can be lost and a node can restart."""
        due = [diagnostic for diagnostic in self.found_here("owner") if not diagnostic.ignored][-_MAX_SENT:]
        sent = [dataclasses.replace(found, subject=_one_line(found.subject[:_MAX_SUBJECT]), text=_one_line(found.text)) for found in due]
        with _lock:
            self._sent.update(map(key_of, sent))
        return sent

    def check(self, result: Any, outcome: str) -> None:
        """Raises :class:`FailedOnWarning` if the caller has asked for that. ``outcome`` is a clause about the completed work."""
        failing = list(filter(is_warning, self.diagnostics))
        if self.fails and failing:
            advice = "Fix the cause of each warning, or name its code in ignore_warnings=."
            lines = [f"{outcome}, but fail_on_warning is set. {advice}", *map(str, failing)]
            raise FailedOnWarning("\n".join(lines), result, failing)

    def _remove(self, key: Key) -> None:
        del self._recorded[key]
        self._of_job.pop(key, None)

    def _is_repeat(self, notice: Notice) -> bool:
        """A script that ignores a code silences its node's copy, but not another party."""
        known = self._of_job.get(key_of(notice.diagnostic))
        return known is not None and (notice.is_from_program or notice.diagnostic.ignored or not known.diagnostic.ignored)

    def _is_due(self, notice: Notice) -> bool:
        now = notice.condition
        if now is None:
            return True
        if isinstance(now, KeyIsSet):
            return self._job is not None and now.key in (self._job.keys or ())
        before = self._observed.get((key_of(notice.diagnostic), now.party))
        self._observed[key_of(notice.diagnostic), now.party] = now
        return before is not None and before.round_index != now.round_index and before.value == now.value


def _one_line(text: str) -> str:
    """A node passes such a text on unchanged."""
    return "".join(character if character.isprintable() else " " for character in text)


def _marked(diagnostic: Diagnostic, ignored: Collection[str]) -> Diagnostic:
    return dataclasses.replace(diagnostic, ignored=True) if diagnostic.code in ignored else diagnostic


def _issue(notice: Notice, file: str, line: int, module: str, registry: Any) -> None:
    if notice.category is None or not is_warning(notice.diagnostic):
        return
    warning = notice.category(notice.diagnostic.text)
    vars(warning).update(diagnostic=notice.diagnostic, code=notice.diagnostic.code)
    try:
        warnings.warn_explicit(warning, notice.category, file, line, module, registry)
    except Warning:
        if notice.may_raise:
            raise
        warnings.showwarning(warning, notice.category, file, line)


def _users_line() -> Tuple[str, int, Dict[str, Any]]:
    """The file, line and globals of the innermost caller outside this package."""
    package = os.path.dirname(__file__) + os.sep
    for frame, line in traceback.walk_stack(sys._getframe()):
        file = frame.f_code.co_filename
        if not file.startswith(package) and file not in (contextlib.__file__, functools.__file__):
            return file, line, frame.f_globals
    return "demofl", 0, {}
