"""Compares a LightningModule's own optimisers and schedulers with the job."""

from __future__ import annotations

import math
from typing import Any, Collection, Set

from .._warnings import warn, warn_if_repeated
from ..trainer import Plan

# By job key: the plan's field, and the entries of an optimiser's parameter group that may hold its value.
_OPTIMIZER_KEYS = {
    "lr": ("learning_rate", ("lr", "initial_lr", "max_lr")),
    "momentum": ("momentum", ("momentum", "max_momentum")),
    "weight-decay": ("weight_decay", ("weight_decay",)),
}


class TrackedPlan:
    """The module's ``self.trainer.plan``. It records which fields the module reads."""

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self.fields_read: Set[str] = set()

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        self.fields_read.add(name)
        return getattr(self._plan, name)


class OptimizerSettings:
    """The settings with which a round's optimisers start."""

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self._groups: list[dict[str, Any]] = []
        self._rates: list[float] = []

    def record(self, trainer: Any, module: Any) -> None:
        """Lightning's hook ``on_train_start``."""
        self._groups = [dict(group) for optimizer in trainer.optimizers for group in optimizer.param_groups]
        if trainer.lr_scheduler_configs:
            self._rates = [float(group["lr"]) for group in self._groups if group.get("lr") is not None]

    def warn_of_ignored(self, keys: Collection[str], fields_read: Collection[str]) -> None:
        """A job key has an effect if the module reads it, and misleads nobody if an optimiser has the same value."""
        for key, (field, entries) in _OPTIMIZER_KEYS.items():
            if key not in keys or field in fields_read:
                continue
            values = [float(group[entry]) for group in self._groups for entry in entries if group.get(entry) is not None]
            if not any(math.isclose(value, getattr(self._plan, field), rel_tol=1e-6) for value in values or [0]):
                warn(
                    f"The job sets {key}, which the LightningModule's own optimiser ignores. Read self.trainer.plan.{field} in "
                    f"configure_optimizers, or leave {key} out of the job.")

    def warn_of_restart(self, fields_read: Collection[str]) -> None:
        """A schedule that depends on the round's number may well start two rounds at the same rate."""
        if self._rates and "index" not in fields_read:
            warn_if_repeated(
                "The LightningModule's learning rate scheduler restarts in each round, so its warm-up or decay repeats. Derive the "
                "schedule from self.trainer.plan.index in configure_optimizers, or pass restart_schedulers=True if you mean that.",
                self._plan, self._rates)
