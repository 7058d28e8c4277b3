"""The marks of site functions, which a job's ``sites.py`` uses. Only marked functions can be called by an analyst."""

from __future__ import annotations

import numbers
from typing import Any, Callable, NamedTuple, Optional, TypeVar

_Function = TypeVar("_Function", bound=Callable[..., Any])
_ATTRIBUTE = "_demofl_mark"


class _Mark(NamedTuple):
    kind: str
    max_rows: int


def summed(function: _Function) -> _Function:
    """Marks a site function whose results are added over all sites by secure aggregation. The analyst sees only the total.

    The function takes the site's data, and then the call's arguments by name. It returns a number, a NumPy array, a pandas Series or
    DataFrame, or a dict of these. Their names, shapes and labels must not depend on the site's rows. It stays an ordinary function.
    """
    return _marked(function, _Mark("summed", 0))


def released(function: Optional[Callable[..., Any]] = None, *, max_rows: int = 100) -> Any:
    """Marks a site function whose result the analyst sees for each site, as a meta-analysis needs. Owners approve it by name.

    Write ``@demofl.released`` or ``@demofl.released(max_rows=500)``. The function returns a DataFrame of numbers and text with at most
    ``max_rows`` rows, a dict of columns, or a dict of single values for one row.
    """
    if isinstance(max_rows, bool) or not isinstance(max_rows, numbers.Integral) or max_rows < 1:
        raise ValueError(f"max_rows= takes a positive integer, not {max_rows!r}")
    mark = _Mark("released", int(max_rows))
    if function is None:
        return lambda later: _marked(later, mark)
    return _marked(function, mark)


def _marked(function: _Function, mark: _Mark) -> _Function:
    if not callable(function):
        raise TypeError(f"demofl.{mark.kind} marks a function, not a {type(function).__name__}. Give options by name.")
    earlier = _mark_of(function)
    if earlier is not None and earlier.kind != mark.kind:
        raise TypeError("A site function is either summed or released. Write two functions, each with one mark.")
    setattr(function, _ATTRIBUTE, mark)
    return function


def _mark_of(value: object) -> Optional[_Mark]:
    mark = getattr(value, _ATTRIBUTE, None) if callable(value) else None
    return mark if isinstance(mark, _Mark) else None
