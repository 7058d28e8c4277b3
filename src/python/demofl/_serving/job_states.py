"""Gives each job its own state of a trainer, so that one job does not change the next.

A job begins from the state with which the trainer was offered. It continues an earlier run's state only if it resumes that run, or starts
from its result. The state is the trainer's ``party_state()``, unless the trainer has ``_job_state()`` and ``_load_job_state(state)``.
"""

from __future__ import annotations

import contextlib
import weakref
from dataclasses import dataclass, field
from typing import Any, ContextManager, Dict, List, Optional, Set

from .._calls import CallKind
from .._hooks import (
    HasJobState, HasLocalTensors, HasPartyState, Lifetime, LoadsPartyState, client_object, state_holder, state_lifetime, supports,
)
from .._user_code.state_file import StateFile
from .._vectors import sha256_of
from .._warnings import warn
from ..trainer import JobRefused, Parameters, Plan
from .personal import personal_among
from .resumed_party import ResumedParty
from .snapshots import Attributes, copy_of, is_inner, same

KEPT_RUNS = 4
"""The number of finished or interrupted runs whose state stays in memory."""


@dataclass
class _Run:
    name: str
    start: str
    kind: CallKind
    """The kind of its main rounds."""
    result: str = ""
    """The hash of the model that the state belongs to; empty if unknown."""
    models: Set[str] = field(default_factory=set)
    indexes: Dict[str, int] = field(default_factory=dict)
    """Each party's last training round. Empty until the trainer has worked in this run."""
    state: Any = None
    is_continued: bool = False
    """Whether it has begun from the state that belongs to its start model."""
    is_displaced: bool = False
    """Whether later runs have taken the place of its state."""
    lacks_local_tensors: bool = False
    """Whether it evaluates an intermediate model, whose local tensors later rounds have overwritten."""

    def has_passed(self, model: str) -> bool:
        """Whether the model with this hash lies between the run's start and its known result."""
        return bool(self.result) and model in self.models - {self.start, self.result}


_by_trainer: Dict[int, JobStates] = {}


class JobStates:
    """One trainer's states. The methods take the trainer, because a reference to it would keep it alive. Call them in its turn."""

    def __init__(self) -> None:
        self._runs: Dict[str, _Run] = {}  # the most recently used is last
        self._worked: List[str] = []  # the runs that last had rounds; a job that starts from an older result must not displace them
        self._current: Optional[_Run] = None
        self._offered: Any = None
        self._released: Any = None
        self._before_evaluation: Any = None
        self._loaded: Any = None  # the state that the current run has begun with, until its first round
        self._has_offered = False
        self._is_released = False
        self._has_local_tensors = False
        self._is_set_by_owner = True
        self._is_reset = False  # whether the current run starts from a trained model, and lacks its state
        self.is_start_trained = False
        """Whether the current run's start model is known to be the result of a training round, with whichever trainers."""
        self.has_state_of_model = False
        """Whether the trainer's host has given it the state that belongs to the job's model."""
        self.has_been_offered = False
        """Whether the trainer has been given to a run or a node, even if no round has selected it."""
        self.stands_for_all = False
        """Whether it is the first trainer of ``trainer=``, whose module that function may give to every party."""
        self.file: Optional[StateFile] = None
        """Keeps the state of a trainer that serves only one job, and has no ``keep_state``."""
        self.in_folder: Optional[ResumedParty] = None
        """Keeps the state in the folder of a local run, while that run lasts."""

    @staticmethod
    def of(trainer: Any) -> JobStates:
        """The same object for as long as the trainer lives, so that it also spans calls of ``demofl.run``."""
        states = _by_trainer.get(id(trainer))
        if states is None:
            states = JobStates()
            with contextlib.suppress(TypeError):  # no weak reference to it is possible
                weakref.finalize(trainer, _by_trainer.__delitem__, id(trainer))
                _by_trainer[id(trainer)] = states
        return states

    def note_new_process(self) -> None:
        """The trainer has its initial state again, which may differ from the last process's. Finished runs keep their states."""
        self._current = None
        self._offered = None
        self._has_offered = False
        self._is_set_by_owner = not self._runs

    def is_in(self, run: str) -> bool:
        return self._current is not None and self._current.name == run

    def begin(self, trainer: Any, run: str, start: str, kind: CallKind = CallKind.TRAIN) -> None:
        """Loads the state for a run whose start model has the hash ``start``. Does nothing when a node only joins again."""
        if self.is_in(run):
            return
        self.offer(trainer)
        self._is_reset = False
        self._loaded = None
        if self._runs and state_lifetime(trainer) is Lifetime.PROCESS:
            self.remember_offered(trainer)  # before an earlier run's state replaces it
        if kind is CallKind.EVALUATE:
            self._begin_evaluation(trainer, run, start)
            return
        self._leave(trainer)
        if not self._is_set_by_owner:
            self._loaded = self._state_for(trainer, run, start)
            _load(trainer, self._loaded)
        self._is_set_by_owner = False
        self._current = self._runs.pop(run, None) or _Run(run, start, kind)
        self._current.state = None
        self._current.is_displaced = False
        self._worked = [name for name in self._worked if name != run][-KEPT_RUNS:]
        for old in list(self._runs.values())[:-KEPT_RUNS]:
            if old.name not in self._worked and old.state is not None:
                old.state = None
                old.is_displaced = True

    def remember_offered(self, trainer: Any) -> None:
        """Copies the state unless that is done. This follows the first ``describe``, in which a trainer may create its state."""
        if not self._has_offered:
            if self.file is not None and self._current is not None:
                self.file.load(trainer, self._current.name, self._current.kind)
            self._offered = _state_of(trainer, self._offered)
            self._has_offered = True
            self._has_local_tensors = self._offered is not None and has_local_tensors(trainer)

    def expect_file(self, trainer: Any) -> None:
        """The trainer is about to read a resumed run's state from its folder, which then stands."""
        self.remember_offered(trainer)
        self._is_set_by_owner = True

    def end_if_restarted(self, plan: Plan) -> None:
        """Ends the run if its rounds count from 1 again. Institutions give equal jobs the same run."""
        if self._current is not None and CallKind.of(plan).trains and plan.index == 1 < self._current.indexes.get(plan.party, 0):
            self._current = None

    def load_personal(self, trainer: Any, parameters: Parameters, plan: Plan) -> None:
        """Completes a client object's state before a run's first call, because finding its personal layers takes a model."""
        trained = [run.state for run in self._runs.values() if isinstance(run.state, Attributes)]
        client = client_object(trainer)
        if client is not None and trainer.evaluates and trained and isinstance(self._loaded, Attributes):
            # The client's own attributes are restored in any case, so their kind matters only for a warning.
            lacks_state = CallKind.of(plan) is CallKind.EVALUATE and self._loaded is self._offered
            if unknown := [name for name in self._offered.testable() - self._offered.personal if lacks_state or is_inner(name)]:
                found = personal_among(unknown, trainer, self._offered, trained[-1], parameters, plan)
                self._offered.personal |= found
                self._loaded.put(client, found)
            self._has_local_tensors = bool(self._offered.personal)
        self._loaded = None

    def load_resumed(self, trainer: Any, plan: Plan) -> None:
        """Gives the trainer its stored state before the first round of a resumed local run."""
        if self.in_folder is not None and self._current is not None:
            with self.watching(trainer):
                self.in_folder.load(trainer, plan, has_worked=bool(self._current.indexes))

    def store(self, trainer: Any, plan: Plan) -> None:
        """Follows a round's training or validation, before its answer leaves."""
        if self.in_folder is not None and CallKind.of(plan) in (CallKind.TRAIN, CallKind.VALIDATE):
            self.in_folder.save(trainer, self._offered.changed if isinstance(self._offered, Attributes) else (), plan)

    def note_round(self, parameters: Parameters, plan: Plan) -> None:
        run = self._current
        if run is None or run.kind is CallKind.EVALUATE:
            return
        model = sha256_of(parameters) if self._has_local_tensors else ""
        run.models.add(model)
        kind = CallKind.of(plan)
        run.result = model if kind is CallKind.VALIDATE else ""
        run.indexes[plan.party] = plan.index if kind.trains else run.indexes.get(plan.party, 0)

    def review_validation(self, untrained_local: Optional[bool], plan: Plan) -> bool:
        """Whether a trained model was validated with untrained local tensors, given the trainer's answer. Warns in an evaluation job."""
        kind = CallKind.of(plan)
        if kind is not CallKind.EVALUATE:
            if kind.trains and plan.index == 1:
                return self._is_reset if untrained_local is None else untrained_local and (self._is_reset or self.is_start_trained)
            return bool(untrained_local)
        if untrained_local is None:
            is_continued = self.has_state_of_model or (self._current is not None and self._current.is_continued)
            untrained_local = self._has_local_tensors and not is_continued
        if untrained_local:
            warn(
                "local-tensors-reset", "",
                "The model is evaluated with the local tensors that the trainer was made with, because it has none that are known to "
                "belong to this model. Evaluate a job's final model with that job's trainers, or give a PyTorch trainer a local_path=.")
        return untrained_local

    def watching(self, trainer: Any) -> ContextManager[None]:
        """Surrounds a round's call of the trainer."""
        if isinstance(self._offered, Attributes):
            return self._offered.watching(lambda: state_holder(trainer))
        return contextlib.nullcontext()

    def note_update(self, trainer: Any) -> None:
        """Follows a round's training, before its update leaves."""
        if self.file is not None and self._current is not None:
            self.file.save(trainer, self._current.name)

    def note_commit(self, run: str, model: str) -> None:
        """Notes the hash of a run's last committed model."""
        known = self._current if self.is_in(run) else self._runs.get(run)
        if known is not None and model:
            known.result = model

    def release(self, trainer: Any, result: str) -> None:
        """Hands the trainer back to its owner. ``result`` is the hash of the run's last committed model, or empty if unknown."""
        if self._current is None or not self._has_offered:
            return
        run = self._current
        run.result = result or run.result
        if state_lifetime(trainer) is Lifetime.PROCESS:
            if run.result:
                self._leave(trainer)
            return
        if run.kind is CallKind.EVALUATE:
            _load(trainer, self._offered if self._before_evaluation is None else self._before_evaluation)
        self._leave(trainer)
        self._released = run.state if run.indexes else _state_of(trainer, self._offered)
        self._is_released = True

    def offer(self, trainer: Any) -> None:
        """Takes the trainer from its owner. If the owner has changed its state since the last run, jobs begin from the new one."""
        self.has_been_offered = True
        if self._is_released and not same(self._released, _state_of(trainer, self._offered)):
            self._offered = None
            self._has_offered = False
            self._is_set_by_owner = True
        self._is_released = False

    def check_loaded(self, parameters: Parameters) -> None:
        """Raises ValueError if the owner loads an intermediate model of the last run beside that run's final local tensors."""
        if not (self._is_released and self._has_local_tensors and self._runs):
            return
        if list(self._runs.values())[-1].has_passed(sha256_of(parameters)):
            raise ValueError(
                "the local tensors belong to the run's final model, and this is an earlier one; load the final model, or train again "
                "with fewer rounds. To combine them anyway, use demofl.pytorch.load(module, parameters, strict=False)")

    def check_evaluated(self) -> None:
        """Raises JobRefused if the job evaluates a model whose local tensors are known to be gone."""
        if self._current is not None and self._current.lacks_local_tensors:
            raise JobRefused(
                "the local tensors belong to their run's final model, and this is an earlier one; evaluate the final model, or train "
                "again with fewer rounds. The run's history has the validation figures of its earlier models")

    def _begin_evaluation(self, trainer: Any, run: str, model: str) -> None:
        """Lends the state of the run that made the model. The evaluation is not kept, so it displaces no run."""
        if self._current is None or self._current.kind.trains:
            self._before_evaluation = _state_of(trainer, self._offered) if self._has_offered else None
        self._leave(trainer)
        states = [other.state for other in self._runs.values() if other.result == model and other.state is not None]
        if not self._is_set_by_owner:
            self._loaded = states[-1] if states else self._offered
            _load(trainer, self._loaded)
        self._current = _Run(run, model, CallKind.EVALUATE, is_continued=bool(states) and not self._is_set_by_owner)
        if self._has_local_tensors and not states and not self._is_set_by_owner:
            self._current.lacks_local_tensors = any(other.has_passed(model) for other in self._runs.values())
        self._is_set_by_owner = False

    def _leave(self, trainer: Any) -> None:
        run = self._current
        if run is not None and run.indexes:
            run.state = _state_of(trainer, self._offered)
            self._runs[run.name] = run
            self._worked.append(run.name)
        self._current = None

    def _state_for(self, trainer: Any, name: str, start: str) -> Any:
        if name in self._runs and self._runs[name].state is not None:
            return self._runs[name].state
        is_displaced = name in self._runs and self._runs[name].is_displaced
        if state_lifetime(trainer) is Lifetime.RUN and not (is_displaced and client_object(trainer) is not None):
            return self._offered  # an app warns of its lost state itself
        if is_displaced and self._has_local_tensors:
            raise JobRefused(
                f"the job continues after more than {KEPT_RUNS} others, so its local tensors are lost; the analyst can retry the job")
        if is_displaced:
            warn(
                "local-state-missing", name,
                f"A job continues after more than {KEPT_RUNS} others, so the trainer's state for it, such as a kept optimiser, "
                "starts from its initial values. For the same result as without the break, the analyst can retry the job.")
            return self._offered
        # A run that has committed nothing has its start as its result.
        others = [run for run in self._runs.values() if run.start != start]
        for run in reversed(others):
            if start and run.result == start and run.state is not None:
                self._runs[run.name] = self._runs.pop(run.name)
                return run.state
        may_continue = any(start in run.models or start == run.result for run in others)
        is_unknown = not start or any(not run.result for run in others[-1:])
        if self._has_local_tensors and self._runs and (may_continue or is_unknown):
            self._is_reset = may_continue
            warn(
                "local-tensors-reset", "",
                "The local tensors start from their initial values, because the trainer has none that are known to belong to the job's "
                "start model. Start from the last job's final model, or name a file in local_path= to continue them in every job.")
        return self._offered


def has_local_tensors(trainer: Any) -> bool:
    if supports(trainer, HasJobState):
        return trainer._keeps_local_tensors()
    return supports(trainer, HasLocalTensors) and bool(trainer.local_tensors())


def _state_of(trainer: Any, offered: Any) -> Any:
    """A copy, or None if there is nothing to put back."""
    if supports(trainer, HasJobState):
        return trainer._job_state()
    has_state = supports(trainer, HasPartyState) and supports(trainer, LoadsPartyState)
    if state_lifetime(trainer) is Lifetime.FILE or not has_state:
        return None
    state = trainer.party_state()
    if state is None and (state_holder(trainer) is not trainer or not trainer.party_state.__module__.startswith("demofl.")):
        # A user's class may have a state later, and its load_party_state need not take None.
        first = offered if isinstance(offered, Attributes) else None
        return Attributes(state_holder(trainer), first, has_inner=client_object(trainer) is not None)
    return copy_of(state)


def _load(trainer: Any, state: Any) -> None:
    if state is None:
        return
    if supports(trainer, HasJobState):
        trainer._load_job_state(state)
    elif isinstance(state, Attributes):
        state.restore(state_holder(trainer))
    else:
        trainer.load_party_state(copy_of(state))
