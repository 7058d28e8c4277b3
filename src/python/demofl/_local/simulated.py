"""Stand-ins for the trainers of a local run that are made for each call, or that work on an executor."""

from __future__ import annotations

import contextlib
import dataclasses
import pickle
import threading
from concurrent import futures
from typing import Any, Callable, Dict, NamedTuple, Optional, Tuple

from .._calls import CallKind
from .._command.program import POLL_SECONDS
from .._hooks import (
    DefersSaving, Enters, Evaluates, HasPartyState, client_object, inherits_state, resolve_again, says_it_evaluates, supports,
)
from .._serving.doubts import without_doubtful_scores
from .._serving.job_states import has_local_tensors
from .._serving.seeding import Seeded, seeded
from .._torch.opacus import private_steps_only
from .._user_code.state_file import dumps
from .._warnings import Notices, deliver, sent_to, warn
from ..trainer import Evaluation, Job, Parameters, Plan
from .data_digest import Digest, digest_of
from .made_states import MadeStates
from .module_turns import made_alone
from .parcels import Parcel

_NOTICES = "_demofl_notices"  # the attribute in which a worker's exception carries them


class Call(NamedTuple):
    """A call of a trainer's method. ``seeds`` says whether a repeatable plan may seed the global generators."""

    method: str
    parameters: Parameters
    plan: Plan
    seeds: bool

    def on(self, trainer: Any) -> Any:
        with self.seeding(0), private_steps_only():
            return without_doubtful_scores(getattr(trainer, self.method), self.parameters, self.plan)

    def seeding(self, stream: int) -> Any:
        return seeded(dataclasses.replace(self.plan, seed=self.plan.seed ^ stream)) if self.seeds else contextlib.nullcontext()


class Shipped(Seeded):
    """Sends a copy of the trainer to the executor for each call, and takes its state back. ``turn`` guards a shared module."""

    def __init__(self, trainer: Any, executor: futures.Executor, turn: Any) -> None:
        super().__init__(trainer)
        self._executor = executor
        self._turn = turn

    def describe(self, job: Job) -> Any:
        with self._turn:
            return self._trainer.describe(job)

    def _call(self, method: str, parameters: Parameters, plan: Plan) -> Any:
        with self._turn:
            trainer = dumps(self._trainer)
        answer, state = _submit(self._executor, _on_copy, Call(method, parameters, plan, True), trainer)
        with self._turn:
            if not _names_state(self._trainer):
                vars(self._trainer).update(state)
            elif state is not None:
                self._trainer.load_party_state(state)
            if supports(self._trainer, DefersSaving):
                self._trainer._save_state()
        return answer


class Maker:
    """Makes the parties' trainers by a function of their index. The first party's is kept, and describes all of them."""

    def __init__(
        self, make: Callable[[int], Any], first: Any, states: MadeStates, executor: Optional[futures.Executor], seeds: bool,
    ) -> None:
        self._first = first
        self.states = states
        self._executor = executor
        self._seeds = seeds
        self._make = make if executor is None else Parcel(dumps(make), is_reusable=True)
        self._describing = threading.Lock()
        self._job: Optional[Job] = None
        self._shapes: Any = None
        self._digests: Dict[int, Digest] = {0: digest_of(first)}

    def party(self, index: int) -> Any:
        """The stand-in for a party's trainer, which holds neither data nor a model."""
        return _Made(self._first, self, index)

    def describe(self, job: Job) -> Any:
        job = dataclasses.replace(job, party="")
        with self._describing:
            if job != self._job:
                self._shapes = self._first.describe(job)
                self._job = job
                resolve_again(self._first)
            return self._shapes

    def call(self, index: int, method: str, parameters: Parameters, plan: Plan) -> Any:
        job = self._job and dataclasses.replace(self._job, party=plan.party)
        kind = CallKind.of(plan)
        before = self.states.read(plan.party)
        earlier = None
        if before is None and inherits_state(self._first, kind):
            earlier = self.states.of_earlier_run(parameters, plan)
        arguments = (Call(method, parameters, plan, self._seeds), self._make, index, job, before or earlier, earlier is not None)
        answer, state, digest = _on_new(*arguments) if self._executor is None else _submit(self._executor, _on_new, *arguments)
        _check_examples(self._digests.setdefault(index, digest), digest)
        if state is not None and kind is not CallKind.EVALUATE:
            self.states.write(plan.party, state)
        return answer

    def make(self, index: int, plan: Plan) -> Any:
        """A party's new trainer without its state, in this process. None if its own call has to report a failure."""
        try:
            with Call("train", {}, plan, self._seeds).seeding(1):
                trainer = self._make(index)  # type: ignore[operator]
            digest = digest_of(trainer)
            _check_examples(self._digests.setdefault(index, digest), digest)
        except Exception:  # the user's code may raise anything
            return None
        return trainer

    def finish(self, party: str) -> None:
        """Gives the first party's trainer its state, which goes with the final model."""
        state = self.states.read(party)
        if state is not None:
            self._first.load_party_state(pickle.loads(state))


class _Made(Seeded):
    def __init__(self, first: Any, maker: Maker, index: int) -> None:
        super().__init__(first)
        self._maker = maker
        self._index = index

    def stateful(self) -> Any:
        """None, because the party's state is in the run's folder."""
        return None

    def describe(self, job: Job) -> Any:
        return self._maker.describe(job)

    def trainer_for(self, plan: Plan) -> Any:
        """A new one, which has not been checked against the job."""
        return self._maker.make(self._index, plan)

    def _call(self, method: str, parameters: Parameters, plan: Plan) -> Any:
        return self._maker.call(self._index, method, parameters, plan)


def _check_examples(first: Digest, now: Digest) -> None:
    """New training examples in each round may be meant, as with a stream or an augmentation."""
    remedy = "It is called for every round: split the data outside it, or with a generator that is seeded by the index."
    if now.validation != first.validation:
        raise ValueError(
            "the function trainer= gave this party other validation examples than in its earlier call, so they can mix with its "
            f"training data, and the rounds' figures cannot be compared. {remedy}")
    if now.training != first.training:
        warn("trainer-data-changes", "", f"The function trainer= gave a party other training examples than in its earlier call. {remedy}")


def _on_new(
    call: Call, make: Any, index: int, job: Optional[Job], state: Optional[bytes], is_of_earlier_run: bool,
) -> Tuple[Any, Optional[bytes], Digest]:
    """The answer of a new trainer, its state afterwards, and the digest of its data."""
    def new() -> Any:
        with call.seeding(1):
            return (make.open() if isinstance(make, Parcel) else make)(index)

    with made_alone(new) as trainer, contextlib.ExitStack() as stack:
        if supports(trainer, Enters):
            stack.enter_context(trainer)
        digest = digest_of(trainer)
        if call.method == "evaluate" and not _has_validation(trainer):
            return Evaluation(0.0, 0, 0), None, digest
        if job is not None:
            trainer.describe(job)
        has_state = supports(trainer, HasPartyState)
        if not has_state:
            return call.on(trainer), None, digest
        if (initial := trainer.party_state()) is not None:
            # The function may give the same module to every party, and a party's first round must not start from another's state.
            stack.callback(trainer.load_party_state, pickle.loads(dumps(initial)))
        if state is not None or initial is not None:
            trainer.load_party_state(initial if state is None else pickle.loads(state))
        if is_of_earlier_run and job is not None:
            trainer.describe(job)  # or it could take this run's first round for a repeat of the earlier run's last
        answer = call.on(trainer)
        after = trainer.party_state()
        if isinstance(answer, Evaluation) and answer.untrained_local is None and state is None and initial is not None:
            answer = dataclasses.replace(answer, untrained_local=has_local_tensors(trainer))
        state = None if after is None else dumps(after)
    return answer, state, digest


def _has_validation(trainer: Any) -> bool:
    declared = says_it_evaluates(trainer)
    return supports(trainer, Evaluates) if declared is None else declared


def _on_copy(call: Call, pickled: bytes) -> Tuple[Any, Any]:
    """The answer of a trainer's copy, and its state afterwards."""
    trainer = pickle.loads(pickled)
    # Its files may be on another machine.
    with trainer._unsaved() if supports(trainer, DefersSaving) else contextlib.nullcontext():
        answer = call.on(trainer)
    return answer, trainer.party_state() if _names_state(trainer) else vars(trainer)


def _names_state(trainer: Any) -> bool:
    """An inherited ``party_state`` does not know the attributes of a user's subclass or of a Flower client, so all of them return."""
    kind = type(trainer)
    if client_object(trainer) is not None:
        return False
    return supports(kind, HasPartyState) and ("party_state" in vars(kind) or kind.__module__.startswith("demofl."))


def _submit(executor: futures.Executor, function: Callable[..., Any], call: Call, source: Any, *arguments: Any) -> Any:
    """Everything travels pickled, so that a worker thread also gets copies. ``source`` is the trainer, or the function that makes it."""
    detached = call._replace(parameters={}, plan=dataclasses.replace(call.plan, cancelled=bool))
    future = executor.submit(_work, function, Parcel(pickle.dumps(call.parameters)), source, pickle.dumps((detached, *arguments)))
    try:
        while not futures.wait([future], POLL_SECONDS).done:
            call.plan.check()
    finally:
        future.cancel()
    if (error := future.exception()) is not None:
        deliver(*(notice._replace(may_raise=False) for notice in vars(error).pop(_NOTICES, ())))
    result, notices = pickle.loads(future.result())
    deliver(*notices)
    return result


def _work(function: Callable[..., Any], model: Parcel, source: Any, arguments: bytes) -> bytes:
    notices = Notices()
    try:
        with sent_to(notices.add):
            call, *others = pickle.loads(arguments)
            result = function(call._replace(parameters=model.open()), source, *others)
    except Exception as error:
        vars(error)[_NOTICES] = notices
        raise
    return dumps((result, notices))


def warn_if_forking(executor: Optional[futures.Executor]) -> None:
    """A process pool forks at its first task, when gRPC is already running. One that has its workers is safe."""
    context = getattr(executor, "_mp_context", None)
    if context is not None and context.get_start_method() == "fork" and not getattr(executor, "_processes", None):
        warn(
            "executor-forks", "",
            "The executor forks its workers, which gRPC does not survive, so the run can hang or crash. "
            'Create it with mp_context=multiprocessing.get_context("spawn").')
