"""A trainer's ``party_state()`` in a file, for a job's code, whose process may end between two rounds and before each job."""

from __future__ import annotations

import functools
import importlib
import importlib.util
import os
import pickle
from pathlib import Path
from typing import Any, NamedTuple

from .._calls import CallKind
from .._hooks import inherits_state
from ..trainer import JobRefused


class NotStored(NamedTuple):
    """Takes the place of a state that cannot be pickled. That matters only once a new trainer needs the state."""

    reason: str


class StateFile:
    """The node copies an earlier job's file to a job that evaluates that job's final model, or starts from it."""

    def __init__(self, path: Path) -> None:
        self._path = path

    def load(self, trainer: Any, run: str, kind: CallKind) -> None:
        if not self._path.exists():
            return
        written_in, state = pickle.loads(self._path.read_bytes())
        if written_in != run and not inherits_state(trainer, kind):
            return
        if isinstance(state, NotStored):
            raise JobRefused(
                f"the trainer's party_state() was lost when its process ended, because {state.reason}; return values that can be "
                "pickled, and train again")
        trainer.load_party_state(state)

    def save(self, trainer: Any, run: str) -> None:
        state = trainer.party_state()
        if state is None:
            return
        try:
            pickled = dumps((run, state))
        except TypeError as error:
            pickled = pickle.dumps((run, NotStored(str(error.__cause__))))
        write_privately(self._path, pickled)


def dumps(value: Any) -> bytes:
    """cloudpickle, which Dask also uses, can send lambdas and the classes of a notebook."""
    try:
        return _pickler().dumps(value)
    except (pickle.PicklingError, TypeError, AttributeError) as error:
        raise TypeError(
            f"a trainer or its state cannot be pickled ({error}); install cloudpickle for lambdas and local classes, "
            "and open files or processes in a function given as trainer=") from error


@functools.lru_cache(maxsize=None)
def _pickler() -> Any:
    """The search for a missing module takes as long as a small party's step."""
    return importlib.import_module("cloudpickle") if importlib.util.find_spec("cloudpickle") else pickle


def write_privately(path: Path, content: bytes) -> None:
    """Atomically and with mode 0600, because the state derives from one party's data."""
    path.parent.mkdir(exist_ok=True)
    temporary = path.with_suffix(".tmp")
    with open(temporary, "wb", opener=lambda name, flags: os.open(name, flags, 0o600)) as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
    os.replace(temporary, path)
