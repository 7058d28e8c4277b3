"""Converts a call's arguments and results between Python's objects and the values of a value file."""

from __future__ import annotations

import contextlib
from typing import Any, Dict, Iterator, Mapping

from .arrays import NUMBERS, array_of, is_numeric, is_pandas
from .tables import argument_table, frame_of, require_pandas
from .value_file import MAX_DEPTH, Array, Table, Unsendable

BARE = ""
"""The name of a result that is not a dict."""

_MAX_ARGUMENT_DEPTH = MAX_DEPTH - 5  # leaves room for the request's own maps, and for an array's labels


@contextlib.contextmanager
def about(subject: str) -> Iterator[None]:
    """Names the value that cannot be sent."""
    try:
        yield
    except Unsendable as error:
        raise Unsendable(f"{subject} cannot be sent. {error}") from None


def arguments_of(arguments: Mapping[str, Any]) -> Dict[str, Any]:
    if not isinstance(arguments, Mapping):
        raise Unsendable(f"A call's arguments are a dict by name, not a {type(arguments).__name__}.")
    converted = {}
    for name, value in arguments.items():
        with about(f"The argument {name!r}"):
            converted[_key_of(name)] = _argument_of(value, 0)
    return converted


def _argument_of(value: Any, depth: int) -> Any:
    if depth > _MAX_ARGUMENT_DEPTH:
        raise Unsendable(f"It is nested more than {_MAX_ARGUMENT_DEPTH} deep. Flatten it.")
    if value is None or isinstance(value, str):
        return value
    if isinstance(value, Mapping):
        return {_key_of(key): _argument_of(item, depth + 1) for key, item in value.items()}
    if is_pandas(value, "DataFrame") and not is_numeric(value):
        return argument_table(value)
    if not isinstance(value, (list, tuple)):
        return array_of(value)
    if _is_nest_of(NUMBERS, value, depth) or _is_nest_of(str, value, depth):
        with contextlib.suppress(Unsendable):  # an irregular nest stays a list
            return array_of(value)
    return [_argument_of(item, depth + 1) for item in value]


def _is_nest_of(types: Any, value: Any, depth: int) -> bool:
    if not isinstance(value, (list, tuple)):
        return isinstance(value, types)
    return bool(value) and depth <= _MAX_ARGUMENT_DEPTH and all(_is_nest_of(types, item, depth + 1) for item in value)


def _key_of(key: Any) -> str:
    if not isinstance(key, str):
        raise Unsendable(f"A dict's keys must be texts, and one is a {type(key).__name__}. Use str keys, or a pandas Series.")
    return key


def summed_result(result: Any) -> Dict[str, Array]:
    if result is None:
        raise Unsendable("The function returned None. Return a number, an array, a pandas object or a dict of these.")
    if not isinstance(result, Mapping):
        with about("The result"):
            return {BARE: _numbers_of(result)}
    if not result or BARE in result:
        raise Unsendable("The function returned an empty dict, or one with an empty key. Give each result a name.")
    converted = {}
    for name, value in result.items():
        with about(f"The result {name!r}"):
            converted[_key_of(name)] = _numbers_of(value)
    return converted


def _numbers_of(value: Any) -> Array:
    array = array_of(value)
    if array.values.dtype == object:
        raise Unsendable("Texts cannot be summed. Count each category instead.")
    return array


def python_of(value: Any) -> Any:
    """The Python object for a value of a file."""
    if isinstance(value, list):
        return [python_of(item) for item in value]
    if isinstance(value, dict):
        return {key: python_of(item) for key, item in value.items()}
    if isinstance(value, Table):
        return frame_of(value)
    if not isinstance(value, Array):
        return value
    if any(labels is not None for labels in value.labels):
        return _labelled(value)
    if value.values.ndim == 0 or value.values.dtype == object:
        return value.values.tolist()
    return value.values


def _labelled(array: Array) -> Any:
    """More than two labelled axes, as R has them, become a Series with a MultiIndex."""
    pandas = require_pandas()
    axes = [range(length) if labels is None else labels.tolist() for length, labels in zip(array.values.shape, array.labels)]
    if len(axes) == 1:
        return pandas.Series(array.values, axes[0], copy=False)
    if len(axes) == 2:
        return pandas.DataFrame(array.values, axes[0], axes[1], copy=False)
    return pandas.Series(array.values.reshape(-1), pandas.MultiIndex.from_product(axes), copy=False)
