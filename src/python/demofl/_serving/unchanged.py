"""Refuses a trainer that returns the weights that it received."""

from __future__ import annotations

import zlib
from typing import Any, Collection, Dict, Mapping, Set

import numpy as np

from .._calls import CallKind
from .._warnings import warn
from ..trainer import Job, Parameters, Plan, Update

# A forward pass changes these, even if the optimiser has the parameters of another module.
_STATISTICS = ("running_mean", "running_var", "num_batches_tracked", "moving_mean", "moving_variance")


class ChangeCheck:
    """Compares a party's weights before and after each round of a job, until they have changed once."""

    def __init__(self) -> None:
        self._run = ""
        self._has_epsilon = False
        self._has_changed = False
        self._idle_rounds: Set[int] = set()
        self._received: Dict[str, int] = {}

    def begin(self, job: Job) -> None:
        """A node that joins the same run again does not start the comparison afresh."""
        self._has_epsilon = "epsilon" in job.averaging_keys
        if job.run != self._run:
            self._run = job.run
            self._has_changed = False
            self._idle_rounds.clear()

    def before(self, parameters: Parameters, plan: Plan) -> None:
        """Takes checksums, because the trainer may change the arrays in place."""
        is_due = not self._has_changed and CallKind.of(plan) is CallKind.TRAIN and plan.learning_rate != 0
        self._received = _checksums(parameters) if is_due else {}

    def after(self, update: Update, plan: Plan, ignored: Collection[str]) -> None:
        """Raises ValueError. It only warns if the party has nothing to learn, is meant to be idle, or must not tell of its data."""
        if not self._received:
            return
        self._has_changed = _checksums(update.parameters) != self._received
        if self._has_changed or update.sample_count == 0:
            return
        self._idle_rounds.add(plan.index)
        if len(self._idle_rounds) == 1 and plan.rounds != 1:  # a warm-up may leave the first of several rounds without a step
            return
        finding = (
            "returns the weights that it received, so its data does not reach the model. Train the model that DemoFl loads and not a "
            "copy of it, and give that model's parameters to the optimiser.")
        fits_perfectly = update.evaluated > 0 and (update.loss_sum == 0 or update.correct == update.evaluated)
        if not (fits_perfectly or "weights-unchanged" in ignored or self._has_epsilon):
            raise ValueError(f"it {finding} For a party that is meant to be idle, ignore the warning weights-unchanged")
        warn("weights-unchanged", "", f"The trainer of {plan.party} {finding}")


def _checksums(arrays: Mapping[str, Any]) -> Dict[str, int]:
    return {
        name: zlib.crc32(np.ascontiguousarray(array, np.float32).data) for name, array in arrays.items() if not name.endswith(_STATISTICS)}
