"""Turns the forms of ``optimizer=`` into a function of the parameters and the plan."""

from __future__ import annotations

import dataclasses
import functools
import inspect
from typing import Any, Callable, Dict, Iterable, Optional

import torch

from .._serving.ignored_keys import FIELDS, read_by
from .._warnings import warn_if_set
from ..trainer import Plan

OptimizerFactory = Callable[[Iterable[torch.nn.Parameter], Plan], torch.optim.Optimizer]

_KEYS = ("lr", "momentum", "weight-decay")
_SUITED_TO_DEFAULT = (torch.optim.SGD, torch.optim.ASGD, torch.optim.Adagrad)


def factory_of(optimizer: Any, is_scheduled: bool) -> OptimizerFactory:
    """A class, or a ``functools.partial`` of one, gets the plan's settings unless it has its own. A function is called as it is."""
    kind, given = (optimizer.func, optimizer.keywords) if isinstance(optimizer, functools.partial) else (optimizer, {})
    if isinstance(kind, type) and issubclass(kind, torch.optim.Optimizer) and "plan" not in inspect.signature(kind).parameters:
        if is_scheduled and "lr" in given:
            raise ValueError("optimizer= has its own lr, so schedule= would have no effect; leave one of them out")
        return functools.partial(_of_class, optimizer, kind, given)  # unlike a closure, it can be pickled
    if not callable(optimizer) or not _takes_two_arguments(optimizer):
        raise TypeError(
            "optimizer= takes a class such as torch.optim.Adam, a functools.partial of one, or a function of (parameters, plan); "
            "each round makes a new optimiser")
    return functools.partial(_of_function, optimizer)


def _of_class(optimizer: Any, kind: type, given: Dict[str, Any], parameters: Iterable[torch.nn.Parameter], plan: Plan) -> Any:
    for key in _KEYS:
        wanted = getattr(plan, FIELDS[key])
        if given.get(key.replace("-", "_"), wanted) != wanted:
            warn_if_set(
                "trainer-ignores-key", key,
                f"The job sets {key}, but optimizer= has its own value, which takes precedence. Leave one of them out.")
    decay = getattr(inspect.signature(kind).parameters.get("weight_decay"), "default", 0)
    if decay and not plan.weight_decay and "weight_decay" not in given:
        warn_if_set(
            "weight-decay-kept", "weight-decay",
            f"A weight-decay of 0 stands for the default, so {kind.__name__} keeps its own {decay}. Leave the key out, and to train "
            f"without decay, pass optimizer=functools.partial({kind.__name__}, weight_decay=0).")
    return optimizer(parameters, **_settings(kind, given, plan))


def _of_function(function: Any, parameters: Iterable[torch.nn.Parameter], plan: Plan) -> Any:
    with read_by("the function of optimizer=", plan, _KEYS) as tracked:
        return function(parameters, tracked)


def default_rate_of(optimizer: Any) -> Optional[float]:
    """The rate of a class, or of a ``partial`` of one, in a job that sets no ``lr``. None where the job's default applies."""
    kind = getattr(optimizer, "func", optimizer)
    if not (isinstance(kind, type) and issubclass(kind, torch.optim.Optimizer)) or issubclass(kind, _SUITED_TO_DEFAULT):
        return None
    usual = getattr(inspect.signature(kind).parameters.get("lr"), "default", None)
    return usual if isinstance(usual, (int, float)) else None


def use_default_rate(optimizer: Any, plan: Plan) -> Plan:
    """Gives an optimiser its own default rate, if a function has made it with the job's. Returns the plan with the rate that applies."""
    usual = default_rate_of(type(optimizer))
    if usual is None:
        return plan
    # The same object, because an equal number may be the user's own choice.
    have_default = [group["lr"] is plan.learning_rate for group in optimizer.param_groups]
    if not any(have_default):
        return plan
    if not all(have_default):
        kind = type(optimizer).__name__
        raise ValueError(f"some groups of the {kind} get the job's default lr, which is meant for SGD; set lr in the job")
    for group in optimizer.param_groups:
        group["lr"] = usual
    return dataclasses.replace(plan, learning_rate=usual)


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
