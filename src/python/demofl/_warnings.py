"""Issues each of a job's warnings once, whichever thread or process finds the cause."""

from __future__ import annotations

import contextlib
import contextvars
import os
import sys
import threading
import traceback
import warnings
from typing import Callable, Dict, Iterator, List, NamedTuple, Optional, Tuple, Type, Union

from .errors import RunWarning
from .trainer import Job, Plan


class Observation(NamedTuple):
    """A value that a party saw in a training round. It holds if the party's previous round had the same."""

    party: str
    round_index: int
    value: object


class KeyState(NamedTuple):
    """Whether the job sets a key explicitly. It never holds with a node that does not tell."""

    key: str
    is_set: bool


class Notice(NamedTuple):
    """A warning. A job issues one for each ``topic``, and only if the ``condition`` holds."""

    text: str
    category: Type[Warning]
    topic: str
    condition: Union[Observation, KeyState, None] = None


_lock = threading.Lock()
_receiver: contextvars.ContextVar[Optional[Callable[[Notice], None]]] = contextvars.ContextVar("demofl warnings", default=None)


def warn(text: str, category: Type[Warning] = RunWarning) -> None:
    """Issues a Python warning, once in a job."""
    deliver(Notice(text, category, topic_of(text)))


def warn_if_repeated(text: str, plan: Plan, value: object) -> None:
    """Warns if the party saw the same value in its previous round. The job remembers it, because a trainer may last for only one call."""
    deliver(Notice(text, RunWarning, topic_of(text), Observation(plan.party, plan.index, value)))


def warn_if_set(key: str, text: str) -> None:
    """Warns if the job sets the key explicitly."""
    deliver(Notice(text, RunWarning, topic_of(text), KeyState(key, is_set=True)))


def warn_if_default(key: str, text: str) -> None:
    """Warns if the job leaves the key at its default."""
    deliver(Notice(text, RunWarning, topic_of(text), KeyState(key, is_set=False)))


def deliver(notice: Notice) -> None:
    """Passes a notice to the current job. Outside of a job, nothing is remembered."""
    receiver = _receiver.get() or JobWarnings().add
    receiver(notice)


@contextlib.contextmanager
def sent_to(receiver: Callable[[Notice], None]) -> Iterator[None]:
    """Directs this thread's warnings to a job, or to the process that has the job."""
    previous = _receiver.get()
    _receiver.set(receiver)
    try:
        yield
    finally:
        _receiver.set(previous)  # unlike reset(), this works in a generator that another thread closes


def topic_of(text: str) -> str:
    """The program has the same warning as a clause in an event, and as a sentence in the report."""
    return text.rstrip(".").casefold()


class JobWarnings:
    """One job's warnings. They point to the user's line that created this object. Thread-safe."""

    def __init__(self) -> None:
        self._file, self._line, self._module = _users_line()
        self._issued: Dict[str, str] = {}
        self._observed: Dict[Tuple[str, str], Observation] = {}
        self._job: Optional[Job] = None

    @property
    def texts(self) -> List[str]:
        with _lock:
            return list(self._issued.values())

    def begin(self, job: Job) -> None:
        """Takes the job's keys, and forgets the warnings of another run."""
        with _lock:
            if self._job is not None and self._job.run != job.run:
                self._issued.clear()
                self._observed.clear()
            self._job = job

    def add(self, notice: Notice) -> None:
        with _lock:
            if notice.topic in self._issued or not self._is_due(notice):
                return
            self._issued[notice.topic] = notice.text
        # warnings.warn would stay silent when the same line starts a second job with the same fault.
        warnings.warn_explicit(notice.text, notice.category, self._file, self._line, self._module)

    def _is_due(self, notice: Notice) -> bool:
        now = notice.condition
        if now is None:
            return True
        if isinstance(now, KeyState):
            return self._job is not None and self._job.keys is not None and (now.key in self._job.keys) == now.is_set
        before = self._observed.get((notice.topic, now.party))
        self._observed[notice.topic, now.party] = now
        return before is not None and before.round_index != now.round_index and before.value == now.value


def _users_line() -> Tuple[str, int, str]:
    """The file, line and module of the innermost caller outside this package."""
    package = os.path.dirname(__file__) + os.sep
    for frame, line in traceback.walk_stack(sys._getframe()):
        file = frame.f_code.co_filename
        if not file.startswith(package) and file != contextlib.__file__:
            return file, line, frame.f_globals.get("__name__", file)
    return "demofl", 0, "demofl"
