"""Moves parameters into and out of a module that a script's own loop trains."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Iterator, Mapping, Optional

import torch

from ..pytorch import _warn_of_omissions
from ..trainer import Parameters, Plan, Shape
from .local import LocalState
from .modes import Modes
from .selection import Patterns, Selection


class ModuleExchange:
    """An ``Exchange`` that selects tensors as ``PyTorchTrainer`` does.

    Tensors are read and written in training mode, because some LoRA layers merge their adapters into the base in ``eval()``.
    """

    def __init__(self, model: torch.nn.Module, local: Patterns, local_path: Optional[str], shared: Patterns) -> None:
        self._model, self._modes = model, Modes(model)
        self._patterns = [given if isinstance(given, (str, type)) else list(given) for given in (local, shared)]
        with self._selection() as selection:
            selection.require_supported()
            self._local = LocalState(selection.state, selection.local, local_path)
            if not selection.default():
                raise ValueError("the module has no tensor to average: all are frozen or local")

    def describe(self, shapes: Mapping[str, Shape]) -> Mapping[str, Shape]:
        with self._selection() as selection:
            shapes = shapes or {name: selection.state.shape(name) for name in selection.default()}
            selection.check_job(shapes)
            _warn_of_omissions(selection, shapes)
            return shapes

    def start(self) -> Parameters:
        with self._selection() as selection:
            return selection.state.read(selection.default())

    def load(self, parameters: Parameters) -> Selection:
        with self._selection() as selection:
            selection.check_job({name: array.shape for name, array in parameters.items()})
            selection.state.write({name: array for name, array in parameters.items() if name not in selection.local})
            return selection

    @contextmanager
    def training(self, parameters: Parameters, plan: Plan) -> Iterator[None]:
        with self._local.training(plan.index), self.load(parameters).guard_absent(parameters):
            yield

    @contextmanager
    def evaluation(self, parameters: Parameters, plan: Plan) -> Iterator[None]:
        with self._local.evaluation(plan.index):
            self.load(parameters)
            with self._modes.evaluation():
                yield

    def trained(self, received: Parameters) -> Parameters:
        with self._selection() as selection:
            return {name: array if name in selection.local else selection.state.trained(name, array) for name, array in received.items()}

    @contextmanager
    def _selection(self) -> Iterator[Selection]:
        with self._modes.training():
            yield Selection(self._model, *self._patterns)
