"""Moves parameters into and out of the model of a script's own training loop."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Any, ContextManager, Iterator, Mapping, MutableMapping, Protocol

import numpy as np

from .trainer import Parameters, Plan, Shape


class Exchange(Protocol):
    """A script's model. Methods raise ValueError if parameters do not fit it."""

    def describe(self, shapes: Mapping[str, Shape]) -> Mapping[str, Shape]:
        """The shapes that the node compares with the job's ``shapes``."""

    def start(self) -> Parameters:
        """The tensors of a start file."""

    def load(self, parameters: Parameters) -> object:
        """Loads a global model."""

    def training(self, parameters: Parameters, plan: Plan) -> ContextManager[None]:
        """Loads a global model for a block that trains it."""

    def evaluation(self, parameters: Parameters, plan: Plan) -> ContextManager[None]:
        """Loads a global model for a block that validates it."""

    def trained(self, received: Parameters) -> Parameters:
        """The parameters to send back."""


class ArrayExchange:
    """An :class:`Exchange` for a dict of arrays, which any framework can fill."""

    def __init__(self, arrays: MutableMapping[str, Any]) -> None:
        # Replacing the entries of a state_dict() would leave its module untouched.
        if not arrays or not all(isinstance(array, (np.ndarray, np.generic)) and array.dtype.kind in "fiub" for array in arrays.values()):
            raise TypeError("the dict must hold NumPy arrays of real numbers; for PyTorch, pass the module instead of its state_dict()")
        self._arrays = arrays

    def describe(self, shapes: Mapping[str, Shape]) -> Mapping[str, Shape]:
        return {name: np.shape(array) for name, array in self._arrays.items()}

    def start(self) -> Parameters:
        return {name: np.asarray(array, np.float32) for name, array in self._arrays.items()}

    def load(self, parameters: Parameters) -> None:
        self._arrays.update(parameters)

    @contextmanager
    def training(self, parameters: Parameters, plan: Plan) -> Iterator[None]:
        self.load(parameters)
        yield

    def evaluation(self, parameters: Parameters, plan: Plan) -> ContextManager[None]:
        return self.training(parameters, plan)

    def trained(self, received: Parameters) -> Parameters:
        return self.start()
