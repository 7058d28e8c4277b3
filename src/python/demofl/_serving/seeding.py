"""Seeds this process's global random generators for one call of a trainer, in a repeatable experiment."""

from __future__ import annotations

import contextlib
import functools
import random
import sys
import threading
from typing import Any, Iterator, List

import numpy as np

from ..trainer import Parameters, Plan

GENERATORS = threading.RLock()
"""Held while the generators are seeded. Other code that draws from them meanwhile would change the experiment."""


@contextlib.contextmanager
def restored() -> Iterator[None]:
    """Puts the generators of Python, NumPy and PyTorch back afterwards."""
    with contextlib.ExitStack() as stack:
        stack.callback(random.setstate, random.getstate())
        stack.callback(np.random.set_state, np.random.get_state())
        if torch := sys.modules.get("torch"):
            stack.callback(torch.set_rng_state, torch.get_rng_state())
            for backend in _lazy_backends(torch):
                if backend.is_initialized():
                    stack.callback(backend.set_rng_state_all, backend.get_rng_state_all())
            if _has_mps(torch):
                stack.callback(torch.mps.set_rng_state, torch.mps.get_rng_state())
        yield


@contextlib.contextmanager
def seeded(plan: Plan) -> Iterator[None]:
    """Does nothing unless the plan is repeatable: across machines the server knows the seed, and must not predict an owner's draws."""
    if not plan.repeatable:
        yield
        return
    with GENERATORS, restored(), contextlib.ExitStack() as stack:
        random.seed(seed_of(plan, 0))
        np.random.seed(seed_of(plan, 1))
        if torch := sys.modules.get("torch"):
            for backend in _lazy_backends(torch):
                if not backend.is_initialized():
                    # It has no state to restore yet, so it gets the seed that torch.manual_seed() has queued for it.
                    stack.callback(backend.manual_seed_all, torch.initial_seed())
                backend.manual_seed_all(seed_of(plan, 2))
            if _has_mps(torch):
                torch.mps.manual_seed(seed_of(plan, 2))
            torch.default_generator.manual_seed(seed_of(plan, 2))
        yield


def _lazy_backends(torch: Any) -> List[Any]:
    """CUDA and XPU start at their first use. Until then they queue a seed, whereas reading their state would start them.

    Queueing a seed formats the whole stack, which can cost as much as a small round, so a backend without a device is left out.
    """
    backends = [getattr(torch, name) for name in ("cuda", "xpu") if hasattr(torch, name)]
    lazy = [backend for backend in backends if hasattr(backend, "is_initialized") and hasattr(backend, "manual_seed_all")]
    return [backend for backend in lazy if backend.is_available()]


def _has_mps(torch: Any) -> bool:
    """PyTorch 1 has the device, but no access to its generator."""
    return hasattr(torch, "mps") and bool(torch.backends.mps.is_available())


class Seeded:
    """A trainer whose rounds run under :func:`seeded`."""

    def __init__(self, trainer: Any) -> None:
        self._trainer = trainer

    def stateful(self) -> Any:
        """The object whose state outlives a run."""
        return self._trainer

    def described(self) -> Any:
        """The trainer that is checked against the job."""
        return self._trainer

    def trainer_for(self, plan: Plan) -> Any:
        """The trainer that would take this call."""
        return self._trainer

    def __getattr__(self, name: str) -> Any:
        member = getattr(self._trainer, name)
        if name not in ("train", "evaluate", "clipped_gradients") or not callable(member):
            return member

        @functools.wraps(member)
        def call(parameters: Parameters, plan: Plan) -> Any:
            return self._call(name, parameters, plan)

        return call

    def _call(self, method: str, parameters: Parameters, plan: Plan) -> Any:
        with seeded(plan):
            return getattr(self._trainer, method)(parameters, plan)


def seed_of(plan: Plan, stream: int) -> int:
    """A 32-bit seed. Streams are independent of each other, and of the shuffle that ``plan.seed`` itself gives."""
    return int(np.random.SeedSequence([plan.seed, stream, int(plan.stage == "evaluation")]).generate_state(1)[0])
