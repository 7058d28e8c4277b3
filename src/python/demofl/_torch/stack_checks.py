"""Finds the modules and losses for which a vectorised pass would not give each party the update that it makes alone."""

from __future__ import annotations

import contextlib
import pickle
import random
from typing import Any, Collection, Dict, Iterator, List, Optional, Sequence

import numpy as np
import torch
from torch.overrides import TorchFunctionMode

from .._serving.failures import NotFinite
from ..trainer import Evaluation
from .loop import Loop
from .objective import NO_EXAMPLES
from .stacked import StackedModule

_TOLERANCE = {"cpu": 1e-4}
"""Relative to the largest value, by the kind of device."""
_TOLERANCE_ELSEWHERE = 0.01  # a GPU may multiply with ten bits
_BOOKKEEPING = frozenset(vars(torch.nn.Module())) - {"training"}
_READS_WEIGHTS = "the loss or a metric reads weights that it does not get from the module at each step"


class CannotStack(Exception):
    """Says why parties train alone."""


def require_plain(model: torch.nn.Module, names: Collection[str]) -> None:
    """Raises CannotStack unless the job's tensors are all that training changes. A user may freeze a layer between two rounds."""
    if any(True for _ in model.buffers()):
        raise CannotStack("the module has buffers")
    if any(layer._forward_hooks or layer._forward_pre_hooks or layer._backward_hooks for layer in model.modules()):
        raise CannotStack("the module has hooks")
    trained = {name: weight for name, weight in model.state_dict(keep_vars=True).items() if weight.requires_grad}
    if len(set(trained.values())) < len(trained):
        raise CannotStack("the module has tied weights")
    if trained.keys() != set(names) or any(weight.dtype != torch.float32 or weight._backward_hooks for weight in trained.values()):
        raise CannotStack("the job's tensors are not just the module's trained parameters, without hooks and in float32")


def require_same_step(loop: Loop, stack: StackedModule, fields: Sequence[torch.Tensor]) -> None:
    """Raises unless the vectorised pass gives this batch the gradient and the figures of the plain module."""
    weights = list(stack.start.values())
    size = len(fields[0])
    with _without_side_effects(loop):
        output, target = loop.forward(loop.model, tuple(field.to(loop.device, copy=True) for field in fields))
        loss = loop.objective.loss(output, target)
    expected = torch.autograd.grad(loss, weights)
    expected_figures = loop.objective.add(NO_EXAMPLES, size, loss, output, target)

    copies = stack.copies(2)
    with _poisoned(weights):
        gradients, losses, outputs, targets = stack.gradients(copies, tuple(torch.stack([field] * 2).to(loop.device) for field in fields))
        try:
            figures = loop.objective.add(NO_EXAMPLES, size, losses[1], outputs[1], targets[1])
        except NotFinite:
            raise CannotStack(_READS_WEIGHTS) from None
    if loss.isfinite() and not losses.isfinite().all():
        raise CannotStack(_READS_WEIGHTS)

    tolerance = _TOLERANCE.get(torch.device(loop.device).type, _TOLERANCE_ELSEWHERE)
    largest = max(float(gradient.abs().max()) for gradient in expected)
    for name, plain, stacked in zip(stack.start, expected, gradients):
        if not (stacked - plain).abs().max() <= tolerance * largest:
            raise CannotStack(f"a vectorised pass gives another gradient of '{name}'")
    if not np.allclose(_sums_of(figures), _sums_of(expected_figures), rtol=tolerance):
        raise CannotStack("a vectorised pass gives another loss or metric")


def settings_of(loop: Loop) -> List[Any]:
    """The attributes and tensors of the module and the loss. Two such lists are equal if nothing has changed them in between."""
    settings: List[Any] = []
    loss: Any = loop.objective._loss
    for holder in [*loop.model.modules(), *(loss.modules() if isinstance(loss, torch.nn.Module) else [loss])]:
        attributes = getattr(holder, "__dict__", {})
        values = [value for name, value in attributes.items() if name not in _BOOKKEEPING]
        for value in [*values, *attributes.get("_parameters", {}).values(), *attributes.get("_buffers", {}).values()]:
            if isinstance(value, (int, float, str)):
                settings.append(value)
            elif torch.is_tensor(value):
                settings.append((id(value), value, value._version, value.requires_grad))
            else:
                settings.append((id(value), value))  # a tuple compares by identity first, and keeps the id from being reused
    return settings


class _Unvectorisable(TorchFunctionMode):
    """Refuses calls that ``vmap`` gets wrong without an error, which one batch need not show."""

    def __torch_function__(self, func: Any, types: Any, args: Sequence[Any] = (), kwargs: Optional[Dict[str, Any]] = None) -> Any:
        kwargs = kwargs or {}
        if func is torch.nn.functional.embedding and kwargs.get("padding_idx") is not None:
            raise CannotStack("an embedding has a padding_idx, which a vectorised pass would train")
        if func is torch.Tensor.register_hook:
            raise CannotStack("the module has hooks")
        if getattr(func, "__self__", None) is torch.Tensor.data:  # PyTorch 1 would crash
            raise CannotStack("the module or the loss uses a tensor's .data")
        return func(*args, **kwargs)


@contextlib.contextmanager
def _without_side_effects(loop: Loop) -> Iterator[None]:
    """A stack runs Python code once for all of its parties, which would thus share each draw and each attribute."""
    generators = _generator_states()
    settings = settings_of(loop)
    with _Unvectorisable():
        yield
    if _generator_states() != generators:
        raise CannotStack("the module or the loss draws random numbers")
    if settings_of(loop) != settings:
        raise CannotStack("the module or the loss changes its own attributes or weights")


def _generator_states() -> bytes:
    return pickle.dumps((random.getstate(), np.random.get_state(), torch.get_rng_state().numpy()))


@contextlib.contextmanager
def _poisoned(weights: Sequence[torch.Tensor]) -> Iterator[None]:
    """Fills the module's own weights with NaN. Code that has kept a reference to one would never see a party's copy."""
    values = [weight.detach().clone() for weight in weights]
    try:
        for weight in weights:
            weight.detach().fill_(torch.nan)
        yield
    finally:
        for weight, value in zip(weights, values):
            weight.detach().copy_(value)


def _sums_of(figures: Evaluation) -> List[float]:
    return [figures.loss_sum, *(total for total, _ in figures.metrics.values())]
