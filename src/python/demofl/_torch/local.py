"""State that stays with a party: carried from round to round, rolled back when a round repeats, and optionally kept in a file."""

from __future__ import annotations

import logging
import os
import pickle
import tempfile
import threading
import weakref
from contextlib import contextmanager
from typing import Any, Collection, Dict, Iterator, NamedTuple, Optional

import torch

from ..trainer import Plan
from .state import ModuleState, is_continuous, listed, set_extra_state, spelling

_log = logging.getLogger("demofl")
_loaded: weakref.WeakSet[LocalState] = weakref.WeakSet()
"""The states whose values are in their modules. Parties that share a module take turns to be here."""
_loading = threading.Lock()


class _Snapshot(NamedTuple):
    tensors: Dict[str, torch.Tensor]
    extra: Dict[str, Any]


class LocalState:
    """The tensors named in ``local=``, integer buffers and extra state, with their values before the last round."""

    def __init__(self, state: ModuleState, local: Collection[str], path: Optional[str]) -> None:
        self._model, self._path, self._has_own_path = state.model, path, path is not None
        self._names = [
            name for name, tensor in state.tensors.items() if name in local or not (is_continuous(tensor) or name in state.parameters)]
        self._owners = {state.owner(name) for name in [*self._names, *state.extra]}
        # A batch norm's count matters only to a cumulative average.
        self._learned = [name for name in self._names if name in local or getattr(state.owner(name), "momentum", 0) is None]
        self._index: Optional[int] = None
        self._before = _Snapshot({}, {})
        self._aside: Optional[_Snapshot] = None
        self._is_new = True
        with _loading:
            _loaded.add(self)
        if path is None:
            return
        if not local:
            raise ValueError("local_path= has no tensors to keep; name them in local=")
        if not os.access(os.path.dirname(os.path.abspath(path)), os.W_OK):
            raise ValueError(f"the folder of local_path '{path}' is missing or not writable")
        if os.path.exists(path):
            self._resume(path, "choose another local_path")

    def keep(self, path: Optional[str], resume: bool) -> None:
        """Keeps the state in a run's file until it is called with None, unless the owner has named a file."""
        if self._has_own_path or not self._names:
            return
        self._path = path
        if path is not None and resume and os.path.exists(path):
            self._resume(path, "resume with the run's model and local=, or delete that file to start the tensors anew")
        elif path is not None and not resume:
            self._is_new = False
            self.settle()

    @contextmanager
    def training(self, plan: Plan) -> Iterator[None]:
        """A training round. A repeated index restarts from the state before it. A failed or diverged round is rolled back."""
        self._load()
        if self._is_new and plan.index > 1 and self._learned:
            _log.warning(
                "%s first trains in round %d, so its local tensors %s start from their initial values; "
                "if it has trained before, they were lost, which local_path= prevents", plan.party, plan.index, listed(self._learned))
        self._is_new = False
        if plan.index == self._index:
            self._restore(self._before)
        else:
            self._index, self._before = plan.index, self.snapshot()
        try:
            yield
            after = self.snapshot()
            if any(_is_finite(self._before.tensors[name]) and not _is_finite(tensor) for name, tensor in after.tensors.items()):
                self._restore(self._before)
            self._save()
        except BaseException:
            self._restore(self._before)
            raise

    @contextmanager
    def evaluation(self, index: int) -> Iterator[None]:
        """The state after ``index`` rounds: without the last round if the model does not include it."""
        self._load()
        current = self.snapshot()
        if index + 1 == self._index:
            self._restore(self._before)
        try:
            yield
        finally:
            self._restore(current)

    def settle(self) -> None:
        """Between two jobs: puts the state into the module. The next round continues from it, whatever its index."""
        self._load()
        self._index = None
        self._save()

    def snapshot(self) -> _Snapshot:
        """This party's values, also while the module has another party's."""
        if self._aside is not None:
            return self._aside
        state = ModuleState(self._model)
        return _Snapshot({name: state.tensors[name].to("cpu", copy=True) for name in self._names}, state.extra)

    def _load(self) -> None:
        """Sets aside the state of every other party that shares a layer, and puts this one's back."""
        with _loading:
            for other in [other for other in _loaded if other is not self and not self._owners.isdisjoint(other._owners)]:
                other._aside = other.snapshot()
                _loaded.remove(other)
            if self._aside is not None:
                self._restore(self._aside)
                self._aside = None
                _loaded.add(self)

    def _restore(self, snapshot: _Snapshot) -> None:
        set_extra_state(self._model, snapshot.extra)
        ModuleState(self._model).assign(snapshot.tensors.items())

    def _save(self) -> None:
        if (path := self._path) is None:
            return
        # Mode 0600, because the tensors derive from this party's data alone.
        os.makedirs(folder := os.path.dirname(os.path.abspath(path)), exist_ok=True)
        handle, temporary = tempfile.mkstemp(dir=folder, suffix=".tmp")
        try:
            with os.fdopen(handle, "wb") as file:
                torch.save({"index": self._index, "before": self._before.tensors, "tensors": self.snapshot().tensors}, file)
                file.flush()
                os.fsync(file.fileno())
            os.replace(temporary, path)
        except BaseException:
            os.unlink(temporary)
            raise

    def _resume(self, path: str, advice: str) -> None:
        state = ModuleState(self._model)
        try:
            saved = torch.load(path, map_location="cpu", weights_only=True)
            index, before, tensors = saved["index"], spelling(saved["before"], self._model), spelling(saved["tensors"], self._model)
        except (pickle.UnpicklingError, EOFError, OSError, RuntimeError, LookupError, TypeError) as error:
            raise ValueError(f"'{path}' is not a readable file of local tensors; {advice}") from error
        different = {(name, state.tensors[name].shape) for name in self._names} ^ {(name, value.shape) for name, value in tensors.items()}
        if different:
            raise ValueError(f"'{path}' does not fit the module at {listed(sorted(dict(different)))}; {advice}")
        self._load()
        self._index, self._before, self._is_new = index, _Snapshot(before, {}), False
        ModuleState(self._model).assign(tensors.items())


def _is_finite(tensor: torch.Tensor) -> bool:
    return bool(tensor.isfinite().all())
