"""Stores a trainer's state after each round of a local run, and gives it back when the run is resumed."""

from __future__ import annotations

import pickle
from pathlib import Path
from typing import Any, Collection, Dict, Optional

from .._calls import CallKind
from .._hooks import NotesResume, client_object, state_holder, supports
from .._user_code.state_file import NotStored, dumps
from .._warnings import warn
from ..trainer import Plan
from .round_states import RoundStates
from .stored_attributes import Lifetimes, StoredAttributes, pickled_containers

_NotStored = NotStored  # the name in stored pickles


class ResumedParty:
    """The state is the trainer's ``party_state()``. While that is None, it is the attributes that rounds have changed."""

    def __init__(self, stem: Path, resume: bool) -> None:
        self._states = RoundStates(stem)
        self._awaits_state = resume
        self._first_containers: Optional[Dict[str, bytes]] = None
        self._lifetimes = Lifetimes()

    def save(self, trainer: Any, changed: Collection[str], plan: Plan) -> None:
        state = trainer.party_state()
        first = self._first_containers or {}
        containers = pickled_containers(client_object(trainer))
        changed = {*changed, *(name for name, content in containers.items() if content != first.get(name))}
        if state is None and not changed:
            return
        if state is None:
            if CallKind.of(plan).trains:
                self._lifetimes.note(state_holder(trainer), changed)
            state = StoredAttributes.of(state_holder(trainer), changed)._replace(is_kept=self._lifetimes.is_kept)
        try:
            pickled = dumps(state)
        except TypeError as error:
            pickled = pickle.dumps(NotStored(str(error.__cause__)))
        self._states.write(plan.index, pickled)

    def load(self, trainer: Any, plan: Plan, has_worked: bool) -> None:
        """Precedes each round, and acts before the first. ``has_worked`` says that this very trainer had the run's earlier rounds."""
        if self._first_containers is None:
            self._first_containers = pickled_containers(client_object(trainer))
        if not self._awaits_state:
            return
        committed = plan.index - 1 if CallKind.of(plan).trains else plan.index
        pickled = self._states.recover(lambda index: index <= committed)
        if pickled is not None:
            self._put(pickle.loads(pickled), trainer, has_worked)
        self._awaits_state = False

    def _put(self, state: Any, trainer: Any, has_worked: bool) -> None:
        if isinstance(state, NotStored):
            if not has_worked:
                raise self._refusal(state.reason)
        elif not isinstance(state, StoredAttributes):
            trainer.load_party_state(state)
        elif state.unstored and not has_worked:
            raise self._refusal(f"'{state.unstored[0]}' cannot be pickled")
        else:
            for name in state.put(state_holder(trainer)):
                _check_loss(name, (state.is_kept or {}).get(name.partition(".")[0]))
        if supports(trainer, NotesResume):
            trainer._note_resume()

    def _refusal(self, reason: str) -> ValueError:
        return ValueError(
            f"the run cannot be resumed with a new trainer, because its state could not be stored: {reason}. Resume with the run's "
            f"own trainers, or restore the state yourself and delete {self._states.path.with_suffix('.*')}")


def _check_loss(name: str, is_kept: Optional[bool]) -> None:
    """An object that each round makes anew is no loss. After a single round, that is not known."""
    if is_kept:
        raise ValueError(f"the run cannot be resumed, because the new trainer has no '{name}' yet to take its state; create it in __init__")
    if is_kept is None:
        warn(
            "local-state-missing", name,
            f"The run resumes without the state of '{name}', because the new trainer has no such object yet. Unless each round makes it "
            "anew, create it in __init__.")
