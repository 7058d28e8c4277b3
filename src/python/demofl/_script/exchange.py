"""Moves parameters into and out of the model of a script's own training loop."""

from __future__ import annotations

import pickle
from contextlib import contextmanager
from typing import Any, ContextManager, Iterator, Mapping, MutableMapping, Optional, Protocol

import numpy as np

from .. import safetensors
from .._calls import CallKind
from .._serving.classes import Classes, compare, with_classes
from .._torch.opacus import private_steps_only
from ..trainer import Job, Parameters, Plan, Shape


class Exchange(Protocol):
    """A script's model. Methods raise ValueError if parameters do not fit it."""

    def describe(self, job: Job) -> Mapping[str, Shape]:
        """The shapes that the node compares with the job's."""

    def save_start(self, path: str) -> None:
        """Writes a start file."""

    def keep_state(self, path: Optional[str], resume: bool) -> None:
        """Keeps the state that stays with the party in a file."""

    def keeps_local_tensors(self) -> bool:
        """Whether the exported state has local tensors."""

    def has_untrained_local(self) -> bool:
        """Within :meth:`evaluation`: whether the model has local tensors that have never been trained."""

    def export_state(self) -> bytes:
        """The party's state, pickled."""

    def adopt_state(self, state: bytes) -> None:
        """Continues from an exported state."""

    def load_result(self, parameters: Parameters) -> None:
        """Loads the final model."""

    def training(self, parameters: Parameters, plan: Plan) -> ContextManager[None]:
        """Loads a global model for a block that trains it."""

    def evaluation(self, parameters: Parameters, plan: Plan) -> ContextManager[None]:
        """Loads a global model for a block that validates it."""

    def trained(self, received: Parameters) -> Parameters:
        """The parameters to send back."""


class ArrayExchange:
    """An :class:`Exchange` for a dict of arrays, which any framework can fill."""

    def __init__(self, arrays: MutableMapping[str, Any], classes: Classes) -> None:
        # Replacing the entries of a state_dict() would leave its module untouched.
        if not arrays or not all(isinstance(array, (np.ndarray, np.generic)) and array.dtype.kind in "fiub" for array in arrays.values()):
            raise TypeError("the dict must hold NumPy arrays of real numbers; for PyTorch, pass the module instead of its state_dict()")
        self._arrays = arrays
        self._classes = classes

    def describe(self, job: Job) -> Mapping[str, Shape]:
        compare(self._classes, job)
        return {name: np.shape(array) for name, array in self._arrays.items()}

    def save_start(self, path: str) -> None:
        safetensors.save(path, self._arrays, metadata=with_classes({}, self._classes))

    def keep_state(self, path: Optional[str], resume: bool) -> None:
        """All arrays are averaged."""

    def keeps_local_tensors(self) -> bool:
        return False

    def has_untrained_local(self) -> bool:
        return False

    def export_state(self) -> bytes:
        return pickle.dumps(None)

    def adopt_state(self, state: bytes) -> None:
        """There is none."""

    def load_result(self, parameters: Parameters) -> None:
        self._arrays.update(parameters)

    @contextmanager
    def training(self, parameters: Parameters, plan: Plan) -> Iterator[None]:
        self._arrays.update(parameters)
        with private_steps_only():
            yield

    @contextmanager
    def evaluation(self, parameters: Parameters, plan: Plan) -> Iterator[None]:
        own = dict(self._arrays) if CallKind.of(plan) is CallKind.EVALUATE else {}
        self._arrays.update(parameters)
        try:
            yield
        finally:
            self._arrays.update(own)

    def trained(self, received: Parameters) -> Parameters:
        return {name: np.asarray(array, np.float32) for name, array in self._arrays.items()}
