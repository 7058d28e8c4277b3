"""Warns where a script's own loop repeats its random numbers, or keeps an optimiser's state from a round that did not count."""

from __future__ import annotations

import gc
import sys
import zlib
from contextlib import contextmanager
from typing import Iterator, List, Optional, Tuple

import torch
from torch.utils.data import DistributedSampler

from .._warnings import warn, warn_if_repeated
from ..trainer import Plan
from .shards import local_part
from .state import checksum


class LoopChecks:
    """Watches the rounds of one script."""

    def __init__(self, model: torch.nn.Module) -> None:
        self._model = model
        self._last_round: Optional[Tuple[str, int]] = None
        self._reseeds = False
        self._sampler_checks = 3  # each searches the whole heap

    @contextmanager
    def random_numbers(self, plan: Plan) -> Iterator[None]:
        """A round that sets the last one's seed also ends in its state, like a round without draws. So the first seeding is noted."""
        seed = torch.initial_seed()
        before = _state_of(torch.default_generator)
        yield
        after = _state_of(torch.default_generator)
        # Hugging Face's Trainer sets its seed, which the script may have set already.
        if torch.initial_seed() != seed or (after != before and "transformers.trainer" in sys.modules):
            self._reseeds = True
        self._check_samplers(plan)
        has_drawn = after != _state_of(torch.Generator().manual_seed(torch.initial_seed()))
        if self._reseeds and has_drawn:
            warn_if_repeated(
                "seed-repeats", "script",
                "The script sets the same seed in every round, so PyTorch repeats its shuffles and dropout masks. "
                "Give each round, and each new Trainer, a new seed.", plan, after)

    @contextmanager
    def optimizers(self, plan: Plan) -> Iterator[None]:
        """An optimiser that is new, cleared or restored has other tensors, so the earlier ones stay as they are."""
        is_repeated = self._last_round == (plan.run, plan.index)
        self._last_round = (plan.run, plan.index)
        earlier = self._optimizer_tensors() if is_repeated else []
        checksums = list(map(checksum, earlier))
        yield
        if list(map(checksum, earlier)) != checksums:
            warn(
                "optimizer-state-stale", "",
                "A round was repeated, and the script's optimiser kept its state from the attempt that did not count. "
                "Create the optimiser inside the loop.")

    def _check_samplers(self, plan: Plan) -> None:
        """A DistributedSampler shuffles by its own seed and epoch, which Lightning and the usual loop count from 0 in each round."""
        if self._sampler_checks == 0 or not (torch.distributed.is_available() and torch.distributed.is_initialized()):
            return
        self._sampler_checks -= 1
        samplers = [vars(value) for value in gc.get_objects() if issubclass(type(value), DistributedSampler)]
        seeds = {(sampler.get("seed"), sampler.get("epoch")) for sampler in samplers if sampler.get("shuffle")}
        if seeds:
            warn_if_repeated(
                "seed-repeats", "DistributedSampler",
                "The script's DistributedSampler shuffles alike in every round. Give the loader one with seed=round.plan.index.",
                plan, seeds)

    def _optimizer_tensors(self) -> List[torch.Tensor]:
        """One parameter's state in each of the model's optimisers. PyTorch 1 has no hook that would find them."""
        tensors = []
        for value in gc.get_objects():
            if issubclass(type(value), torch.optim.Optimizer):
                states = vars(value).get("state", {})
                first: dict = next((states[parameter] for parameter in self._model.parameters() if parameter in states), {})
                parts = map(local_part, first.values())
                tensors += [item for item in parts if type(item) is torch.Tensor and item.layout == torch.strided]
        return tensors


def _state_of(generator: torch.Generator) -> int:
    return zlib.crc32(generator.get_state().numpy().tobytes())
