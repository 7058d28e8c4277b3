"""Copies, compares and restores the state of a user's objects."""

from __future__ import annotations

import contextlib
import copy
import inspect
import numbers
import pickle
import re
import sys
from typing import Any, Callable, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Optional, Set, Sized, Tuple

import numpy as np

from .._warnings import warn

# Larger containers and arrays are taken for data, which training does not change.
_MAX_ITEMS = 4096
_MAX_VALUES = 1 << 24
_MAX_DEPTH = 3

# A bare "epsilon" is as often a rate of exploration, or the last report of an accountant.
_BUDGET_NAME = re.compile(
    r"_*((total|spent|used|remaining)_(eps|epsilon|budget)|(eps|epsilon|budget|privacy)_(total|spent|used|remaining|left|budget)|budget)")
_OF_PRIVACY = re.compile(r"account|budget|priva|epsilon|spent|(?<![a-z])(eps|rdp|rho)(?![a-z])", re.IGNORECASE)


class Attributes:
    """An object's attributes, with the contents of its lists, dicts, arrays, and PyTorch modules, optimisers and schedulers.

    Only those that a round has changed are restored. The others, such as the data, are the owner's to change at any time.
    The numbers within other objects have names like ``learner.head``, and are restored only once they are known to be :attr:`personal`.
    """

    def __init__(self, holder: Any, offered: Optional[Attributes] = None, has_inner: bool = False) -> None:
        """A later copy shares all that no round has changed with the first one, ``offered``, which also decides ``has_inner``."""
        self._has_inner: bool = offered._has_inner if offered else has_inner
        self.personal: Set[str] = offered.personal if offered else set()
        """The attributes that are known to be part of the holder's model."""
        self._changed: Set[str] = offered._changed if offered else set()
        self._saved: Dict[str, _Saved] = dict(offered._saved) if offered else {}
        for name in self._changed if offered else self._names_in(holder):
            self._saved[name] = _save_attribute(holder, name)

    @property
    def changed(self) -> Set[str]:
        """The names of the attributes that rounds have changed."""
        return set(self._changed)

    @contextlib.contextmanager
    def watching(self, holder: Callable[[], Any]) -> Iterator[None]:
        """Notes the attributes that a round changes. ``holder`` gives the object, which an executor replaces by a copy."""
        before = {name: _save_attribute(holder(), name) for name in self._names_in(holder()) - self._changed}
        try:
            yield
        finally:
            for name in {*before, *self._names_in(holder())} - self._changed:
                if not same(before.get(name, _ABSENT), _save_attribute(holder(), name)):
                    self._changed.add(name)

    def restore(self, holder: Any) -> None:
        self.put(holder, [name for name in self._changed if name in self.personal or not is_inner(name)])

    def put(self, holder: Any, names: Iterable[str]) -> None:
        """Restores contents in place, because other objects may refer to them."""
        for name in sorted(names):  # an object before its attributes
            attributes, key = _place_of(holder, name)
            saved = self._saved.get(name, _ABSENT)
            if _BUDGET_NAME.fullmatch(name) and not same(saved, _save_attribute(holder, name)):
                warn(
                    "budget-attribute-reset", f"{type(holder).__name__}.{name}",
                    f"Each job resets the attribute '{name}' of {type(holder).__name__}. If it counts a spent privacy budget, "
                    "keep it in an object of your own class, whose numbers are not reset.")
            if saved is _ABSENT:
                attributes.pop(key, None)
            else:
                attributes[key] = _restore(saved)

    def testable(self) -> Set[str]:
        """The changed attributes that may be given other values for a trial."""
        return {name for name in self._changed if not _OF_PRIVACY.search(name)}

    def _names_in(self, holder: Any) -> Set[str]:
        inner = _inner_numbers(holder, "", 1) if self._has_inner else ()
        return {*_attributes_of(holder), *inner}


def is_inner(name: str) -> bool:
    return "." in name


def modules_in(holder: Any) -> List[Any]:
    """The PyTorch modules among an object's attributes, and within them."""
    torch = sys.modules.get("torch")
    return [part for part in _trained_parts(holder, 0) if isinstance(part, torch.nn.Module)] if torch else []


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
    if hasattr(one, "shape") and hasattr(one, "dtype") and hasattr(one, "all"):  # Flower's Array has no arithmetic
        return one.shape == other.shape and bool(((one == other) | ((one != one) & (other != other))).all())
    if hasattr(one, "__dict__") and not callable(one):
        return _same(vars(one), vars(other))
    return bool(one == other)


class _Saved(NamedTuple):
    value: Any
    content: Any = None


class _Parts(NamedTuple):
    saved: List[_Saved]


_ABSENT = _Saved(object())


def _attributes_of(holder: Any) -> Any:
    return getattr(holder, "__dict__", {})


def _save_attribute(holder: Any, name: str) -> _Saved:
    attributes, key = _place_of(holder, name)
    return _save(attributes[key]) if key in attributes else _ABSENT


def _place_of(holder: Any, name: str) -> Tuple[Dict[str, Any], str]:
    """The attributes of the object that has this one, and its key among them."""
    *objects, key = name.split(".")
    for step in objects:
        holder = _attributes_of(holder).get(step)
    return _attributes_of(holder), key


def _inner_numbers(holder: Any, prefix: str, depth: int) -> Iterator[str]:
    """The names of the numeric attributes within the holder's objects. Data, PyTorch's objects and privacy accountants are left out."""
    for key, value in list(_attributes_of(holder).items()):
        if _OF_PRIVACY.search(f"{key} {type(value).__name__}"):
            continue
        if _is_numeric(value, 0):
            yield from [prefix + key] if prefix else []
        elif depth < _MAX_DEPTH and _may_hold_layers(value):
            yield from _inner_numbers(value, f"{prefix}{key}.", depth + 1)


def _may_hold_layers(value: Any) -> bool:
    if isinstance(value, (type, Sized)) or inspect.ismodule(value):
        return False
    return not any(kind.__module__.startswith(("torch.", "logging")) for kind in type(value).__mro__)


def _is_numeric(value: Any, depth: int) -> bool:
    """None counts, because a layer may be made in the first round."""
    if isinstance(value, (list, tuple, dict)) and len(value) <= _MAX_ITEMS and depth < _MAX_DEPTH:
        return all(_is_numeric(item, depth + 1) for item in (value.values() if isinstance(value, dict) else value))
    return value is None or isinstance(value, numbers.Real) or (hasattr(type(value), "shape") and hasattr(type(value), "dtype"))


def _is_of_optimization(value: Any) -> bool:
    """Whether it is an optimiser, a scheduler or a gradient scaler. A privacy accountant also has a state_dict, and must never go back."""
    modules = ("torch.optim.", "torch.amp.", "torch.cuda.amp.")
    return hasattr(type(value), "load_state_dict") and any(kind.__module__.startswith(modules) for kind in type(value).__mro__)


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
    if _is_of_optimization(value):
        return _Saved(value, copy.deepcopy(value.state_dict()))
    if isinstance(value, (list, dict)) and len(value) <= _MAX_ITEMS and depth < _MAX_DEPTH:
        items = value.items() if isinstance(value, dict) else enumerate(value)
        return _Saved(value, {key: _save(item, depth + 1) for key, item in items})
    parts = [_save(part) for part in _trained_parts(value, depth)] if torch else []
    return _Saved(value, _Parts(parts) if parts else None)


def _trained_parts(holder: Any, depth: int) -> Iterator[Any]:
    """The PyTorch modules and optimisers within a user's object, such as a learner that a Flower client delegates to."""
    if depth >= _MAX_DEPTH or inspect.ismodule(holder) or inspect.isclass(holder):
        return
    for value in list(_attributes_of(holder).values()):
        if isinstance(value, sys.modules["torch"].nn.Module) or _is_of_optimization(value):
            yield value
        else:
            yield from _trained_parts(value, depth + 1)


def _restore(saved: _Saved) -> Any:
    value, content = saved
    torch = sys.modules.get("torch")
    if content is None:
        return value
    if isinstance(content, _Parts):
        for part in content.saved:
            _restore(part)
    elif isinstance(value, np.ndarray) or (torch and isinstance(value, torch.Tensor)):
        target = value if isinstance(value, np.ndarray) else value.detach()
        if not same(target, content):
            target[...] = content
    elif torch and isinstance(value, torch.nn.Module):
        value.load_state_dict(content, strict=False)
    elif _is_of_optimization(value):
        value.load_state_dict(copy.deepcopy(content))
    elif isinstance(value, list):
        value[:] = map(_restore, content.values())
    else:
        value.clear()
        value.update({key: _restore(item) for key, item in content.items()})
    return value
