"""Declarations of the values that a site function's parameters take. Each node checks every call against them."""

from __future__ import annotations

import math
from numbers import Integral, Real
from typing import NamedTuple, Optional, Sequence, Tuple, Union

_ANY_LENGTH = -1


class _Rule(NamedTuple):
    kind: str
    texts: Optional[Tuple[str, ...]] = None
    values: Optional[Tuple[float, ...]] = None
    min: Optional[float] = None
    max: Optional[float] = None
    shape: Optional[Tuple[int, ...]] = None
    pattern: Optional[str] = None


column = _Rule("column")
"""Declares a parameter that takes one or more names of the table's columns. A derived column's name must be plain."""

category = _Rule("category")
"""Declares a parameter that takes one or more plain names of the schema's categories."""

formula = _Rule("formula")
"""Declares a parameter that takes one model formula as text. The function gets the node's own rendering of it."""

unchecked = _Rule("unchecked")
"""Declares a parameter that takes anything. The owners are told that a text in it could be code."""


def one_of(*choices: Union[str, float]) -> _Rule:
    """Declares a parameter that takes one or more of these texts, or one of these numbers, as in ``by=demofl.one_of("sex", "stage")``."""
    texts = tuple(choice for choice in choices if isinstance(choice, str))
    values = tuple(float(choice) for choice in choices if isinstance(choice, Real))
    if not choices or len(choices) not in (len(texts), len(values)):
        raise TypeError(f'demofl.one_of takes texts or numbers, as in one_of("sex", "stage"), not {choices!r}')
    return _Rule("choice", texts=texts or None, values=values or None)


def plain_name(pattern: str) -> _Rule:
    """Declares a parameter that takes one or more plain names which match a regular expression as a whole, such as ``"ENSG[0-9]+"``.

    A plain name has up to 64 letters, digits and underscores. Other texts are refused, whatever the pattern admits.
    """
    if not isinstance(pattern, str):
        raise TypeError(f"demofl.plain_name takes a regular expression as text, not {pattern!r}")
    return _Rule("name", pattern=pattern)


def numbers(min: float = -math.inf, max: float = math.inf, shape: Union[None, int, Sequence[Optional[int]]] = None) -> _Rule:
    """Declares a parameter that takes numbers, booleans and arrays of them.

    min, max
        The inclusive bounds of each number.
    shape
        The length of each axis, with None for any length. ``()`` is a single number.
    """
    return _Rule(
        "numbers", min=None if min == -math.inf else float(min), max=None if max == math.inf else float(max), shape=_lengths_in(shape))


def _lengths_in(shape: Union[None, int, Sequence[Optional[int]]]) -> Optional[Tuple[int, ...]]:
    if shape is None:
        return None
    lengths = shape if isinstance(shape, Sequence) else [shape]
    if not all(length is None or (isinstance(length, Integral) and 0 <= length < 2**31) for length in lengths):
        raise ValueError(f"shape= takes the length of each axis, or None for any length, not {shape!r}")
    return tuple(_ANY_LENGTH if length is None else int(length) for length in lengths)
