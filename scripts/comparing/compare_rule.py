"""Decides whether the pairs of one figure show a loss. For every figure, less is better."""

import math
import statistics
from dataclasses import dataclass

MAX_RATIO = 1.15
RISK = 1 / 8
"""The chance that the true median lies below its lower bound. With three pairs, no bound has a smaller one."""


def lower_bound(ratios: list[float]) -> float:
    """The sign test's lower confidence bound of the median: the smallest of up to five ratios, the second of six to eight, and so on."""
    count = len(ratios)
    rank = 0
    while sum(math.comb(count, below) for below in range(rank + 2)) <= RISK * 2 ** count:
        rank += 1
    return sorted(ratios)[rank]


@dataclass(frozen=True)
class Comparison:
    """One figure of both commits. The values at one position were measured right after each other."""

    baseline: list[float]
    candidate: list[float]

    @property
    def ratios(self) -> list[float]:
        return [after / before for before, after in zip(self.baseline, self.candidate, strict=True)]

    @property
    def ratio(self) -> float:
        return statistics.median(self.ratios)

    @property
    def noise(self) -> float:
        return self.ratio - lower_bound(self.ratios)

    @property
    def is_loss(self) -> bool:
        """The ratio, less its noise, exceeds the limit."""
        return lower_bound(self.ratios) > MAX_RATIO

    @property
    def is_unclear(self) -> bool:
        """The ratio exceeds the limit, but by less than its noise."""
        return self.ratio > MAX_RATIO and not self.is_loss
