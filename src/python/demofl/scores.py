"""A classifier's output on a party's validation data, from which an evaluation job pools its curves."""

from __future__ import annotations

from typing import Any, Sequence

import numpy as np


class Scores:
    """Each validation example's true class, from 0, and either its ``logits`` or its ``probabilities``.

    Give one score per example for class 1 of two classes, or a row with one for each of up to 32 classes. Arrays, lists and PyTorch
    tensors are copied. The scores go to the party's own node, and only sums leave it.
    """

    def __init__(self, labels: Any, *, logits: Any = None, probabilities: Any = None) -> None:
        if (logits is None) == (probabilities is None):
            raise TypeError("Scores takes either logits= or probabilities=")
        self._are_logits = logits is not None
        values = _array_of(logits if self._are_logits else probabilities)
        classes = _array_of(labels)
        if values.ndim not in (1, 2) or classes.shape not in ((len(values),), (len(values), 1)):
            raise ValueError("curves need one class and one row of scores for each example; report multi-label or pixel figures as metrics")
        if not ((classes >= 0) & (classes < 2 ** 31) & (classes == np.floor(classes))).all():
            raise ValueError("curves need labels that are class numbers from 0; leave unlabelled examples out of the validation data")
        self._labels = classes.reshape(-1).astype(np.uint32)
        self._values = values[:, None] if values.ndim == 1 else values

    def __len__(self) -> int:
        return len(self._labels)

    @staticmethod
    def _joined(parts: Sequence[Scores]) -> Scores:
        labels = np.concatenate([part._labels for part in parts])
        values = np.concatenate([part._values for part in parts])
        return Scores(labels, logits=values) if parts[0]._are_logits else Scores(labels, probabilities=values)


def _array_of(values: Any) -> np.ndarray:
    if hasattr(values, "detach"):
        values = values.detach().cpu().double().numpy()
    try:
        return np.array(values, np.float64)
    except (TypeError, ValueError):
        raise ValueError("Scores takes arrays of numbers; number the classes from 0, and concatenate the batches") from None
