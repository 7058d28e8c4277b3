"""Validates a trainer's figures and converts them to the contract's TrainSummary."""

from __future__ import annotations

import math
import numbers
import re
from typing import Any, Collection, Iterator, Tuple, Union

from .. import _messages as wire
from .._warnings import warn
from ..scores import Scores
from ..trainer import Evaluation, Update
from .failures import NotFinite

_MAX_METRICS = 16
_SCORES_PER_PART = 4096
_METRIC_NAME = re.compile(r"[A-Za-z][A-Za-z0-9_.-]{0,31}")


def check_metric_names(names: Collection[str]) -> None:
    """Raises ValueError unless the contract allows these names."""
    if len(names) > _MAX_METRICS:
        raise ValueError(f"{len(names)} metrics are too many; report at most {_MAX_METRICS}")
    for name in names:
        if not isinstance(name, str) or not _METRIC_NAME.fullmatch(name):
            raise ValueError(f"metric name {name!r} is invalid; use a letter and up to 31 more letters, digits, '_', '.' or '-'")
        if name.lower() in ("loss", "accuracy"):
            raise ValueError(f"metric name '{name}' is reserved; choose another")


def warn_of_unlisted(names: Collection[str]) -> None:
    """For a job that does not set ``metrics``."""
    if names:
        warn(
            "metrics-unlisted", "",
            "The trainers have metrics that the job does not list, so they are missing from the history. "
            f"Set metrics={sorted(names)}, or metrics=[] to go without them.")


def sum_and_count(name: str, value: Any) -> Tuple[float, float]:
    """A metric's value as two floats. Errors omit the value, which is one party's private figure."""
    try:
        total, count = map(float, value)
    except (TypeError, ValueError, RuntimeError):
        raise ValueError(f"metric '{name}' must be two numbers, (sum, count); for a mean over n examples give (mean * n, n)") from None
    if not (math.isfinite(total) and math.isfinite(count) and count >= 0):
        kind = ValueError if count < 0 else NotFinite
        raise kind(f"metric '{name}' needs a finite sum and a finite count of 0 or more; give (0, 0) where it is undefined")
    return total, count


def summary_of(result: Union[Update, Evaluation]) -> Any:
    """The TrainSummary message. An evaluation's ``sample_count`` is its number of validation examples."""
    check_metric_names(result.metrics)
    sample_count, held_out = (result.sample_count, result.held_out) if isinstance(result, Update) else (result.evaluated, True)
    accuracy_sum = float(result.correct or 0)
    evaluated = int(result.evaluated)
    if not math.isfinite(accuracy_sum):
        raise NotFinite("the accuracy is not finite; give correct=0 where it is undefined")
    if not 0 <= accuracy_sum <= 100 * evaluated:
        raise ValueError("correct must be the number of right examples, or evaluated times an accuracy from 0 to 1 or in percent")
    # A percentage travels in the remainder alone, because `correct` counts examples.
    is_percent = accuracy_sum > evaluated * (1 + 1e-6)
    accuracy_sum = accuracy_sum if is_percent else min(accuracy_sum, evaluated)
    correct, has_accuracy = (0, False) if is_percent else (round(accuracy_sum), bool(result.has_accuracy) or accuracy_sum > 0)
    summary = wire.TrainSummary(
        sample_count=int(sample_count), loss_sum=float(result.loss_sum), correct=correct, evaluated=evaluated,
        accuracy_remainder=accuracy_sum - correct, has_accuracy=has_accuracy, held_out=bool(held_out),
        in_training=held_out is not None and not held_out, as_received=held_out is None and getattr(result, "as_received", False),
        is_fraction=has_accuracy and isinstance(result.correct, numbers.Integral))
    for name, value in result.metrics.items():
        total, count = sum_and_count(name, value)
        summary.metrics.append(wire.Metric(name=name, sum=total, count=count))
    return summary


def parts_of(scores: Scores) -> Iterator[Any]:
    """The Scores messages."""
    rows = max(1, _SCORES_PER_PART // max(1, scores._values.shape[1]))
    for first in range(0, len(scores), rows):
        part = slice(first, first + rows)
        yield wire.Scores(labels=scores._labels[part].tolist(), values=scores._values[part].ravel().tolist(), are_logits=scores._are_logits)
