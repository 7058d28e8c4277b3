"""Converts numbers, nested lists, NumPy arrays and labelled pandas objects to the arrays of a value file."""

from __future__ import annotations

import math
import sys
from typing import Any, Optional

import numpy as np

from .value_file import MAX_RANK, Array, Unsendable, unlabelled

MAX_NUMBERS = 16_777_216
_BOOLEANS = (bool, np.bool_)
_INTEGERS = (*_BOOLEANS, int, np.integer)
NUMBERS = (*_INTEGERS, float, np.floating)
_TOO_LARGE = "It has an integer beyond 64 bits. Convert it to float, or scale it down."


def is_pandas(value: Any, name: str) -> bool:
    """Does not import pandas: a program that has not imported it has none of its objects."""
    pandas = sys.modules.get("pandas")
    return pandas is not None and isinstance(value, getattr(pandas, name))


def is_numeric(frame: Any) -> bool:
    return all(dtype.kind in "biuf" for dtype in frame.dtypes)


def array_of(value: Any) -> Array:
    """Raises :class:`Unsendable` for anything but a regular array of numbers or of texts."""
    if is_pandas(value, "DataFrame"):
        return Array(_matrix_of(value), [_labels_of(value.index), _labels_of(value.columns)])
    if is_pandas(value, "Series"):
        return Array(elements_of(value), [_labels_of(value.index)])
    return unlabelled(elements_of(value))


def elements_of(value: Any) -> np.ndarray:
    """An array of float64, int64, bool or texts. One that has such a type already is not copied."""
    if is_pandas(value, "Series") or is_pandas(value, "Index") or is_pandas(value, "Categorical"):
        return _pandas_elements(value)
    if isinstance(value, np.ndarray):
        return _numpy_elements(value)
    if isinstance(value, (list, tuple, range)):
        return _nested_elements(value)
    if isinstance(value, NUMBERS):
        return _object_elements(np.array(value, object))
    raise Unsendable(f"A {type(value).__name__} is no array. Convert it to a number, a NumPy array or a pandas object.")


def _numpy_elements(values: np.ndarray) -> np.ndarray:
    if values.ndim > MAX_RANK:
        raise Unsendable(f"It has {values.ndim} axes, and the limit is {MAX_RANK}. Reshape it.")
    if values.size > MAX_NUMBERS:
        raise Unsendable(f"It has {values.size:,} numbers, and the limit is {MAX_NUMBERS:,}. Divide the work into several calls.")
    kind = values.dtype.kind
    if np.ma.is_masked(values):
        return _object_elements(np.array(values.tolist(), object))
    values = np.asarray(values)
    if kind == "u" and values.size and int(values.max()) > np.iinfo(np.int64).max:
        raise Unsendable(_TOO_LARGE)
    if kind == "b":
        return values
    if kind in "iu":
        return values.astype("<i8", copy=False)
    if kind == "f":
        return values.astype("<f8", copy=False)
    if kind == "U":
        return values.astype(object)
    if kind in "OT":
        return _object_elements(values.astype(object, copy=False))
    raise Unsendable(f"It has the type {values.dtype}. Convert it to real numbers, such as days, or to text.")


def _object_elements(values: np.ndarray) -> np.ndarray:
    """None is a missing text beside texts, and otherwise NaN."""
    types = set(map(type, values.flat))
    present = types - {type(None)}
    if present and all(issubclass(found, str) for found in present):
        return values
    for found in present:
        if not issubclass(found, NUMBERS) or issubclass(found, np.timedelta64):
            raise Unsendable(f"It is not a regular array of only numbers or only texts: it has a {found.__name__}.")
    try:
        if types and all(issubclass(found, _BOOLEANS) for found in types):
            return values.astype(bool)
        if types and all(issubclass(found, _INTEGERS) for found in types):
            return np.array([int(item) for item in values.flat], "<i8").reshape(values.shape)
        return values.astype("<f8")
    except OverflowError:
        raise Unsendable(_TOO_LARGE) from None


def _nested_elements(items: Any) -> np.ndarray:
    if any(is_pandas(item, "Series") or is_pandas(item, "DataFrame") for item in items):
        raise Unsendable("A list would lose the labels of its pandas objects. Use a dict, or join them with pandas.concat.")
    if not any(isinstance(item, (list, tuple, range, np.ndarray)) for item in items):
        objects = np.empty(len(items), object)
        for index, item in enumerate(items):
            objects[index] = item
        return _numpy_elements(objects)
    parts = [elements_of(item) for item in items]
    if len({part.shape for part in parts}) > 1:
        raise Unsendable("Its items have different shapes. Use a dict with a name for each.")
    return _numpy_elements(np.stack(parts))


def _pandas_elements(cells: Any) -> np.ndarray:
    if isinstance(cells.dtype, np.dtype) and cells.dtype.kind != "O":
        return _numpy_elements(cells.to_numpy())
    objects = np.array(cells.astype(object), object)
    objects[np.asarray(cells.isna())] = None
    return _numpy_elements(objects)


def _matrix_of(frame: Any) -> np.ndarray:
    columns = [elements_of(cells) for _, cells in frame.items()]
    for name, column in zip(frame.columns, columns):
        if column.dtype == object:
            raise Unsendable(f"Its column {name!r} is not numeric. Make it the index with set_index, or leave it out.")
    return np.stack(columns, axis=1) if columns else np.empty(frame.shape)


def _labels_of(index: Any) -> np.ndarray:
    """Intervals or dates that came back as texts would no longer align with a site's own, and pandas' sums would skip them in silence."""
    if index.nlevels > 1:
        raise Unsendable("It has a MultiIndex. Move a level to the columns with unstack(), or join the levels into one label.")
    try:
        return elements_of(index)
    except Unsendable:
        raise Unsendable(
            "Its labels are neither all numbers nor all texts. Give pandas.cut labels=, or convert dates and the like with astype(str)."
        ) from None


def in_order(array: Array, expected: Any) -> Array:
    """Reorders each axis that has the expected labels in another order, as ``value_counts`` does. Any other difference remains."""
    if expected is None or len(expected) != len(array.labels):
        return array
    values = array.values
    labels = list(array.labels)
    for axis, (found, wanted) in enumerate(zip(array.labels, expected)):
        if found is None or wanted is None:
            continue
        order = _order_of(found, wanted.values)
        if order is not None:
            values = values.take(order, axis)
            labels[axis] = found[order]
    return Array(values, labels)


def _order_of(found: np.ndarray, wanted: np.ndarray) -> Optional[np.ndarray]:
    if len(found) != len(wanted) or found.tolist() == wanted.tolist():
        return None
    positions = {_key_of(label): position for position, label in enumerate(found.tolist())}
    order = [positions.pop(_key_of(label), None) for label in wanted.tolist()]
    return None if None in order else np.array(order)


def _key_of(label: Any) -> Any:
    """NaN does not equal itself."""
    return None if isinstance(label, float) and math.isnan(label) else label
