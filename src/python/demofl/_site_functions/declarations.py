"""Describes a function's parameters to the node, which checks the arguments itself."""

from __future__ import annotations

import inspect
from typing import Any, Callable, Dict, List, Optional

import numpy as np

from ..arguments import _Rule
from .arrays import array_of

_BY_NAME = (inspect.Parameter.POSITIONAL_OR_KEYWORD, inspect.Parameter.KEYWORD_ONLY)


def parameters_of(function: Callable[..., Any], declared: Dict[str, _Rule]) -> List[Dict[str, Any]]:
    """The parameters after the site's data, and then the declared names that ``**kwargs`` takes."""
    after_data = list(inspect.signature(function).parameters.values())[1:]
    names = [parameter.name for parameter in after_data if parameter.kind in _BY_NAME]
    return [_description_of(name, declared.get(name)) for name in dict.fromkeys([*names, *declared])]


def _description_of(name: str, rule: Optional[_Rule]) -> Dict[str, Any]:
    if rule is None:
        return {"name": name}
    return {
        "name": name, "kind": rule.kind, "texts": None if rule.texts is None else list(rule.texts), "pattern": rule.pattern,
        "values": _floats(rule.values), "min": _floats(rule.min), "max": _floats(rule.max), "shape": _floats(rule.shape)}


def _floats(numbers: Any) -> Any:
    return None if numbers is None else array_of(np.array(numbers, dtype=float))
