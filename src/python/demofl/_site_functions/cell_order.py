"""Finds a summed array whose order depends on the rows, as that of ``value_counts().values`` does, by trials on reweighted sample rows.

If a cell is a sum over rows, many copies of a row add that many times what one copy adds. An array that has exactly those sums, but in
other places, has been sorted by its rows. A result that is no sum over rows, or a random one, fits no such prediction and is not reported.
"""

from __future__ import annotations

import contextlib
import time
from typing import Any, Callable, Dict, List, Optional

import numpy as np

from .arrays import in_order
from .value_file import Array

Result = Dict[str, Array]

NUMBERS_TOGETHER = None
"""Stands for the result's single integers, which are compared as one array."""

_DRAWS = 24
_ROWS = 300
_CPU_SECONDS = 0.5

_COPIES = (1, 2, 3)
"""Multiples of the drawn rows' number. A random result may fit one prediction by chance, but not all."""


def effort() -> float:
    """A clock in CPU seconds. Elapsed time counts a tenth, because a function may wait for other processes, and a machine may be busy."""
    return time.process_time() + time.monotonic() / 10


def reordered_names(compute: Callable[[Any], Result], sample: Any) -> List[Optional[str]]:
    """The names of such arrays. ``compute`` runs the function on a DataFrame. The draws have a fixed seed."""
    random = np.random.default_rng(0)
    end = effort() + _CPU_SECONDS
    for _ in range(_DRAWS):
        with contextlib.suppress(Exception):  # the function may need distinct rows, or its layout may depend on them
            if names := _Draw(compute, sample, random.integers(len(sample), size=_ROWS)).reordered_names():
                return names
        if effort() > end:
            break
    return []


class _Draw:
    """Some rows of the sample, and the last of them as the row to copy."""

    def __init__(self, compute: Callable[[Any], Result], sample: Any, rows: np.ndarray) -> None:
        self._compute = compute
        self._sample = sample
        self._rows = rows
        self._first = self._result_on(rows)

    def reordered_names(self) -> List[Optional[str]]:
        before = self._cells_of(self._first)
        one_more = self._cells_of(self._result_on(np.r_[self._rows, self._rows[-1]]))
        names = list(before)
        for multiple in _COPIES:
            copies = multiple * len(self._rows)
            # The copies come first, which also changes an order by first appearance.
            actual = self._cells_of(self._result_on(np.r_[np.full(copies, self._rows[-1]), self._rows]))
            names = [name for name in names if _is_reordered(actual[name], before[name] + copies * (one_more[name] - before[name]))]
            if not names:
                break
        return names

    def _result_on(self, rows: np.ndarray) -> Result:
        return self._compute(self._sample.iloc[rows].reset_index(drop=True))

    def _cells_of(self, result: Result) -> Dict[Optional[str], np.ndarray]:
        """Puts labels into one order, as a site does. Raises ValueError for another layout."""
        cells: Dict[Optional[str], np.ndarray] = {}
        integers = []
        for name, first in self._first.items():
            array = in_order(result[name], [None if labels is None else Array(labels, [None]) for labels in first.labels])
            if array.values.shape != first.values.shape or _labels_of(array) != _labels_of(first):
                raise ValueError("The layout depends on the rows.")
            if array.values.ndim > 0:
                cells[name] = array.values.astype(float).ravel()
            elif first.values.dtype.kind == "i":
                integers.append(float(array.values))
        cells[NUMBERS_TOGETHER] = np.array(integers)
        return cells


def _labels_of(array: Array) -> List[Any]:
    return [None if labels is None else labels.tolist() for labels in array.labels]


def _is_reordered(actual: np.ndarray, predicted: np.ndarray) -> bool:
    scale = np.abs(actual).max(initial=0)
    has_moved = np.abs(actual - predicted).max(initial=0) > 1e-3 * scale
    return bool(has_moved and np.abs(np.sort(actual) - np.sort(predicted)).max() <= 1e-9 * scale)
