"""Decides whether the pairs of one figure show a loss. For every figure, less is better."""

import math
import statistics
from collections.abc import Callable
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


def has_loss(figures: dict[str, Comparison]) -> bool:
    return any(comparison.is_loss for comparison in figures.values())


def is_unclear(figures: dict[str, Comparison]) -> bool:
    return not has_loss(figures) and any(comparison.is_unclear for comparison in figures.values())


def measure_until_settled(measure_up_to: Callable[[int], dict[str, Comparison]], pairs: int) -> dict[str, Comparison]:
    """Takes up to three times the pairs while a ratio exceeds the limit.

    Among so many figures, one can lose several pairs by chance. And one disturbed pair makes a loss of any size unclear.
    """
    for last in pairs, 2 * pairs, 3 * pairs:
        figures = measure_up_to(last)
        if not has_loss(figures) and not is_unclear(figures):
            break
    return figures
