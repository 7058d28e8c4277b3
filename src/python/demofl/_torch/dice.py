"""The Dice score of a segmentation."""

from __future__ import annotations

import functools
import sys
from typing import Any, Callable, Dict, Optional, Tuple

import torch

from .._serving.doubts import Doubts
from .._warnings import warn_without_raising
from .outputs import Output, logits_of

_NEAR_ZERO = 0.02

_DECLARED: Dict[Output, Dict[str, Any]] = {
    Output.LOGITS: {"probabilities": False},
    Output.PROBABILITIES: {"probabilities": True},
    Output.CLASS_SCORES: {"probabilities": False, "one_hot": True},
}


def dice(output: Any, target: torch.Tensor, *, probabilities: Optional[bool] = None, one_hot: Optional[bool] = None) -> Tuple[int, int]:
    """Pooled Dice, which is F1, as ``(2 TP, 2 TP + FP + FN)``, for ``metrics=``.

    With class scores in dimension 1 and class indices as the target, class 0 is the background and the others are pooled. Targets outside
    the classes (``ignore_index``) are left out. For a target of the output's shape, two arguments say how to read them:

    probabilities
        True if the output has passed a sigmoid, so that a value above 0.5 predicts a positive. False for logits, with the threshold 0.
    one_hot
        True if the channels in dimension 1 are classes that exclude each other, of which the first is the background. False if each
        channel is a mask of its own.

    A :class:`PyTorchTrainer` takes both from PyTorch's BCE, cross-entropy and NLL losses. With another loss, give them as in
    ``functools.partial(dice, probabilities=True)``. An argument that nothing sets counts as False, with a warning if the values suggest
    otherwise. The site then withholds the score. Outside ``metrics=``, it withholds its accuracy and all named metrics of that round.
    """
    scores = logits_of(output)
    if scores.numel() != target.numel():
        return _pooled(scores.argmax(dim=1), target, scores)
    has_channels = scores.dim() > 1 and scores.shape[1] > 1 and scores.shape == target.shape
    if one_hot and has_channels:
        return _pooled(scores.argmax(dim=1), target.float().argmax(dim=1), scores)

    # Logits in one line of the user's code say nothing about the input in another.
    caller = sys._getframe(1)
    line = f"{caller.f_code.co_filename}:{caller.f_lineno}"
    if probabilities is None:
        if not ((scores >= 0) & (scores <= 1)).all():
            _confirm(line, "probabilities")
        elif _resemble_probabilities(scores):
            _doubt(line, "probabilities", "takes the output for logits, but all its values lie between 0 and 1, and count as positive")
    if one_hot is None and has_channels:
        if _resembles_one_hot(target):
            _doubt(line, "one_hot", "takes each channel for a mask of its own, but the target looks one-hot, with a background")
        else:
            _confirm(line, "one_hot")
    return _pooled((scores > (0.5 if probabilities else 0)).long(), target, scores)


def with_declared_input(metric: Callable[..., Any], kind: Output, logits: Optional[Callable[[Any], torch.Tensor]]) -> Callable[..., Any]:
    """For :func:`dice`, the loss and ``logits=`` declare the arguments that its owner has not set. Any other metric stays as it is."""
    if getattr(metric, "func", metric) is not dice:
        return metric
    given = getattr(metric, "keywords", {})
    arguments = {**_DECLARED.get(kind, {}), **given}
    if logits is not None and "probabilities" not in given:
        return functools.partial(_dice_of_logits, logits, arguments.get("one_hot"))
    return functools.partial(dice, **arguments)


def _dice_of_logits(logits: Callable[[Any], torch.Tensor], one_hot: Optional[bool], output: Any, target: torch.Tensor) -> Tuple[int, int]:
    return dice(logits(output), target, probabilities=False, one_hot=one_hot)


def _confirm(line: str, argument: str) -> None:
    Doubts.current().confirmed.add((line, argument))


def _doubt(line: str, argument: str, finding: str) -> None:
    doubts = Doubts.current()
    if (line, argument) in doubts.confirmed:
        return
    doubts.doubted.add((line, argument))
    warn_without_raising(
        "dice-input-ambiguous", argument,
        f"dice {finding}. In a job, the site withholds such a score; outside metrics=, also its accuracy and other named metrics. "
        f"Give dice {argument}=True or {argument}=False, as in functools.partial(dice, {argument}=True).")


def _pooled(predicted: torch.Tensor, target: torch.Tensor, scores: torch.Tensor) -> Tuple[int, int]:
    if predicted.squeeze().shape != target.squeeze().shape:
        raise ValueError(f"dice needs logits like the target, or classes in dimension 1; got {tuple(scores.shape)}, {tuple(target.shape)}")
    classes = 2 if predicted.shape == scores.shape else scores.shape[1]
    labels = target.reshape(predicted.shape).float().round()
    known = (labels >= 0) & (labels < classes)
    predicted = predicted[known]
    labels = labels[known]
    return 2 * int(((predicted == labels) & (labels > 0)).sum()), int((predicted > 0).sum() + (labels > 0).sum())


def _resemble_probabilities(scores: torch.Tensor) -> bool:
    """An untrained network's logits often lie between 0 and 1 too, but close together, and neither around 0.5 nor at 0."""
    values = scores.detach().float()
    if not ((values > 0) & (values <= 0.5)).any():
        return False
    return bool(values.max() > 0.45 or values.median() < _NEAR_ZERO)


def _resembles_one_hot(target: torch.Tensor) -> bool:
    """Rows of labels without pixels have exactly one each too often by chance."""
    return target.dim() > 2 and bool((target.float().round().sum(dim=1) == 1).all())
