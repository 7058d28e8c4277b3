"""Everything that a trainer may have beyond :class:`~demofl.Trainer`. No other module probes a trainer.

The protocols are structural, so a trainer inherits from none, and a wrapper may forward them with ``__getattr__``. Names with an
underscore are for this package's own trainers.
"""

from __future__ import annotations

import contextlib
import enum
import functools
import inspect
import weakref
from typing import TYPE_CHECKING, Any, Callable, Collection, ContextManager, Dict, Iterable, Mapping, Optional, Protocol, Tuple, TypeVar

from ._calls import CallKind
from .trainer import Evaluation, GradientSum, Job, Parameters, Plan

if TYPE_CHECKING:
    from typing_extensions import TypeGuard

Hook = TypeVar("Hook")


class Evaluates(Protocol):
    def evaluate(self, parameters: Parameters, plan: Plan) -> Evaluation:
        """Measures a model on the party's validation data."""


class ClipsGradients(Protocol):
    def clipped_gradients(self, parameters: Parameters, plan: Plan) -> GradientSum:
        """Answers a round with differential privacy per record."""


class Enters(Protocol):
    def __enter__(self) -> Any:
        """Precedes every other call."""

    def __exit__(self, *failure: Any) -> Any:
        """Follows the last call, and cannot suppress a run's failure."""


class SavesStart(Protocol):
    def save_start(self, path: str) -> None:
        """Writes the model as a job's start file."""


class HasJobDefaults(Protocol):
    def job_defaults(self) -> Mapping[str, Any]:
        """Job keys that apply unless the caller sets them."""


class LoadsResult(Protocol):
    def load_result(self, parameters: Parameters) -> None:
        """Takes the final model."""


class HasPartyState(Protocol):
    def party_state(self) -> Any:
        """The state that lasts from round to round, or None."""


class LoadsPartyState(Protocol):
    def load_party_state(self, state: Any) -> None:
        """Returns to a state that ``party_state`` gave."""


class HasLocalTensors(Protocol):
    def local_tensors(self) -> Parameters:
        """The tensors that stay with this party."""


class ComparesTensors(Protocol):
    def _with_own_tensors(self, job: Job) -> str:
        """The job's ``frozen_fingerprint``, with this trainer's tensors that it does not cover."""


class KeepsState(Protocol):
    def keep_state(self, path: Optional[str], resume: bool) -> None:
        """Keeps the party's state in a local run's file, and reads it first on a resume. None ends that."""


class DefersSaving(Protocol):
    def _unsaved(self) -> ContextManager[None]:
        """Suspends writing the state's file, in a copy on an executor."""

    def _save_state(self) -> None:
        """Writes that file, once the copy's state has returned."""


class NotesResume(Protocol):
    def _note_resume(self) -> None:
        """Learns that it has got its state of a resumed run."""


class HasJobState(Protocol):
    def _job_state(self) -> Any:
        """Replaces ``party_state`` as the state that is kept apart for each job."""

    def _load_job_state(self, state: Any) -> None:
        """Returns to such a state."""

    def _keeps_local_tensors(self) -> bool:
        """Whether that state has local tensors."""


class LoadsCommitted(Protocol):
    def _load_committed(self, parameters: Parameters, rounds: Optional[int]) -> None:
        """Takes the last committed model of a run that ended early. Such a trainer also stops a cancelled call after one batch."""


class HasStartMetadata(Protocol):
    def _start_metadata(self, arrays: Parameters) -> Dict[str, str]:
        """The metadata for a start file of these arrays."""


class HasStartBuffers(Protocol):
    def _start_buffers(self, arrays: Parameters) -> Parameters:
        """The buffers that a start file needs beside these arrays."""


class HasChecksums(Protocol):
    def _checksums(self, names: Iterable[str]) -> Dict[str, int]:
        """Checksums of these tensors, as the model holds them."""


class HasExamples(Protocol):
    def _examples(self) -> Tuple[Any, ...]:
        """The training and validation data."""


class TakesKeys(Protocol):
    def _take_keys(self, keys: Iterable[str]) -> None:
        """Takes the names of the job keys that the caller of a local run gave."""


class NamesMetrics(Protocol):
    def _metric_names(self) -> Collection[str]:
        """The metrics that it will report."""


class NamesUnusedKeys(Protocol):
    def _unused_keys(self) -> Collection[str]:
        """The job keys that have no effect on it."""


class KeepsPenalty(Protocol):
    def _warn_of_kept_penalty(self) -> None:
        """Warns if it has a penalty although ``weight-decay`` is 0."""


class IgnoresWarnings(Protocol):
    def _ignored_warnings(self) -> Collection[str]:
        """The codes that its owner expects of it."""


class Lifetime(enum.Enum):
    """How long a trainer's state lasts, as its attribute ``_state_lifetime`` says."""

    RUN = enum.auto()
    MODEL = enum.auto()  # also in a job that starts from the run's result; the default
    PROCESS = enum.auto()  # like MODEL, but the trainer begins anew whenever it is entered
    FILE = enum.auto()  # in every job, because the owner has named a file


_resolved: Dict[int, Dict[object, bool]] = {}


def supports(trainer: object, hook: Callable[..., Hook]) -> TypeGuard[Hook]:
    """Whether the trainer has the methods of the protocol ``hook``. The answer is kept until :func:`resolve_again`."""
    answers = _resolved.get(id(trainer))
    if answers is None:
        answers = {}
        with contextlib.suppress(TypeError):  # without a weak reference, its id could pass to another object unnoticed
            weakref.finalize(trainer, _resolved.__delitem__, id(trainer))
            _resolved[id(trainer)] = answers
    if hook not in answers:
        answers[hook] = all(callable(getattr(trainer, name, None)) for name in methods_of(hook))
    return answers[hook]


def resolve_again(trainer: object) -> None:
    """Forgets the answers. A trainer may have gained methods while its owner had it, in ``__enter__``, or in ``describe``."""
    if id(trainer) in _resolved:
        _resolved[id(trainer)] = {}


@functools.lru_cache(maxsize=None)
def methods_of(hook: object) -> Collection[str]:
    return [name for name, member in vars(hook).items() if inspect.isfunction(member) and member.__module__ != "typing"]


def is_trainer(party: object) -> bool:
    describes, *works = (callable(getattr(party, name, None)) for name in ("describe", "train", "evaluate"))
    return not isinstance(party, type) and describes and any(works)


def is_strategy(served: object) -> bool:
    return hasattr(served, "step") and not hasattr(served, "train")


def is_factory(served: object) -> bool:
    """Whether it must be called to get a trainer or a strategy."""
    return isinstance(served, type) or not (hasattr(served, "train") or hasattr(served, "step") or is_trainer(served))


# The optional attributes, with their defaults. They are read at each use, because a trainer may change their values.

def standardizes(trainer: object) -> bool:
    """Whether it measures columns in the stages before training."""
    return bool(getattr(trainer, "standardizes", False))


def trains(trainer: object) -> bool:
    """False if it only evaluates."""
    return hasattr(trainer, "train") or supports(trainer, ClipsGradients)


def says_it_evaluates(trainer: Any) -> Optional[bool]:
    """Whether it has validation data; None if it does not say."""
    return bool(trainer.evaluates) if hasattr(trainer, "evaluates") else None


def model_of(trainer: object, default: object = None) -> Any:
    """The model that it trains, which several trainers may share."""
    return getattr(trainer, "model", default)


def stateless_model(trainer: object) -> Any:
    """Its model, if loading a result into it does all that the trainer's own ``load_result`` would; otherwise None."""
    return getattr(trainer, "_stateless_model", None)


def state_lifetime(trainer: object) -> Lifetime:
    return getattr(trainer, "_state_lifetime", Lifetime.MODEL)


def inherits_state(trainer: object, kind: CallKind) -> bool:
    """Whether it takes the state of the earlier run that made the job's model."""
    return kind is CallKind.EVALUATE or state_lifetime(trainer) is not Lifetime.RUN


def client_object(trainer: object) -> Any:
    """The Flower client whose attributes are its state, or None."""
    return getattr(trainer, "_client_object", None)


def state_holder(trainer: object) -> Any:
    """Flower makes new clients for each run, so a client object's attributes are its trainer's state."""
    client = client_object(trainer)
    return trainer if client is None else client


def needs_state_file(trainer: Any) -> bool:
    """Whether it has a ``party_state`` that no ``keep_state`` of its own stores."""
    if not supports(trainer, HasPartyState):
        return False
    has_own_state = not _is_ours(trainer.party_state)
    if not supports(trainer, LoadsPartyState):
        return False
    return not supports(trainer, KeepsState) or (has_own_state and _is_ours(trainer.keep_state))


def takes_turns(trainer: Any) -> bool:
    """Whether other jobs may come between two of its rounds. Unless it says so, all its state must be in ``party_state``."""
    if state_lifetime(trainer) in (Lifetime.PROCESS, Lifetime.FILE):
        return False
    if hasattr(trainer, "takes_turns"):
        return bool(trainer.takes_turns)
    keeps_state = supports(trainer, HasPartyState) and supports(trainer, LoadsPartyState)
    if client_object(trainer) is not None or not keeps_state:
        return False
    # A subclass with its own train() may have state that the inherited party_state() lacks.
    return _is_ours(trainer.train) or not _is_ours(trainer.party_state)


def _is_ours(method: object) -> bool:
    return inspect.ismethod(method) and str(method.__module__).startswith("demofl.")


def trains_a_clone(trainer: object) -> bool:
    """Whether the model that it was given is meant to stay unchanged."""
    return getattr(trainer, "_trains_a_clone", False)
