"""Turns the forms of ``optimizer=`` into a function of the parameters and the plan."""

from __future__ import annotations

import functools
import inspect
from typing import Any, Callable, Dict, Iterable

import torch

from ..trainer import Plan

OptimizerFactory = Callable[[Iterable[torch.nn.Parameter], Plan], torch.optim.Optimizer]


def factory_of(optimizer: Any, is_scheduled: bool) -> OptimizerFactory:
    """A class, or a ``functools.partial`` of one, gets the plan's settings unless it has its own. A function is called as it is."""
    kind, given = (optimizer.func, optimizer.keywords) if isinstance(optimizer, functools.partial) else (optimizer, {})
    if isinstance(kind, type) and issubclass(kind, torch.optim.Optimizer) and "plan" not in inspect.signature(kind).parameters:
        if is_scheduled and "lr" in given:
            raise ValueError("optimizer= has its own lr, so schedule= would have no effect; leave one of them out")
        return functools.partial(_make, optimizer, kind, given)  # unlike a closure, it can be pickled
    if not callable(optimizer) or not _takes_two_arguments(optimizer):
        raise TypeError(
            "optimizer= takes a class such as torch.optim.Adam, a functools.partial of one, or a function of (parameters, plan); "
            "each round makes a new optimiser")
    return optimizer  # type: ignore[no-any-return]


def _make(optimizer: Any, kind: type, given: Dict[str, Any], parameters: Iterable[torch.nn.Parameter], plan: Plan) -> Any:
    return optimizer(parameters, **_settings(kind, given, plan))


def _settings(kind: type, given: Dict[str, Any], plan: Plan) -> Dict[str, float]:
    """The job's momentum and weight decay count only if they are set, so that a class keeps its own defaults."""
    optional = {key: value for key, value in (("momentum", plan.momentum), ("weight_decay", plan.weight_decay)) if value}
    settings = {key: value for key, value in {"lr": plan.learning_rate, **optional}.items() if key not in given}
    accepted = inspect.signature(kind).parameters
    for key in settings:
        if key not in accepted and not any(argument.kind == argument.VAR_KEYWORD for argument in accepted.values()):
            raise ValueError(f"{kind.__name__} takes no {key}; leave it out of the job, or pass optimizer=lambda parameters, plan: ...")
    return settings


def _takes_two_arguments(function: Callable[..., Any]) -> bool:
    try:
        inspect.signature(function).bind(None, None)
    except TypeError:
        return False
    return True
