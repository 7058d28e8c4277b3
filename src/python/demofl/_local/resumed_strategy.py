"""Stores the attributes that a strategy's steps change, and gives them back when the run is resumed."""

from __future__ import annotations

import contextlib
import pickle
import weakref
from pathlib import Path
from typing import Any, Mapping, Set

import numpy as np

from .._serving.round_states import RoundStates
from .._serving.snapshots import Attributes
from .._serving.stored_attributes import StoredAttributes, pickled_containers
from .._user_code.state_file import dumps
from .._vectors import sha256_of
from ..strategy import Round, Strategy
from ..trainer import Parameters

_last_strategies: weakref.WeakValueDictionary[Path, Any] = weakref.WeakValueDictionary()
"""The strategy that last stepped in each folder. It still has the attributes that could not be stored."""


class ResumedStrategy:
    """``has_stepped`` says that the run in ``folder`` has committed a step."""

    def __init__(self, strategy: Strategy, folder: Path, has_stepped: bool) -> None:
        self._strategy = strategy
        self._folder = folder.resolve()
        self._states = RoundStates(folder / "local" / "_strategy")  # no party has this name
        self._attributes = Attributes(strategy, has_inner=True)
        self._awaits_state = has_stepped
        self._first_containers = pickled_containers(strategy)

    def step(self, model: Parameters, mean: Parameters, round: Round) -> Mapping[str, np.ndarray]:
        received = sha256_of(model)
        with self._attributes.watching(lambda: self._strategy):
            lacks_state = self._awaits_state and not self._load(received) and not round.memory
            before = _filled_attributes(self._strategy)
            result = self._strategy.step(model, mean, round)

        # An attribute that only now gets its values, such as a momentum, would have had them before.
        if lacks_state and (lost := sorted(_filled_attributes(self._strategy) - before)):
            raise ValueError(f"the run's folder lacks the earlier values of '{lost[0]}'; set them before you resume, or begin a new run")
        self._awaits_state = False

        # A run that resumes with the model that a step has received has not committed that step, unless the step kept the model.
        self._save("" if _equals(result, model) and sha256_of(model) == received else received)
        return result

    def _save(self, mark: str) -> None:
        containers = pickled_containers(self._strategy)
        changed = {name for name, content in containers.items() if content != self._first_containers.get(name)}
        try:
            pickled = dumps(StoredAttributes.of(self._strategy, self._attributes.changed | changed))
        except TypeError:
            pickled = b""
        self._states.write(mark, pickled)
        with contextlib.suppress(TypeError):  # no weak reference to it is possible
            _last_strategies[self._folder] = self._strategy

    def _load(self, model: str) -> bool:
        pickled = self._states.recover(lambda received: received != model)
        if not pickled:
            return False
        stored = pickle.loads(pickled)
        if stored.unstored and _last_strategies.get(self._folder) is not self._strategy:
            raise ValueError(
                f"the run cannot be resumed with a new strategy, because '{stored.unstored[0]}' cannot be pickled; resume with the "
                "run's own strategy, or begin a new run")
        if lost := stored.put(self._strategy):
            raise ValueError(f"the run cannot be resumed, because the new strategy has no '{lost[0]}' yet; create it in __init__")
        return True


def _equals(result: Any, model: Parameters) -> bool:
    """The caller of the step refuses a result of the wrong type."""
    return isinstance(result, Mapping) and all(name in result and np.array_equal(result[name], array) for name, array in model.items())


def _filled_attributes(holder: Any) -> Set[str]:
    """The attributes with an array that is not all zero, also in a dict or a list."""
    names = set()
    for name, value in getattr(holder, "__dict__", {}).items():
        items = list(value.values()) if isinstance(value, dict) else value
        if any(isinstance(item, np.ndarray) and item.any() for item in (items if isinstance(items, (list, tuple)) else [items])):
            names.add(name)
    return names
