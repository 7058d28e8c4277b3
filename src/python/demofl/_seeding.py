"""Seeds this process's global random generators for one call of a trainer, in a repeatable experiment."""

from __future__ import annotations

import contextlib
import functools
import random
import sys
import threading
from typing import Any, Iterator

import numpy as np

from .trainer import Parameters, Plan

GENERATORS = threading.RLock()
"""Held while the generators are seeded. Other code that draws from them meanwhile would change the experiment."""


@contextlib.contextmanager
def restored() -> Iterator[None]:
    """Puts the generators of Python, NumPy and PyTorch back afterwards."""
    with contextlib.ExitStack() as stack:
        stack.callback(random.setstate, random.getstate())
        stack.callback(np.random.set_state, np.random.get_state())
        if torch := sys.modules.get("torch"):
            stack.enter_context(torch.random.fork_rng(range(torch.cuda.device_count()) if torch.cuda.is_initialized() else []))
        yield


@contextlib.contextmanager
def seeded(plan: Plan) -> Iterator[None]:
    """Does nothing unless the plan is repeatable: across machines the server knows the seed, and must not predict an owner's draws."""
    if not plan.repeatable:
        yield
        return
    with GENERATORS, restored():
        random.seed(seed_of(plan, 0))
        np.random.seed(seed_of(plan, 1))
        if torch := sys.modules.get("torch"):
            torch.default_generator.manual_seed(seed_of(plan, 2))
            if torch.cuda.is_initialized():
                torch.cuda.manual_seed_all(seed_of(plan, 2))
        yield


class Seeded:
    """A trainer whose rounds run under :func:`seeded`."""

    def __init__(self, trainer: Any) -> None:
        self._trainer = trainer

    def stateful(self) -> Any:
        """The object whose state outlives a run."""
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
