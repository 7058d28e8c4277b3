"""Notices a module of Opacus that is trained without Opacus' optimiser, which alone clips the gradients and adds noise."""

from __future__ import annotations

import sys
from contextlib import contextmanager
from typing import Any, Iterable, Iterator, List

import torch

from .._warnings import warn_without_raising

_FINDING = "is prepared for Opacus, but its optimiser is no DPOptimizer, so it trains without Opacus' differential privacy"


def require_private_optimizer(optimizer: torch.optim.Optimizer) -> None:
    """Raises ValueError for one of PyTorch's own optimisers, since they all ignore the gradients of single examples."""
    if type(optimizer).__module__.startswith("torch.optim.") and _prepared(_parameters_of(optimizer)):
        raise ValueError(
            f"the module {_FINDING}; pass optimizer=lambda parameters, plan: DPOptimizer(...), "
            "or use a module without Opacus and set epsilon in the job")


@contextmanager
def watch_steps(model: torch.nn.Module) -> Iterator[None]:
    """Warns if an optimiser steps without clipped gradients. It may be the user's own DP-SGD, so this is no reason to refuse."""
    prepared = {id(parameter) for parameter in _prepared(model.parameters())}
    register = getattr(sys.modules["torch.optim.optimizer"], "register_optimizer_step_post_hook", None)
    if not prepared or register is None:  # PyTorch 1 has no such hook
        yield
        return
    unclipped: List[torch.optim.Optimizer] = []

    # A DPOptimizer leaves its sum of clipped gradients in the parameters, and then lets the optimiser within it step.
    def check(optimizer: torch.optim.Optimizer, *_: Any) -> None:
        stepped = [parameter for parameter in _parameters_of(optimizer) if id(parameter) in prepared and parameter.grad is not None]
        if not unclipped and any(getattr(parameter, "summed_grad", None) is None for parameter in stepped):
            unclipped.append(optimizer)

    with register(check):
        yield
    if unclipped:
        warn_without_raising(
            "opacus-optimizer-missing", "",
            f"The module {_FINDING}. Step with the optimiser that make_private() returns, and wrap each new one in a DPOptimizer.")


def _prepared(parameters: Iterable[torch.Tensor]) -> List[torch.Tensor]:
    """Opacus marks the parameters, so it is also found if the trainer gets the module without its wrapper."""
    return [parameter for parameter in parameters if parameter.requires_grad and hasattr(parameter, "grad_sample")]


def _parameters_of(optimizer: torch.optim.Optimizer) -> List[torch.Tensor]:
    return [parameter for group in getattr(optimizer, "param_groups", ()) for parameter in group["params"]]
