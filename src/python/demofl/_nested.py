"""Converts between nested parameters, as JAX and Flax have them, and the federation's arrays by name."""

from __future__ import annotations

from typing import Any, Callable, Mapping, Tuple

import numpy as np

from ._vectors import float32_of
from .trainer import Parameters

BRANCHES = (Mapping, list, tuple)


def flatten(tree: Any) -> Parameters:
    """The arrays in nested dicts, lists and tuples, as float32. Each is named by its path, such as ``params.Dense_0.kernel``.

    A list that holds only Python numbers is one array, and None is left out.
    """
    arrays: Parameters = {}

    def add(name: str, leaf: Any) -> None:
        if name in arrays:
            raise ValueError(f"two parameters have the path '{name}'; rename the key that contains a dot")
        try:
            arrays[name] = float32_of(leaf)
        except (TypeError, ValueError):
            raise TypeError(f"the parameter '{name}' is a {type(leaf).__name__}; give arrays in dicts, lists or tuples") from None

    _map(add, tree, ())
    return arrays


def unflatten(parameters: Mapping[str, np.ndarray], like: Any) -> Any:
    """The inverse of :func:`flatten`: the arrays of ``parameters``, nested as those of ``like`` are. Mappings become dicts."""
    unused = dict(parameters)

    def take(name: str, leaf: Any) -> np.ndarray:
        if name not in unused or np.shape(unused[name]) != np.shape(leaf):
            raise ValueError(f"the parameters have no '{name}' of shape {np.shape(leaf)}; give the tree that the job started from")
        return unused.pop(name)

    tree = _map(take, like, ())
    if unused:
        raise ValueError(f"the tree has no parameter '{min(unused)}'; give the tree that the job started from")
    return tree


def _map(function: Callable[[str, Any], Any], node: Any, path: Tuple[str, ...]) -> Any:
    """The tree with ``function(name, leaf)`` in place of each leaf."""
    if node is None:
        return None
    if isinstance(node, Mapping):
        return {key: _map(function, child, (*path, str(key))) for key, child in node.items()}
    if isinstance(node, tuple) and hasattr(node, "_fields"):
        return type(node)(*(_map(function, child, (*path, field)) for field, child in zip(node._fields, node)))
    if isinstance(node, (list, tuple)) and not (path and _is_numbers(node)):
        return type(node)(_map(function, child, (*path, str(index))) for index, child in enumerate(node))
    if not path:
        raise TypeError(f"nested parameters are dicts, lists or tuples of arrays, not a {type(node).__name__}")
    return function(".".join(path), node)


def _is_numbers(node: Any) -> bool:
    if type(node) in (list, tuple):
        return len(node) > 0 and all(map(_is_numbers, node))
    return isinstance(node, (int, float, np.number))
