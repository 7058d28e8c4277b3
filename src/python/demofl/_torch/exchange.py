"""Moves parameters into and out of a module that a script's own loop trains."""

from __future__ import annotations

import pickle
from contextlib import contextmanager, nullcontext
from typing import Any, Iterator, Mapping, Optional

import torch

from .._calls import CallKind
from .._serving import classes as _classes
from ..trainer import Job, Parameters, Plan, Shape
from .classes import classes_in_process
from .local import LocalState
from .loop_checks import LoopChecks
from .modes import Modes
from .opacus import private_steps_only
from .selection import Patterns, Selection
from .state import spelling


class ModuleExchange:
    """An ``Exchange`` that selects tensors as ``PyTorchTrainer`` does.

    Tensors are read and written in training mode, because some LoRA layers merge their adapters into the base in ``eval()``.
    """

    def __init__(
        self, model: torch.nn.Module, local: Patterns, local_path: Optional[str], shared: Patterns, check_frozen: bool,
        classes: Any = False, trains: bool = True,
    ) -> None:
        self._checks_frozen = check_frozen
        self._model = model
        self._modes = Modes(model)
        self._checks = LoopChecks(model)
        self._patterns = [given if isinstance(given, (str, type)) else list(given) for given in (local, shared)]
        with self._selection() as selection:
            selection.require_supported()
            self._classes = classes_in_process(selection) if classes is None else _classes.given(classes)
            self._local = LocalState(selection.state, selection.local, local_path)
            if trains and not selection.default():
                raise ValueError("the module has no tensor to average: all are frozen or local")

    def describe(self, job: Job) -> Mapping[str, Shape]:
        _classes.compare(self._classes, job)
        with self._selection() as selection:
            shapes = job.tensors or {name: selection.state.shape(name) for name in selection.default()}
            selection.check_job(own := spelling(shapes, self._model))
            selection.check_omissions(job, own, self._checks_frozen)
            self._local.begin(job)
            return shapes

    def save_start(self, path: str) -> None:
        with self._selection() as selection:
            selection.start(self._checks_frozen, self._classes).save(path)

    def keep_state(self, path: Optional[str], resume: bool) -> None:
        with self._modes.training():
            self._local.keep(path, resume)

    def keeps_local_tensors(self) -> bool:
        with self._selection() as selection:
            return bool(selection.local) and not self._local.has_own_path

    def has_untrained_local(self) -> bool:
        return self._local.is_untrained

    def export_state(self) -> bytes:
        with self._modes.training():
            return pickle.dumps(None if self._local.has_own_path else self._local.export())

    def adopt_state(self, state: bytes) -> None:
        exported = pickle.loads(state)
        if exported is not None:
            with self._modes.training():
                self._local.adopt(exported)

    def load_result(self, parameters: Parameters) -> None:
        with self._modes.training():
            self._local.settle()
        self._load(parameters)

    @contextmanager
    def training(self, parameters: Parameters, plan: Plan) -> Iterator[None]:
        with self._local.training(plan), self._load(parameters).guard_absent(spelling(parameters, self._model)):
            with self._checks.random_numbers(plan), self._checks.optimizers(plan), _one_autocast(self._model):
                with private_steps_only([self._model]):
                    yield

    @contextmanager
    def evaluation(self, parameters: Parameters, plan: Plan) -> Iterator[None]:
        mode = self._modes.training() if CallKind.of(plan) is CallKind.EVALUATE else nullcontext()
        with mode, self._local.validation(parameters, plan):
            self._load(parameters)
            with self._modes.evaluation(), _one_autocast(self._model):
                yield

    def trained(self, received: Parameters) -> Parameters:
        with self._selection() as selection:
            own = spelling(received, self._model).items()
            return dict(zip(received, (array if name in selection.local else selection.state.trained(name, array) for name, array in own)))

    def _load(self, parameters: Parameters) -> Selection:
        with self._selection() as selection:
            selection.load(spelling(parameters, self._model))
            return selection

    @contextmanager
    def _selection(self) -> Iterator[Selection]:
        with self._modes.training():
            yield Selection(self._model, *self._patterns)


@contextmanager
def _one_autocast(model: torch.nn.Module) -> Iterator[None]:
    """With mixed precision, each new Hugging Face Trainer or Accelerator wraps ``forward`` again, until the stack overflows."""
    wrapped = [vars(layer) for layer in model.modules() if {"forward", "_original_forward"} <= vars(layer).keys()]
    before = [(attributes["forward"], attributes["_original_forward"]) for attributes in wrapped]
    try:
        yield
    finally:
        for attributes, (forward, original) in zip(wrapped, before):
            if "_original_forward" in attributes:
                attributes.update(forward=forward, _original_forward=original)
