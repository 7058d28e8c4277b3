"""Stores a trainer's state after each round of a local run, and gives it back when the run is resumed."""

from __future__ import annotations

import pickle
from pathlib import Path
from typing import Any, Collection, Dict, NamedTuple, Optional

from .._calls import CallKind
from .._hooks import NotesResume, client_object, state_holder, supports
from .._user_code.state_file import dumps
from .._warnings import warn
from ..trainer import Plan
from .round_states import RoundStates
from .stored_attributes import StoredAttributes, pickled_containers


class _NotStored(NamedTuple):
    """Takes the place of a state that cannot be pickled. That matters only if the run is resumed with a new trainer."""

    reason: str


class ResumedParty:
    """The state is the trainer's ``party_state()``. While that is None, it is the attributes that rounds have changed."""

    def __init__(self, stem: Path, resume: bool) -> None:
        self._states = RoundStates(stem)
        self._awaits_state = resume
        self._first_containers: Optional[Dict[str, bytes]] = None

    def save(self, trainer: Any, changed: Collection[str], plan: Plan) -> None:
        state = trainer.party_state()
        first = self._first_containers or {}
        containers = pickled_containers(client_object(trainer))
        changed = {*changed, *(name for name, content in containers.items() if content != first.get(name))}
        if state is None and not changed:
            return
        try:
            pickled = dumps(StoredAttributes.of(state_holder(trainer), changed) if state is None else state)
        except TypeError as error:
            pickled = pickle.dumps(_NotStored(str(error.__cause__)))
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
        if isinstance(state, _NotStored):
            if not has_worked:
                raise self._refusal(state.reason)
        elif not isinstance(state, StoredAttributes):
            trainer.load_party_state(state)
        elif state.unstored and not has_worked:
            raise self._refusal(f"'{state.unstored[0]}' cannot be pickled")
        elif lost := state.put(state_holder(trainer)):
            warn(
                "local-state-missing", lost[0],
                f"The run resumes without the state of '{lost[0]}', because the new trainer has no such object yet. Unless each round "
                "makes it anew, create it in __init__.")
        if supports(trainer, NotesResume):
            trainer._note_resume()

    def _refusal(self, reason: str) -> ValueError:
        return ValueError(
            f"the run cannot be resumed with a new trainer, because its state could not be stored: {reason}. Resume with the run's "
            f"own trainers, or restore the state yourself and delete {self._states.path.with_suffix('.*')}")
