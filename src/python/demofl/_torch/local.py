"""State that stays with a party: carried from round to round, rolled back when a round repeats, and optionally kept in a file."""

from __future__ import annotations

import os
import pickle
import tempfile
import threading
import weakref
from contextlib import contextmanager
from typing import Any, Collection, Dict, Iterator, List, NamedTuple, Optional

import torch

from .._calls import CallKind
from .._warnings import warn_without_raising
from ..trainer import Job, Plan
from . import originals
from .state import ModuleState, checksum, is_continuous, listed, set_extra_state, spelling

_in_module: weakref.WeakSet[LocalState] = weakref.WeakSet()
"""The states whose only copy is in their module. A state leaves for good once another party uses one of its layers."""
_loading = threading.Lock()
_left_trained: weakref.WeakKeyDictionary[torch.nn.Module, Dict[str, int]] = weakref.WeakKeyDictionary()
"""The checksums of the trained tensors that a run has left in a module of one party, for which its owner may make a new trainer."""


class _Snapshot(NamedTuple):
    tensors: Dict[str, torch.Tensor]
    extra: Dict[str, Any]
    is_trained: bool = True  # a stored state may lack it


class LocalState:
    """The tensors named in ``local=``, integer buffers and extra state, with their values before the last round."""

    def __init__(self, state: ModuleState, local: Collection[str], path: Optional[str]) -> None:
        self._model = state.model
        self._path = path
        self.has_own_path = path is not None
        self._names = [
            name for name, tensor in state.tensors.items()
            if name not in state.quantised and (name in local or not (is_continuous(tensor) or name in state.parameters))]
        self._owners = {state.owner(name) for name in [*self._names, *state.extra]}
        # A batch norm's count matters only to a cumulative average.
        self._telling = [
            name for name in self._names
            if name in local or not name.endswith("num_batches_tracked") or getattr(state.owner(name), "momentum", None) is None]
        self._learns = _learns(state, local)
        self._is_trained = self._learns and self._model in _left_trained and _left_trained[self._model] == self._checksums()
        self._run = ""
        self._index: Optional[int] = None
        self._before = _Snapshot({}, {})
        self._aside: Optional[_Snapshot] = None
        self._replaced: Optional[_Snapshot] = None  # what the module had before this party's file was read
        self._is_new = True
        self._has_trained = False
        with _loading:
            for other in self._sharing():
                if other._replaced is not None:
                    other._step_aside()
                    other._restore(other._replaced)
            if self._owners:
                _in_module.add(self)
        if path is None:
            return
        if not local:
            raise ValueError("local_path= has no tensors to keep; name them in local=")
        if not os.access(os.path.dirname(os.path.abspath(path)), os.W_OK):
            raise ValueError(f"the folder of local_path '{path}' is missing or not writable")
        if os.path.exists(path):
            replaced = self.snapshot()
            self._resume(path, "choose another local_path")
            self._replaced = replaced

    def __setstate__(self, values: Dict[str, Any]) -> None:
        """A deep copy also takes turns."""
        vars(self).update(values)
        if self._aside is None and self._owners:
            with _loading:
                _in_module.add(self)

    @property
    def is_empty(self) -> bool:
        """Whether the party keeps nothing from round to round."""
        return not self._owners

    @property
    def is_untrained(self) -> bool:
        """Within a round or a validation: whether there are local tensors to learn, and no round has trained them."""
        return self._learns and not self._is_trained

    @property
    def has_trained(self) -> bool:
        """Whether a round may have changed the state, also in an earlier job or process."""
        return self._is_trained

    def keep(self, path: Optional[str], resume: bool) -> None:
        """Keeps the state in a run's file until it is called with None, unless the owner has named a file."""
        if self.has_own_path or not self._names:
            return
        self._path = path
        if path is not None and resume and os.path.exists(path):
            self._resume(path, "resume with the run's model and local=, or delete that file to start the tensors anew")
        elif path is not None and not resume:
            self._is_new = False
            self.settle()

    def begin(self, job: Job) -> None:
        """Notes the run of a job that trains. A round of another run repeats none of the last one, even if it has the same index."""
        if not CallKind.of_job(job).trains:
            return
        if job.run and self._run not in ("", job.run):
            self._index = None
            self._has_trained = False
            self._is_new = self._path is None and not self._before.tensors
        self._run = job.run

    def roll_back(self, rounds: Optional[int]) -> None:
        """Puts the state into the module, without the last round if only ``rounds`` have committed. The file stays, for a resume."""
        self._load()
        if rounds is not None and rounds + 1 == self._index:
            self._restore(self._before)
            self._remember()

    @contextmanager
    def training(self, plan: Plan) -> Iterator[None]:
        """A training round. A repeated index restarts from the state before it. A failed or diverged round is rolled back."""
        if plan.trained_before and self._learns and self._is_new and not self._has_trained:
            raise ValueError(
                "the local tensors of its earlier rounds were lost, as in a restart; start the job again, and give the trainer a "
                "local_path=, in which they outlive a restart")
        self._load()
        self._replaced = None
        if plan.index == self._index:
            self._restore(self._before)
        else:
            self._before = self.snapshot()
            self._index = plan.index
        try:
            yield
            self._is_trained = True
            after = self._read()
            if any(_is_finite(self._before.tensors[name]) and not _is_finite(tensor) for name, tensor in after.tensors.items()):
                self._restore(self._before)
            self._warn_of_loss(plan, after)
            self._save()
        except BaseException:
            self._restore(self._before)
            raise
        finally:
            self._remember()

    @contextmanager
    def evaluation(self, index: Optional[int]) -> Iterator[None]:
        """The state after ``index`` rounds: without the last round if the model does not include it. None takes the newest."""
        self._load()
        current = self.snapshot()
        if index is not None and index + 1 == self._index:
            self._restore(self._before)
        try:
            yield
        finally:
            self._restore(current)

    @contextmanager
    def validation(self, names: Collection[str], plan: Plan) -> Iterator[None]:
        """The validation of a model with these tensors. After that of an evaluation job, the module has its own again."""
        if CallKind.of(plan) is CallKind.EVALUATE:
            with self.evaluation(None), originals.restored(self._model, spelling(dict.fromkeys(names), self._model)):
                yield
        else:
            with self.evaluation(plan.index):
                yield

    @contextmanager
    def unsaved(self) -> Iterator[None]:
        """Writes no file meanwhile."""
        path = self._path
        self._path = None
        try:
            yield
        finally:
            self._path = path

    def settle(self, is_own_module: bool = True) -> None:
        """Between two jobs: puts the state into the module. The next round continues from it, whatever its index."""
        self._load()
        self._index = None
        self._save()
        if not is_own_module:
            _left_trained.pop(self._model, None)
        elif self._learns and self._is_trained and self._aside is None:
            _left_trained[self._model] = self._checksums()

    def export(self) -> Any:
        """All that :meth:`adopt` needs, or None if the module has nothing local."""
        now = self.snapshot()
        return (self._index, self._before, now, self._run) if now.tensors or now.extra else None

    def adopt(self, exported: Any) -> None:
        """Continues from the state of the same party's other trainer."""
        self._load()
        self._index, self._before, now, *run = exported
        self._run = run[0] if run else ""  # a stored state may have none
        self._is_new = False
        self._has_trained = True
        self._replaced = None
        self._restore(now)
        self._remember()

    def snapshot(self) -> _Snapshot:
        """This party's values, also while the module has another party's."""
        return self._read() if self._aside is None else self._aside

    def _read(self) -> _Snapshot:
        if not self._owners:  # most modules have nothing local, and a round reads it four times
            return _Snapshot({}, {}, self._is_trained)
        state = ModuleState(self._model)
        return _Snapshot({name: state.tensors[name].to("cpu", copy=True) for name in self._names}, state.extra, self._is_trained)

    def _checksums(self) -> Dict[str, int]:
        tensors = ModuleState(self._model).tensors
        return {name: checksum(tensors[name]) for name in self._names}

    def _remember(self) -> None:
        if self._aside is not None:
            self._aside = self._read()

    def _sharing(self) -> List[LocalState]:
        modules = set(self._model.modules()) if _in_module else set()
        return [other for other in _in_module if other is not self and not modules.isdisjoint(other._owners)]

    def _step_aside(self) -> None:
        self._aside = self._read()
        _in_module.remove(self)

    def _load(self) -> None:
        """Sets aside the state of every other party that shares a layer, and puts this one's back."""
        with _loading:
            for other in self._sharing():
                other._step_aside()
            if self._aside is not None:
                self._restore(self._aside)

    def _warn_of_loss(self, plan: Plan, after: _Snapshot) -> None:
        """Integer buffers that training changes, and no file gave back, were lost. Extra state is saved only where it is a tensor."""
        if self._owners and not self._has_trained and plan.trained_before:
            lost = [name for name in self._telling if self._is_new and not torch.equal(after.tensors[name], self._before.tensors[name])]
            if lost := lost + ModuleState(self._model).objects:
                warn_without_raising(
                    "local-state-missing", plan.party,
                    f"{plan.party} has lost the values that {listed(lost)} had before round {plan.index}; if training depends on them, "
                    "start the job again. For tensors, local= with a local_path= prevents that")
        self._has_trained = True

    def _restore(self, snapshot: _Snapshot) -> None:
        set_extra_state(self._model, snapshot.extra)
        ModuleState(self._model).assign(snapshot.tensors.items())
        self._is_trained = snapshot.is_trained

    def _save(self) -> None:
        if (path := self._path) is None:
            return
        # Mode 0600, because the tensors derive from this party's data alone.
        os.makedirs(folder := os.path.dirname(os.path.abspath(path)), exist_ok=True)
        handle, temporary = tempfile.mkstemp(dir=folder, suffix=".tmp")
        try:
            with os.fdopen(handle, "wb") as file:
                saved: Dict[str, Any] = {"run": self._run, "index": self._index, "before": self._before.tensors}
                saved.update(tensors=self._read().tensors, was_trained=self._before.is_trained, is_trained=self._is_trained)
                torch.save(saved, file)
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
            index = saved["index"]
            before = spelling(saved["before"], self._model)
            tensors = spelling(saved["tensors"], self._model)
        except (pickle.UnpicklingError, EOFError, OSError, RuntimeError, LookupError, TypeError) as error:
            raise ValueError(f"'{path}' is not a readable file of local tensors; {advice}") from error
        for name in state.quantised:  # a stored file may have copies of them
            before.pop(name, None)
            tensors.pop(name, None)
        different = {(name, state.tensors[name].shape) for name in self._names} ^ {(name, value.shape) for name, value in tensors.items()}
        if different:
            raise ValueError(f"'{path}' does not fit the module at {listed(sorted(dict(different)))}; {advice}")
        self._load()
        self._index = index
        self._before = _Snapshot(before, {}, saved.get("was_trained", True))
        self._is_new = False
        self._is_trained = saved.get("is_trained", bool(before))
        self._run = saved.get("run", "")
        ModuleState(self._model).assign(tensors.items())
        self._remember()


def _learns(state: ModuleState, local: Collection[str]) -> bool:
    """False if all local tensors are frozen. A module that is frozen as a whole, for an evaluation, does not tell which ones are."""
    frozen = {name for name, parameter in state.parameters.items() if not parameter.requires_grad}
    if len(frozen) == len(state.parameters):
        frozen = set()
    return any(name in state.tensors and name not in frozen and name not in state.quantised for name in local)


def _is_finite(tensor: torch.Tensor) -> bool:
    return bool(tensor.isfinite().all())
