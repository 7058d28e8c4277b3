"""Carries the attributes that rounds have changed from a user's object to its like in another process.

Values are pickled, except PyTorch's modules and optimisers. An unpickled optimiser would train its own copy of the module, so their state
dicts go into the objects that the new holder has in those places.
"""

from __future__ import annotations

import collections
import contextlib
import io
import numbers
import sys
import weakref
from typing import Any, Dict, Iterable, List, Mapping, NamedTuple, Optional, Tuple

from .._user_code.state_file import dumps
from .snapshots import _MAX_DEPTH, _is_of_optimization, _place_of, _restore, _save, _Saved, _trained_parts, is_inner

_SEQUENCES = (list, tuple, set, collections.deque)
_MADE_ANEW = ("torch.utils.", "logging", "tqdm", "_thread")
"""The packages whose objects are no state, such as a data loader or a lock."""


class StoredAttributes(NamedTuple):
    """By the attributes' names, which are dotted within other objects."""

    values: Dict[str, Any]
    state_dicts: Dict[str, List[Any]]
    unstored: Tuple[str, ...] = ()
    """The attributes that cannot be pickled."""
    is_kept: Optional[Dict[str, bool]] = None
    """As in :class:`Lifetimes`."""

    @staticmethod
    def of(holder: Any, names: Iterable[str]) -> StoredAttributes:
        stored = StoredAttributes({}, {})
        unstored = []
        for name in sorted(names):  # an object before its attributes
            attributes, key = _place_of(holder, name)
            if key not in attributes or _is_made_anew(attributes[key]):
                continue
            if parts := _parts_of(attributes[key], 0):
                stored.state_dicts[name] = [_save(part).content for part in parts]
            elif _is_plain(attributes[key]) or _can_be_pickled(attributes[key]):
                stored.values[name] = attributes[key]
            else:
                unstored.append(name)
        return stored._replace(unstored=tuple(unstored))

    def put(self, holder: Any) -> List[str]:
        """Returns the names that the holder has no place for, because it makes their objects only in a round."""
        lost = []
        for name, contents in self.state_dicts.items():
            attributes, key = _place_of(holder, name)
            parts = _parts_of(attributes.get(key), 0)
            if len(parts) != len(contents):
                lost.append(name)
                continue
            for part, content in zip(parts, contents):
                _restore(_Saved(part, content))
        for name, value in self.values.items():
            attributes, key = _place_of(holder, name)
            if is_inner(name) and not attributes:
                lost.append(name)
            elif _is_trained_tensor(attributes.get(key), value):
                _restore(_Saved(attributes[key], value.detach()))  # an optimiser refers to it
            else:
                attributes[key] = value
        return sorted(lost)


class Lifetimes:
    """Tells the modules and optimisers that a holder keeps from round to round from those that each round makes anew."""

    def __init__(self) -> None:
        self._last: Dict[str, List[weakref.ref[Any]]] = {}
        self.is_kept: Dict[str, bool] = {}
        """By attribute, once two rounds have shown it."""

    def note(self, holder: Any, names: Iterable[str]) -> None:
        """Follows a training round."""
        for name in names:
            parts = _parts_of(getattr(holder, "__dict__", {}).get(name), 0)
            if parts and name in self._last:
                self.is_kept[name] = any(earlier() is part for earlier, part in zip(self._last[name], parts))
            if parts:
                self._last[name] = [weakref.ref(part) for part in parts]


def pickled_containers(holder: Any) -> Dict[str, bytes]:
    """The dicts and lists of objects among the holder's attributes. Only their pickles show a change within such an object."""
    pickles = {}
    for name, value in getattr(holder, "__dict__", {}).items():
        if isinstance(value, (Mapping, *_SEQUENCES)) and not _is_plain(value) and not _parts_of(value, 0):
            with contextlib.suppress(Exception):
                pickles[name] = dumps(value)
    return pickles


def _parts_of(value: Any, depth: int) -> List[Any]:
    """The PyTorch modules, optimisers and schedulers that a value is or holds."""
    torch = sys.modules.get("torch")
    if torch is None or depth >= _MAX_DEPTH:
        return []
    if isinstance(value, torch.nn.Module) or _is_of_optimization(value):
        return [value]
    if isinstance(value, (list, tuple, dict)):
        items = value.values() if isinstance(value, dict) else value
        return [part for item in items for part in _parts_of(item, depth + 1)]
    return list(_trained_parts(value, depth))


def _is_made_anew(value: Any) -> bool:
    return isinstance(value, io.IOBase) or any(kind.__module__.startswith(_MADE_ANEW) for kind in type(value).__mro__)


def _can_be_pickled(value: Any) -> bool:
    try:
        dumps(value)
    except Exception:  # a class may refuse with any error, which must not end a run that is never resumed
        return False
    return True


def _is_plain(value: Any, depth: int = 0) -> bool:
    if isinstance(value, (Mapping, *_SEQUENCES)):
        items = value.values() if isinstance(value, Mapping) else value
        return depth <= 2 * _MAX_DEPTH and all(_is_plain(item, depth + 1) for item in items)
    is_array = hasattr(type(value), "shape") and hasattr(type(value), "dtype")
    return is_array or value is None or isinstance(value, (numbers.Number, str, bytes))


def _is_trained_tensor(value: Any, stored: Any) -> bool:
    return bool(getattr(value, "requires_grad", False)) and type(value) is type(stored) and value.shape == stored.shape
