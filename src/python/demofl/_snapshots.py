"""Copies, compares and restores the state of a user's objects."""

from __future__ import annotations

import copy
import pickle
import sys
from typing import Any, Mapping, NamedTuple

import numpy as np

# Larger containers and arrays are taken for data, which training does not change.
_MAX_ITEMS = 4096
_MAX_VALUES = 1 << 24
_MAX_DEPTH = 3


class Attributes:
    """An object's attributes, with the contents of its lists, dicts, arrays, and PyTorch modules, optimisers and schedulers."""

    def __init__(self, owner: Any) -> None:
        self._saved = {name: _save(value) for name, value in _attributes_of(owner).items()}
        self._is_complete = True

    def restore(self, owner: Any) -> None:
        """Restores contents in place, because other objects may refer to them."""
        attributes = _attributes_of(owner)
        if self._is_complete:
            attributes.clear()
        for name, saved in self._saved.items():
            if saved is _ABSENT:
                attributes.pop(name, None)
            else:
                attributes[name] = _restore(saved)

    def forget_unchanged(self, owner: Any) -> None:
        """Leaves the attributes that have not changed so far to the user, who may set them before the next run."""
        if self._is_complete:
            now = Attributes(owner)._saved
            before = {**dict.fromkeys(now, _ABSENT), **self._saved}
            self._saved = {name: saved for name, saved in before.items() if not same(saved, now.get(name))}
            self._is_complete = False


def copy_of(state: Any) -> Any:
    try:
        return copy.deepcopy(state)
    except RuntimeError:  # PyTorch can pickle a tensor that has a gradient function, but not copy it
        return pickle.loads(pickle.dumps(state))


def same(one: Any, other: Any) -> bool:
    """Whether two states have equal values. Objects that cannot be compared differ."""
    try:
        return _same(one, other)
    except (RuntimeError, TypeError, ValueError):  # also the RecursionError of a cycle
        return False


def _same(one: Any, other: Any) -> bool:
    if one is other:
        return True
    if type(one) is not type(other):
        return False
    if isinstance(one, Mapping):
        return _same(list(one.items()), list(other.items()))
    if isinstance(one, (list, tuple)):
        return len(one) == len(other) and all(map(_same, one, other))
    if hasattr(one, "shape") and hasattr(one, "dtype"):
        return one.shape == other.shape and bool(((one == other) | ((one != one) & (other != other))).all())
    if hasattr(one, "__dict__") and not callable(one):
        return _same(vars(one), vars(other))
    return bool(one == other)


class _Saved(NamedTuple):
    value: Any
    content: Any = None


_ABSENT = _Saved(object())


def _attributes_of(owner: Any) -> Any:
    return getattr(owner, "__dict__", {})


def _save(value: Any, depth: int = 0) -> _Saved:
    torch = sys.modules.get("torch")
    if isinstance(value, np.ndarray) and value.size <= _MAX_VALUES and value.flags.writeable:
        return _Saved(value, value.copy())
    if torch and isinstance(value, torch.Tensor) and value.numel() <= _MAX_VALUES:
        return _Saved(value, value.detach().clone())
    if torch and isinstance(value, torch.nn.Module):
        frozen = {id(parameter) for parameter in value.parameters() if not parameter.requires_grad}
        tensors = {
            name: tensor.detach().to("cpu", copy=True) for name, tensor in value.state_dict(keep_vars=True).items()
            if torch.is_tensor(tensor) and id(tensor) not in frozen and not torch.nn.parameter.is_lazy(tensor)}
        return _Saved(value, tensors)
    if hasattr(type(value), "state_dict") and hasattr(type(value), "load_state_dict"):
        return _Saved(value, copy.deepcopy(value.state_dict()))
    if isinstance(value, (list, dict)) and len(value) <= _MAX_ITEMS and depth < _MAX_DEPTH:
        items = value.items() if isinstance(value, dict) else enumerate(value)
        return _Saved(value, {key: _save(item, depth + 1) for key, item in items})
    return _Saved(value)


def _restore(saved: _Saved) -> Any:
    value, content = saved
    torch = sys.modules.get("torch")
    if content is None:
        return value
    if isinstance(value, np.ndarray) or (torch and isinstance(value, torch.Tensor)):
        target = value if isinstance(value, np.ndarray) else value.detach()
        if not same(target, content):
            target[...] = content
    elif torch and isinstance(value, torch.nn.Module):
        value.load_state_dict(content, strict=False)
    elif hasattr(value, "load_state_dict"):
        value.load_state_dict(copy.deepcopy(content))
    elif isinstance(value, list):
        value[:] = map(_restore, content.values())
    else:
        value.clear()
        value.update({key: _restore(item) for key, item in content.items()})
    return value
