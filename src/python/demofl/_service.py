"""The gRPC service: what arrives, what the trainer is asked, and what goes back."""

from __future__ import annotations

import contextlib
import inspect
import json
import logging
import math
import threading
import traceback
from typing import Iterator, Optional

import grpc

from . import _messages as wire
from . import _vectors
from ._calls import CallKind
from ._hooks import (
    ClipsGradients, Evaluates, IgnoresWarnings, resolve_again, says_it_evaluates, standardizes, supports, takes_turns, trains,
)
from ._serving import transport as _transport
from ._serving.doubts import without_doubtful_scores
from ._serving.failures import ONLY_EVALUATES, NoExamples, NotFinite, is_ours, reason_of, step_of
from ._serving.held_models import TRAINED
from ._serving.ignored_keys import read_by
from ._serving.job_states import KEPT_RUNS, JobStates
from ._serving.seeding import Seeded
from ._serving.summary import parts_of, summary_of
from ._serving.unchanged import ChangeCheck
from ._torch.opacus import private_steps_only
from ._warnings import JobWarnings, sent_to, warn_without_raising
from .scores import Scores
from .trainer import Evaluation, GradientSum, Job, JobRefused, Plan, Trainer, TrainingCancelled, Update

TRAINER = "demofl.v1.Trainer"
HEALTH = "grpc.health.v1.Health"

_log = logging.getLogger("demofl")
_POLL_SECONDS = 0.1


class TrainerService:
    """Serves one trainer, one call to it at a time. A call that waits for another's end gives up when its own deadline passes."""

    def __init__(self, trainer: Trainer, warnings: Optional[JobWarnings] = None) -> None:
        self._trainer = trainer
        self._turn = threading.Lock()
        self._logged = set()
        self._stateful = trainer.stateful() if isinstance(trainer, Seeded) else trainer
        self._states = JobStates.of(self._stateful)
        self._accepted = None  # the request for the job that the trainer has last accepted
        self._warnings = warnings or JobWarnings()
        self._change = ChangeCheck()

    @property
    def _measures(self) -> bool:
        return standardizes(self._trainer)

    @property
    def _evaluates(self) -> bool:
        if not supports(self._trainer, Evaluates):
            return False
        declared = says_it_evaluates(self._trainer)
        if declared is not None:
            return declared
        # A trainer may have an unrelated method of this name, such as evaluate(x, y).
        if list(inspect.signature(self._trainer.evaluate).parameters)[1:2] in (["plan"], ["_plan"], ["_"]):
            return True
        with sent_to(self._add_notice):
            warn_without_raising(
                "trainer-method-unused", "evaluate",
                "the trainer's evaluate() is not evaluate(parameters, plan) and is not called; set its attribute evaluates to decide")
        return False

    def handlers(self) -> tuple:
        """For ``grpc.Server.add_generic_rpc_handlers``."""
        train = grpc.stream_stream_rpc_method_handler(
            self.train, request_deserializer=wire.TrainRequest.FromString, response_serializer=wire.TrainReply.SerializeToString)
        methods = {
            "Describe": _unary(self.describe, wire.DescribeRequest, wire.TrainerDescription),
            "Train": train,
            "TrainShared": train,
        }
        health = {"Check": _unary(self.check, wire.HealthCheckRequest, wire.HealthCheckResponse)}
        return (grpc.method_handlers_generic_handler(TRAINER, methods), grpc.method_handlers_generic_handler(HEALTH, health))

    def check(self, request, context):
        """gRPC health checking: this service serves as long as it answers."""
        if request.service not in ("", TRAINER):
            context.abort(grpc.StatusCode.NOT_FOUND, f"'{request.service}' is not served here")
        return wire.HealthCheckResponse(status=wire.SERVING)

    def describe(self, request, context):
        """What the trainer says to the federation's job."""
        job = _job_of(request, _vectors.shapes_of(request.tensors))
        with self._turn_of(context):
            try:
                shapes = self._describe(job, request)
                evaluates = self._evaluates
            except JobRefused as refusal:
                return self._with_diagnostics(wire.TrainerDescription(objection=str(refusal) or "it gave no reason"))
            except Exception as error:  # the user's code may raise anything
                self._fail(context, job.party, "describing the trainer", error)
        # Arrays go by their names: an order of its own is no difference.
        names = [name for name in job.tensors if name in (shapes or {})]
        names += [name for name in shapes or {} if name not in job.tensors]
        return self._with_diagnostics(wire.TrainerDescription(
            tensors=[wire.Tensor(name=name, dimensions=shapes[name]) for name in names], statistics=self._measures,
            evaluates=evaluates, per_example=supports(self._trainer, ClipsGradients),
            kept_jobs=KEPT_RUNS if takes_turns(self._stateful) else 0))

    def train(self, requests, context) -> Iterator:
        """One round: the header and W_t in, W_i and the summary out."""
        first = next(requests, wire.TrainRequest())
        if first.WhichOneof("part") != "header":
            context.abort(grpc.StatusCode.INVALID_ARGUMENT, "the call must begin with a header")
        try:
            with _transport.of(first.header, requests) as transport:
                yield from self._round(first.header, transport, context)
        except _transport.NoWindow as error:
            context.abort(grpc.StatusCode.UNIMPLEMENTED, str(error))
        except _vectors.VectorError as error:
            context.abort(grpc.StatusCode.INVALID_ARGUMENT, str(error))

    def _round(self, header, transport, context) -> Iterator:
        shapes = _vectors.shapes_of(header.tensors)
        parameters = yield from transport.receive(shapes)
        plan = _plan_of(header, context)
        kind = CallKind.of(plan)
        if kind.returns_evaluation:
            summary, scores = self._evaluated(parameters, header, plan, context)
            for part in () if scores is None else parts_of(scores):
                yield wire.TrainReply(scores=part)
            yield wire.TrainReply(summary=self._with_diagnostics(summary))
            return
        if kind is CallKind.STATISTICS and not self._measures:
            context.abort(grpc.StatusCode.FAILED_PRECONDITION, f"this trainer does not measure columns (stage '{header.plan.stage}')")
        summary, buffers = self._trained(parameters, shapes, header, plan, context)
        yield from transport.send(buffers)
        yield wire.TrainReply(summary=self._with_diagnostics(summary))

    def _with_diagnostics(self, reply):
        for found in self._warnings.for_node():
            reply.diagnostics.add(code=found.code, subject=found.subject, text=found.text, is_note=found.severity == "note")
        return reply

    def _add_notice(self, notice):
        self._warnings.add(notice.ignoring(self._ignored_by_trainer()))

    def _ignored_by_trainer(self):
        return self._trainer._ignored_warnings() if supports(self._trainer, IgnoresWarnings) else ()

    def _describe(self, job, request):
        self._warnings.begin(job)
        self._change.begin(job)
        self._accepted = None
        self._states.note_commit(request.last_run, request.last_model_sha256)
        kind = CallKind.of_job(job)
        start = request.start_sha256
        if kind.trains:
            if not trains(self._trainer):
                raise JobRefused(ONLY_EVALUATES)
            start = self._origin_of(start)
        self._states.begin(self._stateful, request.run, start, kind)
        self._states.check_evaluated()
        self._states.is_start_trained = request.start_is_trained or start in TRAINED
        shapes = self._trainer.describe(job)
        resolve_again(self._trainer)
        resolve_again(self._stateful)
        self._states.remember_offered(self._stateful)
        self._accepted = request
        return shapes

    def _origin_of(self, start):
        return start

    def _prepare(self, parameters, header, plan):
        """Describes the round's job if the trainer has restarted, has missed that call, or has served another job since."""
        plan.check()
        self._states.end_if_restarted(plan)
        request = header.job if header.HasField("job") else self._accepted
        if request is not None and not (self._accepted is not None and self._states.is_in(request.run)):
            self._describe(_job_of(request, _vectors.shapes_of(header.tensors)), request)
        self._states.load_personal(self._stateful, parameters, plan)
        self._states.load_resumed(self._stateful, plan)
        self._states.note_round(parameters, plan)

    def _evaluated(self, parameters, header, plan, context):
        if not self._evaluates:
            context.abort(grpc.StatusCode.FAILED_PRECONDITION, "this trainer has no validation data (stage 'evaluation')")
        with self._turn_of(context):
            try:
                self._prepare(parameters, header, plan)
                with self._states.watching(self._stateful):
                    evaluation = without_doubtful_scores(self._trainer.evaluate, parameters, plan)
                if not isinstance(evaluation, Evaluation):
                    raise TypeError(f"evaluate() must return a demofl.Evaluation, not {type(evaluation).__name__}")
                scores = evaluation.scores if plan.wants_scores else None
                if scores is not None and not isinstance(scores, Scores):
                    raise TypeError(f"an Evaluation's scores must be a demofl.Scores, not {type(scores).__name__}")
                self._states.store(self._stateful, plan)
                summary = summary_of(evaluation)
                summary.untrained_local = self._states.review_validation(evaluation.untrained_local, plan)
                return self._checked({}, summary), scores
            except TrainingCancelled as error:
                context.abort(grpc.StatusCode.CANCELLED, str(error))
            except Exception as error:  # likewise
                self._fail(context, plan.party, step_of(plan), error)

    def _trained(self, parameters, shapes, header, plan, context):
        with self._turn_of(context):
            try:
                self._prepare(parameters, header, plan)
                if CallKind.of(plan) is CallKind.GRADIENTS:
                    with self._states.watching(self._stateful):
                        summed = self._trainer.clipped_gradients(parameters, plan)
                    if not isinstance(summed, GradientSum):
                        raise TypeError(f"clipped_gradients() must return a demofl.GradientSum, not {type(summed).__name__}")
                    summary = wire.TrainSummary(sample_count=summed.dataset_size, per_example=True)
                    buffers = _vectors.buffers_of(summed.gradients, shapes)
                    lost = {} if summed.not_finite is None else {summed.not_finite: math.nan}
                    return self._checked({**summed.gradients, **lost}, summary), buffers
                self._change.before(parameters, plan)
                with self._states.watching(self._stateful):
                    update = without_doubtful_scores(self._update, parameters, plan)
                if not isinstance(update, Update):
                    raise TypeError(f"train() must return a demofl.Update, not {type(update).__name__}")
                buffers = _vectors.buffers_of(update.parameters, shapes)
                self._change.after(update, plan, ignored=[*self._warnings.ignored, *self._ignored_by_trainer()])
                self._states.note_update(self._stateful)
                self._states.store(self._stateful, plan)
                summary = summary_of(update)
                summary.untrained_local = summary.held_out and self._states.review_validation(update.untrained_local, plan)
                return self._checked(update.parameters, summary), buffers
            except TrainingCancelled as error:
                context.abort(grpc.StatusCode.CANCELLED, str(error))
            except Exception as error:  # likewise
                self._fail(context, plan.party, step_of(plan), error)

    def _update(self, parameters, plan):
        """This package's trainers know which job keys they ignore. For any other, the fields that it reads tell."""
        train = self._trainer.train
        if str(getattr(train, "__module__", "")).startswith("demofl."):
            return train(parameters, plan)
        with read_by("the trainer's train()", plan) as tracked, private_steps_only():
            return train(parameters, tracked)

    def _checked(self, tensors, summary):
        """Values are left to the node, because only it knows whether differential privacy forbids declining the round."""
        return summary

    @contextlib.contextmanager
    def _turn_of(self, context):
        while not self._turn.acquire(timeout=_POLL_SECONDS):
            if not context.is_active():
                context.abort(grpc.StatusCode.CANCELLED, "the trainer was still busy with an earlier round")
        try:
            with sent_to(self._add_notice):
                yield
        finally:
            self._turn.release()

    def _fail(self, context, party: str, what: str, error: Exception) -> None:
        """Logs an exception once for each place that raises it, and not again in every round."""
        place = (party, type(error), *((frame.f_code, line) for frame, line in traceback.walk_tb(error.__traceback__)))
        if place not in self._logged:
            self._logged.add(place)
            _log.error("The trainer of %s failed (%s): %s", party, what, reason_of(error), exc_info=None if is_ours(error) else error)
        if isinstance(error, (NoExamples, NotFinite)):
            context.set_trailing_metadata((("demofl-cause", error.cause),))
        context.abort(grpc.StatusCode.INTERNAL, f"{what}: {reason_of(error)}")


def _unary(method, request, response):
    return grpc.unary_unary_rpc_method_handler(method, request_deserializer=request.FromString, response_serializer=response.SerializeToString)


def _job_of(request, shapes) -> Job:
    return Job(
        request.party, request.model, shapes, request.per_example, tuple(request.averaging_keys), run=request.run,
        keys=tuple(request.given_keys) if request.knows_given_keys else None, frozen_fingerprint=request.frozen_fingerprint,
        only_evaluates=request.only_evaluates)


def _plan_of(header, context) -> Plan:
    plan = header.plan
    return Plan(
        party=header.party, round=header.round, epochs=plan.epochs, batch_size=plan.batch_size, learning_rate=plan.learning_rate,
        momentum=plan.momentum, weight_decay=plan.weight_decay, proximal=plan.proximal, seed=plan.seed, stage=plan.stage or "training",
        cancelled=lambda: not context.is_active(), index=plan.index, rounds=plan.rounds, config=_config_of(plan.config, context),
        sample_rate=plan.sample_rate, clip=plan.clip, repeatable=plan.repeatable, run=header.job.run,
        only_evaluates=header.job.only_evaluates, wants_scores=header.job.wants_scores, trained_before=plan.trained_before)


def _config_of(text: str, context) -> dict:
    try:
        config = json.loads(text or "{}")
    except ValueError:
        config = None
    if not isinstance(config, dict):
        context.abort(grpc.StatusCode.INVALID_ARGUMENT, "the plan's config is not a JSON object")
    return config
