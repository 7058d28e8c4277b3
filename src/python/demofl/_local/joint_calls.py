"""Answers a simulation's calls for the PyTorch parties that train together. Any other call is left to its party's service."""

from __future__ import annotations

from typing import Any, Callable, Dict, Hashable, List, Optional, Set, Tuple

from .. import _vectors
from .._service import _plan_of
from .._serving.failures import reason_of
from .._serving.held_models import HeldModel
from .._serving.summary import summary_of
from .._torch.together import CannotStack, Group, kind_of
from .._warnings import warn_without_raising
from ..pytorch import PyTorchTrainer
from ..trainer import Plan, TrainingCancelled
from .batches import Call, Context, Reply

_MAX_QUOTE = 200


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
        by_kind: Dict[Hashable, List[Tuple[PyTorchTrainer, Plan]]] = {}
        seen: Set[PyTorchTrainer] = set()  # a trainer adds up the metrics of one party at a time
        for call in calls:
            plan = _plan_of(call.message, context)
            trainer = self._stand_in_of(plan.party).trainer_for(plan)
            if (kind := self._kind_of(trainer)) is not None and trainer not in seen and call.model is calls[0].model:
                seen.add(trainer)
                by_kind.setdefault(kind, []).append((trainer, plan))
        groups = {kind: parties for kind, parties in by_kind.items() if len(parties) > 1 and kind in self._descriptions}
        if len(by_kind) > 1 and not groups:
            note_alone("they do not share one module, one loss and one shape of examples")
        replies: Dict[str, Reply] = {}
        for kind, parties in groups.items():
            replies.update(self._train(kind, parties, calls[0]))
        self.is_hopeless = not replies and self._groups.keys() <= self._failed
        return replies

    def _kind_of(self, trainer: Any) -> Optional[Hashable]:
        if not isinstance(trainer, PyTorchTrainer):
            return None
        try:
            kind = kind_of(trainer)
        except CannotStack as why:
            note_alone(str(why))
            return None
        return None if kind in self._failed else kind

    def _train(self, kind: Hashable, parties: List[Tuple[PyTorchTrainer, Plan]], call: Call) -> Dict[str, Reply]:
        if kind not in self._groups:
            self._groups[kind] = Group(parties[0][0])
            parties = parties[1:]  # one party trains alone once, so that its service warns of any mistake that all of them share
        group = self._groups[kind]
        self._held.received = _vectors.unpack([call.model or b""], _vectors.shapes_of(call.message.tensors))
        try:
            answers = group.train(self._held.received, parties)
            replies = [Reply(summary_of(update).SerializeToString(), [vector]) for vector, update in answers]
            return {plan.party: reply for (_, plan), reply in zip(parties, replies)}
        except TrainingCancelled:
            raise
        except CannotStack as why:
            note_alone(str(why))
        except Exception as error:  # if the user's code is at fault, its own call fails next
            note_alone(f"a vectorised pass fails with {reason_of(error).splitlines()[0][:_MAX_QUOTE].rstrip('.')}")
        self._failed.add(kind)
        return {}


def note_alone(reason: str) -> None:
    warn_without_raising("parties-train-alone", reason, f"PyTorch parties train one by one, which is slower, because {reason}.")
