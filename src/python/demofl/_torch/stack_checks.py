"""Admits only the modules and losses for which a vectorised pass is known to give each party the update that it makes alone.

A stack runs Python code once for all of its parties, which would thus share each draw and each counter. And ``vmap`` joins the parties'
embeddings into one table, in which an index out of range is a neighbour's row. No trial with one batch can rule such things out.
"""

from __future__ import annotations

import contextlib
import functools
from typing import Any, Collection, Iterator, List, Sequence

import numpy as np
import torch
from torch import nn
from torch.nn import functional

from .._serving.failures import NotFinite
from ..trainer import Evaluation
from .forward import DefaultForward
from .loop import Loop
from .objective import NO_EXAMPLES
from .stacked import StackedModule

_LAYERS = (
    nn.Sequential, nn.Identity, nn.Flatten, nn.Unflatten, nn.Linear, nn.Conv1d, nn.Conv2d, nn.Conv3d, nn.LayerNorm, nn.GroupNorm,
    nn.MaxPool1d, nn.MaxPool2d, nn.MaxPool3d, nn.AvgPool1d, nn.AvgPool2d, nn.AvgPool3d, nn.AdaptiveAvgPool1d, nn.AdaptiveAvgPool2d,
    nn.AdaptiveAvgPool3d, nn.ReLU, nn.ReLU6, nn.LeakyReLU, nn.ELU, nn.SELU, nn.GELU, nn.SiLU, nn.Softplus, nn.Tanh, nn.Sigmoid, nn.Softmax,
    nn.LogSoftmax)
_LOSS_CLASSES = (nn.CrossEntropyLoss, nn.NLLLoss, nn.BCEWithLogitsLoss, nn.BCELoss, nn.MSELoss, nn.L1Loss, nn.SmoothL1Loss, nn.HuberLoss)
_LOSS_FUNCTIONS = (
    functional.cross_entropy, functional.nll_loss, functional.binary_cross_entropy_with_logits, functional.binary_cross_entropy,
    functional.mse_loss, functional.l1_loss, functional.smooth_l1_loss, functional.huber_loss)
_HOOKS = ("_forward_hooks", "_forward_pre_hooks", "_backward_hooks", "_backward_pre_hooks")
_TOLERANCE = {"cpu": 1e-4}
"""Relative to the largest value, by the kind of device."""
_TOLERANCE_ELSEWHERE = 0.01  # a GPU may multiply with ten bits
_BOOKKEEPING = frozenset(vars(torch.nn.Module())) - {"training"}
_READS_WEIGHTS = "a metric reads the module's weights"


class CannotStack(Exception):
    """Says why parties train alone."""


def require_known(loop: Loop) -> None:
    """Raises CannotStack unless a step runs only PyTorch's own code, and none that draws random numbers or looks up rows."""
    layers = list(loop.model.modules())
    for layer in layers:
        if type(layer) not in _LAYERS:
            raise CannotStack(f"{type(layer).__name__} is not among the layers that are known to be safe in a vectorised pass")
    if not isinstance(loop.forward, DefaultForward):
        raise CannotStack("the trainers have forward=")
    loss = loop.objective._loss
    if not _is_known_loss(loss):
        raise CannotStack("the loss is not among those of PyTorch that are known to be safe in a vectorised pass")
    if any(_runs_other_code(layer) for layer in [*layers, loss] if isinstance(layer, nn.Module)):
        raise CannotStack("the module or the loss has hooks")


def require_plain(model: torch.nn.Module, names: Collection[str]) -> None:
    """Raises CannotStack unless the job's tensors are all that training changes. A user may freeze a layer between two rounds."""
    if any(True for _ in model.buffers()):
        raise CannotStack("the module has buffers")
    trained = {name: weight for name, weight in model.state_dict(keep_vars=True).items() if weight.requires_grad}
    if len(set(trained.values())) < len(trained):
        raise CannotStack("the module has tied weights")
    if trained.keys() != set(names) or any(weight.dtype != torch.float32 or weight._backward_hooks for weight in trained.values()):
        raise CannotStack("the job's tensors are not just the module's trained parameters, without hooks and in float32")


def require_same_step(loop: Loop, stack: StackedModule, fields: Sequence[torch.Tensor]) -> None:
    """Raises unless the vectorised pass gives this batch the gradient and the figures of the plain module."""
    weights = list(stack.start.values())
    size = len(fields[0])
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
        attributes = holder.keywords if isinstance(holder, functools.partial) else getattr(holder, "__dict__", {})
        values = [value for name, value in attributes.items() if name not in _BOOKKEEPING]
        for value in [*values, *attributes.get("_parameters", {}).values(), *attributes.get("_buffers", {}).values()]:
            if isinstance(value, (int, float, str)):
                settings.append(value)
            elif torch.is_tensor(value):
                settings.append((id(value), value, value._version, value.requires_grad))
            else:
                settings.append((id(value), value))  # a tuple compares by identity first, and keeps the id from being reused
    return settings


def _is_known_loss(loss: Any) -> bool:
    function = loss.func if type(loss) is functools.partial else loss
    return type(loss) in _LOSS_CLASSES or any(function is known for known in _LOSS_FUNCTIONS)


def _runs_other_code(layer: nn.Module) -> bool:
    """Whether a hook, also one for all modules, or an attribute adds to the code of the layer's class."""
    has_hooks = any(getattr(layer, kind, None) or getattr(nn.modules.module, f"_global{kind}", None) for kind in _HOOKS)
    return has_hooks or any(map(callable, vars(layer).values()))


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
