"""Answers a simulation's calls for the PyTorch parties that train together. Any other call is left to its party's service."""

from __future__ import annotations

import math
import weakref
from typing import Any, Callable, Dict, Hashable, Iterator, List, Optional, Set, Tuple

import numpy as np

from .. import _vectors
from .._service import _plan_of
from .._serving.failures import reason_of
from .._serving.held_models import HeldModel
from .._serving.summary import summary_of
from .._torch.stack_checks import CannotStack, settings_of
from .._torch.together import Group, bytes_of, kind_of
from .._warnings import warn_without_raising
from ..pytorch import PyTorchTrainer
from ..trainer import Plan, TrainingCancelled, Update
from .batches import Call, Context, Reply

_MAX_QUOTE = 200
_MADE_BYTES = 1 << 28
"""The examples that the trainers of ``trainer=`` may hold at once, beyond those of the first."""

_Parties = List[Tuple[PyTorchTrainer, Plan]]


class _Gathering:
    """Parties of one kind that wait to train together."""

    def __init__(self) -> None:
        self.parties: _Parties = []
        self._settings: List[Any] = []
        self._bytes: Dict[int, int] = {}
        self._first_bytes = 0

    @property
    def is_full(self) -> bool:
        return sum(self._bytes.values()) - self._first_bytes > _MADE_BYTES

    def admits_made(self, trainer: PyTorchTrainer) -> bool:
        """Takes note of a new trainer. False if making it has changed something that the earlier ones use."""
        settings = settings_of(trainer._loop)
        self._bytes.update(bytes_of(trainer))
        if not self._settings:
            self._settings = settings
            self._first_bytes = sum(self._bytes.values())
        return settings == self._settings


class JointCalls:
    """The groups of one run. ``stand_in_of`` finds a party by its name. Call it in the trainers' turn."""

    def __init__(self, stand_in_of: Callable[[str], Any], held: HeldModel) -> None:
        self._stand_in_of = stand_in_of
        self._held = held
        self._groups: Dict[Hashable, Group] = {}
        self._failed: Set[Hashable] = set()
        self._descriptions: Dict[Hashable, Reply] = {}
        """By the kinds that have been checked against the job. Only those train together."""
        self.is_hopeless = False
        """Whether a round has had no parties that could train together."""

    def describe(self, call: Call, ask: Callable[[Call], Reply]) -> Reply:
        """Parties of one kind have one description. Under privacy per record it also depends on their data."""
        kind = self._kind_of(self._stand_in_of(call.message.party).described())
        if kind is None or call.message.per_example:
            return ask(call)
        if kind not in self._descriptions:
            self._descriptions[kind] = ask(call)
        return self._descriptions[kind]

    def train(self, calls: List[Call], context: Context) -> Dict[str, Reply]:
        """The replies of the parties that have trained together, by name. The calls are those of one round."""
        if calls[0].message.plan.stage or len(calls) < 2:
            return {}
        replies: Dict[str, Reply] = {}
        for kind, parties in self._gatherings(calls, context):
            if len(parties) > 1 and kind not in self._failed:
                replies.update(self._train(kind, parties, calls[0]))
        self.is_hopeless = not replies and self._groups.keys() <= self._failed
        return replies

    def _gatherings(self, calls: List[Call], context: Context) -> Iterator[Tuple[Hashable, _Parties]]:
        """A round's parties by kind. The function ``trainer=`` makes the next trainers only when the earlier ones have gone."""
        by_kind: Dict[Hashable, _Gathering] = {}
        seen: weakref.WeakSet[PyTorchTrainer] = weakref.WeakSet()  # a trainer adds up the metrics of one party at a time
        has_strangers = False
        for call in calls:
            plan = _plan_of(call.message, context)
            stand_in = self._stand_in_of(plan.party)
            trainer = stand_in.trainer_for(plan)
            kind = self._kind_of(trainer)
            if kind is None or call.model is not calls[0].model or trainer in seen:
                continue
            if kind not in self._descriptions:
                has_strangers = True
                continue
            gathering = by_kind.setdefault(kind, _Gathering())
            gathering.parties.append((trainer, plan))
            seen.add(trainer)
            if trainer is stand_in.described():
                continue
            if not gathering.admits_made(trainer):
                note_alone("the function trainer= changes the module or the loss that they share")
                self._failed.add(kind)
            elif gathering.is_full:
                yield kind, by_kind.pop(kind).parties
        are_all_alone = all(len(gathering.parties) == 1 for gathering in by_kind.values())
        if are_all_alone and (has_strangers or len(by_kind) > 1):
            note_alone("they do not share one module, one loss and one shape of examples")
        for kind, gathering in by_kind.items():
            yield kind, gathering.parties

    def _kind_of(self, trainer: Any) -> Optional[Hashable]:
        if not isinstance(trainer, PyTorchTrainer):
            return None
        try:
            kind = kind_of(trainer)
        except CannotStack as why:
            note_alone(str(why))
            return None
        return None if kind in self._failed else kind

    def _train(self, kind: Hashable, parties: _Parties, call: Call) -> Dict[str, Reply]:
        if kind not in self._groups:
            self._groups[kind] = Group(parties[0][0])
            parties = parties[1:]  # one party trains alone once, so that its service warns of any mistake that all of them share
        group = self._groups[kind]
        self._held.received = _vectors.unpack([call.model or b""], _vectors.shapes_of(call.message.tensors))
        try:
            answers = group.train(self._held.received, parties)
            # A party that has diverged trains again alone, so that its service ends the run before the round commits.
            return {
                plan.party: Reply(summary_of(update).SerializeToString(), [vector])
                for (_, plan), (vector, update) in zip(parties, answers) if _is_finite(vector, update)}
        except TrainingCancelled:
            raise
        except CannotStack as why:
            note_alone(str(why))
        except Exception as error:  # if the user's code is at fault, its own call fails next
            note_alone(f"a vectorised pass fails with {reason_of(error).splitlines()[0][:_MAX_QUOTE].rstrip('.')}")
        self._failed.add(kind)
        return {}


def _is_finite(vector: memoryview, update: Update) -> bool:
    return math.isfinite(update.loss_sum) and bool(np.isfinite(np.frombuffer(vector, np.float32)).all())


def note_alone(reason: str) -> None:
    warn_without_raising("parties-train-alone", reason, f"PyTorch parties train one by one, which is slower, because {reason}.")
