"""The marks and the random numbers that a job's ``sites.py`` uses. Only marked functions can be called by an analyst."""

from __future__ import annotations

import inspect
import math
import numbers
import os
from pathlib import Path
from typing import Any, Callable, Dict, Iterable, NamedTuple, Optional, Tuple, TypeVar, Union

import numpy as np

from .arguments import _Rule
from .errors import Error

_Function = TypeVar("_Function", bound=Callable[..., Any])
_ATTRIBUTE = "_demofl_mark"
_ALL_ENTRIES = ""

_site_key = 0
"""The number that the node derives from its site's name, which the runner sets. Outside a job it is 0."""


class _Mark(NamedTuple):
    kind: str
    max_rows: int
    by_site: Tuple[str, ...]
    declared: Dict[str, _Rule]


def summed(function: Optional[Callable[..., Any]] = None, *, by_site: Union[bool, str, Iterable[str]] = False, **declared: _Rule) -> Any:
    """Marks a site function whose results are added over all sites by secure aggregation. The analyst sees only the total.

    The function takes the site's data, and then the call's arguments by name. It returns a number, a NumPy array, a pandas Series or
    DataFrame, or a dict of these. Their names, shapes and labels must not depend on the site's rows. It stays an ordinary function.

    by_site
        The names of the entries that are meant to be one term for each site, as in a model that is stratified by site, or True for all.
        A call is refused if another entry is no sum over persons. Write ``@demofl.summed(by_site=["score"])``.
    declared
        The values that each parameter takes, which every node enforces: ``demofl.column``, ``demofl.category``, ``demofl.formula``,
        ``demofl.unchecked``, :func:`one_of`, :func:`plain_name` or :func:`numbers`. Once a job has one declaration, all its other
        parameters take only numbers. Write ``@demofl.summed(by=demofl.one_of("sex", "stage"), model=demofl.formula)``.
    """
    mark = _Mark("summed", 0, _entries_in(by_site), declared)
    if function is None:
        return lambda later: _marked(later, mark)
    return _marked(function, mark)


def released(function: Optional[Callable[..., Any]] = None, *, max_rows: int = 100, **declared: _Rule) -> Any:
    """Marks a site function whose result the analyst sees for each site, as a meta-analysis needs. Owners approve it by name.

    Write ``@demofl.released`` or ``@demofl.released(max_rows=500)``. The function returns a DataFrame of numbers and text with at most
    ``max_rows`` rows, a dict of columns, or a dict of single values for one row. Its parameters are declared as in :func:`summed`.
    """
    if isinstance(max_rows, bool) or not isinstance(max_rows, numbers.Integral) or max_rows < 1:
        raise ValueError(f"max_rows= takes a positive integer, not {max_rows!r}")
    mark = _Mark("released", int(max_rows), (), declared)
    if function is None:
        return lambda later: _marked(later, mark)
    return _marked(function, mark)


def kept(function: Optional[Callable[..., Any]] = None, **declared: _Rule) -> Any:
    """Marks a site function whose result stays at each site, as further columns that the project's later jobs can use.

    The function returns a DataFrame or a dict of columns, with one number, boolean or category for each row of its table. Its call
    returns the job's schema with these columns, which a later job takes as ``schema=``. Parameters are declared as in :func:`summed`.
    """
    mark = _Mark("kept", 0, (), declared)
    if function is None:
        return lambda later: _marked(later, mark)
    return _marked(function, mark)


def workspace() -> Path:
    """The folder in which a job's code keeps files for the later jobs of its project. The project needs ``max-workspace``."""
    folder = os.environ.get("DEMOFL_WORKSPACE")
    if folder is None:
        raise Error("There is no workspace here. Call demofl.workspace() in the code of a job whose project has max-workspace.")
    return Path(folder)


def rng(seed: int) -> np.random.Generator:
    """A site's own generator of random numbers, for use in a site function. Pass the ``seed`` as an argument of the call.

    The draws follow from the seed and the site's name. Sites therefore draw independently, and the same seed gives the same draws again.
    The analyst can compute them too, so they are no noise for privacy.
    """
    if isinstance(seed, bool) or not isinstance(seed, numbers.Real) or not 0 <= float(seed) < math.inf or seed % 1:
        raise ValueError(f"demofl.rng takes an integer that is not negative, not {seed!r}")
    return np.random.Generator(np.random.PCG64(np.random.SeedSequence(int(seed), spawn_key=(_site_key,))))


def _entries_in(by_site: Union[bool, str, Iterable[str]]) -> Tuple[str, ...]:
    if isinstance(by_site, bool):
        return (_ALL_ENTRIES,) if by_site else ()
    names = tuple(by_site) if isinstance(by_site, Iterable) and not isinstance(by_site, str) else (by_site,)
    if not all(isinstance(name, str) for name in names):
        raise TypeError(f"by_site= takes True, or the names of entries of the result, not {by_site!r}")
    return names


def _marked(function: _Function, mark: _Mark) -> _Function:
    if not callable(function):
        raise TypeError(f"demofl.{mark.kind} marks a function, not a {type(function).__name__}. Give options by name.")
    earlier = _mark_of(function)
    if earlier is not None and earlier.kind != mark.kind:
        raise TypeError("A site function is either summed or released or kept. Write two functions, each with one mark.")
    _require_fitting(function, mark.declared)
    setattr(function, _ATTRIBUTE, mark)
    return function


def _require_fitting(function: Callable[..., Any], declared: Dict[str, _Rule]) -> None:
    for name, rule in declared.items():
        if not isinstance(rule, _Rule):
            raise TypeError(f"{name}= takes a declaration, such as demofl.column or demofl.one_of(...), not {rule!r}")
        try:
            inspect.signature(function).bind_partial(None, **{name: None})
        except TypeError:
            raise TypeError(f"{name} is declared, but the function has no such parameter after the site's data.") from None


def _mark_of(value: object) -> Optional[_Mark]:
    mark = getattr(value, _ATTRIBUTE, None) if callable(value) else None
    return mark if isinstance(mark, _Mark) else None
