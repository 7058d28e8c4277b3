"""The interface of a custom server-side strategy."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Dict, List, Mapping, Protocol

import numpy as np

from .trainer import Parameters


@dataclass
class Round:
    """A round that is about to be committed, as the federation's server sees it: never a single party's update."""

    number: int
    """1 for the first training round, as in :attr:`Plan.index` and the history. Evaluations and repeated rounds do not count."""

    model: str
    """The model, as the job names it."""

    asked: List[str]
    """The ids of the parties that were selected, 64 hexadecimal digits each, as ``demofl keys show`` prints them."""

    parties: int
    """The number of parties in the mean."""

    examples: int
    """The total of their training examples."""

    evaluated: int
    """The number of examples that ``loss`` and ``accuracy`` cover. Both are 0 if there are none."""

    loss: float
    accuracy: float

    weights: Dict[str, float] = field(default_factory=dict)
    """Sampling weights by a party's name or id; change them to steer the next selection. 2 makes a party twice as likely as the default
    of 1; with 0 it is selected only if there are too few others. A weight for an unknown party ends the run.

    Those other than 1 are carried over to the next round: by name if you have used a name, and otherwise by id.
    """

    memory: bytes = b""
    """The strategy's state for the next round, at most 1 GiB. The server stores it with the model."""

    buffers: List[str] = field(default_factory=list)
    """The names of the tensors that are not trained, such as running statistics. Add their mean as it is, without momentum."""

    sums: Parameters = field(default_factory=dict)
    """The unweighted sums over the round's parties of the tensors named ``round_sums.NAME``, by ``NAME``.

    Each party receives those tensors as zeros, and returns its own values in them. A step's ``model`` and ``mean`` do not have them.
    """

    names: List[str] = field(default_factory=list)
    """The names of the parties in ``asked``, in that order."""


class Strategy(Protocol):
    """Computes the next model of a federation. Called for one round at a time, though not always from the same thread."""

    def step(self, model: Parameters, mean: Parameters, round: Round) -> Mapping[str, np.ndarray]:
        """The next model, from the current one and the mean of the parties' updates, weighted by their examples.

        Both may be modified. An exception aborts the round, and its message becomes a warning of the run.
        """
