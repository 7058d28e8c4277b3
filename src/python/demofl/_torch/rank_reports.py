"""Makes one report for a site from those of its ranks."""

from __future__ import annotations

import gc
from typing import Dict, List, Optional, Set

from torch.utils.data import DistributedSampler

from .._script.trainer import ScriptError
from .._serving.figures import Report
from ..scores import Scores
from ..trainer import Evaluation
from .ranks import Ranks


class RankReports:
    """A script may report ``len(dataset)`` as it does alone, or the examples that each rank has seen."""

    def __init__(self, ranks: Ranks, per_rank: Optional[bool]) -> None:
        self._ranks = ranks
        self._given = per_rank
        self._found: Dict[str, bool] = {}  # by stage
        self._site_examples: Optional[int] = None  # of a stage that counts the whole site's

    def combine(self, own: Optional[Report], stage: str) -> Optional[Report]:
        reports = [report for report in self._ranks.share("report", own) if report is not None]
        if not reports:
            return None
        counts = {report.examples for report in reports}
        if counts == {0} or self._is_per_rank(counts, stage):
            if len(reports) < self._ranks.count:
                raise ScriptError("only some ranks have reported their examples; call report() on every rank")
            return _total(reports, copies=1)
        if len(counts) > 1:
            raise ScriptError("the ranks report different numbers of examples; report the site's on each, or pass per_rank=True")
        return _total(reports, copies=len(reports))

    def _is_per_rank(self, counts: Set[int], stage: str) -> bool:
        if self._given is not None:
            return self._given
        if len(counts) > 1:
            self._found[stage] = True
        elif stage not in self._found:
            examples = min(counts)
            ranks = self._ranks.count
            readings = set().union(*self._ranks.share("samplers", _readings_of(examples, ranks)))
            if readings == {True} and self._site_examples is not None and abs(examples * ranks - self._site_examples) < ranks:
                readings.add(False)  # the other stage's sampler may match by chance
            if len(readings) != 1:
                raise ScriptError(
                    f"the ranks report the same number of examples in {stage}, and no sampler tells whose it is; pass per_rank=True to "
                    "rounds() if each rank counts its own, and per_rank=False if each counts the whole site's")
            self._found[stage] = readings == {True}
            if not self._found[stage]:
                self._site_examples = examples
        return self._found[stage]


def _readings_of(examples: int, ranks: int) -> Set[bool]:
    """Has True if a sampler of this process gives each rank so many examples, and False if one divides so many among the ranks."""
    readings = set()
    for value in gc.get_objects():
        if issubclass(type(value), DistributedSampler) and getattr(value, "num_replicas", None) == ranks:
            whole = len(value.dataset)
            share = len(value)
        elif type(value).__name__ == "BatchSamplerShard" and hasattr(getattr(value.batch_sampler, "sampler", None), "__len__"):
            whole = len(value.batch_sampler.sampler)  # Accelerate's
            share = -(-whole // ranks)
        else:
            continue
        if examples in (whole, share):
            readings.add(examples != whole)
    return readings


def _total(reports: List[Report], copies: int) -> Report:
    """The sum of reports in which each example is counted ``copies`` times."""
    examples = sum(report.examples for report in reports) // copies
    figures = [report.figures for report in reports]
    metrics = {}
    for name in dict.fromkeys(name for part in figures for name in part.metrics):
        sums, counts = zip(*(part.metrics[name] for part in figures if name in part.metrics))
        repeats = len(counts) if copies > 1 and set(counts) == {examples} else 1  # a mean has become a pair over all examples
        metrics[name] = (sum(sums) / repeats, sum(counts) / repeats)
    with_loss = sum(part.evaluated for part in figures)
    with_accuracy = sum(part.evaluated for part in figures if part.has_accuracy)
    evaluated = min(with_loss, examples)
    loss = sum(part.loss_sum for part in figures) / max(with_loss, 1)
    accuracy = sum(part.correct for part in figures) / max(with_accuracy, 1)
    scores = _scores_of([part.scores for part in figures if part.scores is not None], examples)
    return Report(examples, Evaluation(loss * evaluated, accuracy * evaluated, evaluated, metrics, with_accuracy > 0, scores))


def _scores_of(parts: List[Scores], examples: int) -> Optional[Scores]:
    """Each rank has the whole site's scores, or its own share. The node refuses a total that differs by more than a sampler's padding."""
    if not parts:
        return None
    return parts[0] if len(parts[0]) >= examples else Scores._joined(parts)
