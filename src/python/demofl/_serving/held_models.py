"""The model that trainers hold when their run has ended, and its recognition as the start of the next run."""

from __future__ import annotations

import contextlib
import dataclasses
import weakref
from pathlib import Path
from typing import Any, Callable, Dict, NamedTuple, Optional, Sequence, Set

from .. import safetensors
from .._hooks import ComparesTensors, HasChecksums, LoadsCommitted, LoadsResult, model_of, supports
from .._vectors import sha256_of
from .._warnings import warn
from ..errors import Error
from ..trainer import Job, Parameters


class _Held(NamedTuple):
    sha256: str
    names: Sequence[str]
    checksums: Any


_held: weakref.WeakKeyDictionary[Any, _Held] = weakref.WeakKeyDictionary()
"""By module, because the next run may have new trainers."""

TRAINED: Set[str] = set()
"""The hashes of the trained models that results have loaded. Unlike their files, their arrays do not say that they are trained."""


class HeldModel:
    """Follows the global model of the trainers that are served at one address."""

    def __init__(self) -> None:
        self.received: Optional[Parameters] = None
        """The model of the latest call."""
        self.result: Optional[Parameters] = None
        """The final model, once the trainers have it."""
        self.checkpoints: Optional[Callable[[], Dict[int, Path]]] = None
        """Lists a local run's checkpoints by their number of training rounds."""
        self._start = ""
        self._continued = ""
        self._is_meant = False
        self._fingerprints: Dict[str, str] = {}  # by run

    def with_frozen_tensors(self, job: Job, trainer: Any) -> Job:
        """Lets the trainers of a local run compare the tensors that its start file does not cover with those of the first to ask."""
        if not supports(trainer, ComparesTensors):
            return job
        if job.run not in self._fingerprints:
            with contextlib.suppress(ValueError):  # the trainer refuses such a job itself
                self._fingerprints.setdefault(job.run, trainer._with_own_tensors(job))
        return dataclasses.replace(job, frozen_fingerprint=self._fingerprints.get(job.run, job.frozen_fingerprint))

    def recognise(self, trainer: Any, start: Path, is_meant: bool) -> None:
        """Notes whether the start file that this trainer wrote is an earlier run's result. Rounding or unfreezing may change its hash."""
        with contextlib.suppress(TypeError, KeyError):
            held = _held[model_of(trainer, trainer)]
            written = sha256_of(safetensors.load(str(start)))
            if written == held.sha256 or (held.checksums and held.checksums == _checksums(trainer, held.names)):
                self._start = written
                self._continued = held.sha256
                self._is_meant = is_meant

    def origin_of(self, start: str) -> str:
        """The hash by which a job's start model is known. Warns if the job continues an earlier run unasked."""
        if not start or start != self._start:
            return start
        if not self._is_meant:
            warn(
                "start-already-trained", "",
                "This run starts from the model that an earlier run left in the first trainer. To compare settings, make a new model for "
                "each run. To continue training without this warning, pass that trainer as start=.")
        return self._continued

    def settle(self, trainers: Sequence[Any]) -> str:
        """Replaces local training by the last committed model. Gives its hash, or nothing if it may not be a trained, final one."""
        model = self.result
        if model is None and self.received is not None:
            model = self._load_committed(trainers, self.received)
        self.received = None
        if model is None:
            return ""
        digest = sha256_of(model)
        holders = {id(model_of(trainer, trainer)): trainer for trainer in trainers if supports(trainer, LoadsResult)}
        for trainer in holders.values():
            with contextlib.suppress(TypeError):  # it cannot be a weak key
                _held[model_of(trainer, trainer)] = _Held(digest, list(model), _checksums(trainer, list(model)))
        return digest

    def _load_committed(self, trainers: Sequence[Any], received: Parameters) -> Optional[Parameters]:
        """Loads and returns the run's newest checkpoint. Without one, the model that a trainer last received is the newest known."""
        rounds: Optional[int] = None
        checkpoint = None
        if self.checkpoints is not None:
            with contextlib.suppress(Error, OSError, ValueError):  # a run that was killed may have no report
                kept = self.checkpoints()
                rounds = max(kept, default=0)
                checkpoint = safetensors.load(str(kept[rounds])) if rounds else None
        for trainer in trainers:
            if supports(trainer, LoadsCommitted):
                with contextlib.suppress(ValueError, KeyError):  # a model that does not fit this trainer has never reached it
                    trainer._load_committed(checkpoint or received, rounds)
        return checkpoint


def _checksums(trainer: Any, names: Sequence[str]) -> Any:
    return trainer._checksums(names) if supports(trainer, HasChecksums) else None
