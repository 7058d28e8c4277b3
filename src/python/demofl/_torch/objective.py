"""Loss, accuracy and named metrics of a batch, and their sums over an epoch."""

from __future__ import annotations

import operator
from typing import Any, Callable, Mapping, Optional, Tuple

import torch

from .._serving.doubts import Doubts
from .._serving.summary import check_metric_names, sum_and_count
from ..trainer import Evaluation
from .dice import with_declared_input
from .outputs import Output, field_of, logits_of, output_of

Metric = Callable[[Any, Any], Tuple[Any, Any]]
"""``metric(output, target)`` gives a batch's ``(sum, count)``."""

NO_EXAMPLES = Evaluation(0.0, 0, 0)
_THRESHOLDS = {Output.LOGITS: 0.0, Output.PROBABILITIES: 0.5}


class Objective:
    """The owner's loss and metrics. ``correct=None`` counts right answers only where the task is recognisably classification."""

    def __init__(
        self, loss: Optional[Callable[[Any, Any], torch.Tensor]], reduction: Optional[str], correct: Optional[Callable[[Any, Any], int]],
        metrics: Mapping[str, Metric], logits: Optional[Callable[[Any], torch.Tensor]] = None,
    ) -> None:
        if reduction not in (None, "mean", "sum"):
            raise ValueError(f"reduction={reduction!r} is invalid; use 'mean' or 'sum'")
        if not isinstance(metrics, Mapping) or not all(map(callable, metrics.values())):
            raise TypeError("metrics= takes a dict of functions, such as {'dice': demofl.pytorch.dice}")
        check_metric_names(metrics)
        self._loss = loss
        self._correct = correct
        self.is_in_module = loss is None
        function = getattr(loss, "func", loss)  # unwraps functools.partial
        keywords = getattr(loss, "keywords", {})
        self.is_summed = (reduction or keywords.get("reduction") or getattr(function, "reduction", None)) == "sum"
        self._takes_logits = str(getattr(function, "__module__", "")).startswith("torch.nn.")
        self.output = output_of(function)
        self.threshold = _THRESHOLDS.get(self.output)
        self._metrics = dict(metrics)
        self._tallies = {name: _Tally(name, with_declared_input(metric, self.output, logits)) for name, metric in metrics.items()}
        self.logits = logits

    def loss(self, output: Any, target: Any) -> torch.Tensor:
        """The scalar to minimise."""
        if self._loss is not None:
            loss = self._loss(logits_of(output) if self._takes_logits else output, target)
            if not torch.is_tensor(loss):
                raise TypeError(f"the loss function must return a tensor, not {type(loss).__name__}")
        else:
            first = output[0] if type(output) is tuple else output
            loss = first if torch.is_tensor(first) and first.dim() == 0 else field_of(output, "loss")
            if not torch.is_tensor(loss):
                raise ValueError("loss=None needs a module that returns a scalar or an output with 'loss'; give labels or a loss function")
        if loss.dim() == 0:
            return loss
        return loss.sum() if self.is_summed else loss.mean()

    @torch.no_grad()
    def add(self, total: Evaluation, size: int, loss: torch.Tensor, output: Any, target: Any) -> Evaluation:
        """``total`` with one more batch. Accuracy counts as measured only if it was in every batch."""
        if size == 0:  # Poisson sampling draws empty batches
            return total
        if total.evaluated == 0:
            for tally in self._tallies.values():
                tally.restart()
        metrics = {name: tally.add(output, target) for name, tally in self._tallies.items()}
        if self._correct is None:
            right = right_answers(output, target, self.threshold)
            measured = right is not None and len(target) == size and (total.has_accuracy or total.evaluated == 0)
            correct = total.correct + (right or 0) if measured else 0
        else:
            right = int(self._correct(output, target))
            if not 0 <= right <= size:
                raise ValueError("correct= must count examples, from 0 to the batch size; report pixels or tokens with metrics=")
            correct = total.correct + right
            measured = correct > 0  # the function may return 0 for "no accuracy"
        loss_sum = total.loss_sum + loss.item() * (1 if self.is_summed else size)
        return Evaluation(loss_sum, correct, total.evaluated + size, metrics, measured)


class _Tally:
    """A named metric over one pass over the data."""

    def __init__(self, name: str, metric: Metric) -> None:
        self._name = name
        self._metric = metric
        self.restart()

    def restart(self) -> None:
        self._total = (0.0, 0.0)
        self._doubts = Doubts()

    def add(self, output: Any, target: Any) -> Tuple[float, float]:
        """The sum and the count of all batches so far; zeros while the metric's input is in doubt."""
        with self._doubts.collecting():
            batch = sum_and_count(self._name, self._metric(output, target))
        self._total = (self._total[0] + batch[0], self._total[1] + batch[1])
        return (0.0, 0.0) if self._doubts.remain else self._total


def right_answers(output: Any, target: Any, threshold: Optional[float] = None) -> Optional[int]:
    """The correctly classified examples, or None unless each example has one label. A single score needs a ``threshold``."""
    scores = logits_of(output)
    if not (torch.is_tensor(scores) and torch.is_tensor(target) and scores.is_floating_point()):
        return None
    if scores.dim() not in (1, 2) or target.shape not in ((len(scores),), (len(scores), 1)):
        return None
    # As lists, because the ten operations on small tensors would take a third of a small module's step.
    labels = target.reshape(-1).tolist()
    if scores.numel() == len(labels):
        if threshold is None or not set(labels) <= {0, 1}:
            return None
        predicted = (scores.reshape(-1) > threshold).tolist()
    elif target.is_floating_point() or min(labels) < 0 or max(labels) >= scores.shape[1]:
        return None
    else:
        predicted = scores.argmax(dim=1).tolist()
    return sum(map(operator.eq, predicted, labels))
