"""The gRPC service of a strategy: the model and the parties' mean in, the next model out."""

from __future__ import annotations

import itertools
import logging
import re
import threading
from typing import Any, Iterator

import grpc

from .. import _messages as wire
from .. import _vectors
from ..strategy import Round, Strategy
from .failures import reason_of

STRATEGY = "demofl.v1.Strategy"

_SUMS = "round_sums."
_log = logging.getLogger("demofl")


class StrategyService:
    """Serves one strategy, one round at a time."""

    def __init__(self, strategy: Strategy) -> None:
        self._strategy = strategy
        self._turn = threading.Lock()

    def handlers(self) -> tuple:
        """For ``grpc.Server.add_generic_rpc_handlers``."""
        step = grpc.stream_stream_rpc_method_handler(
            self.step, request_deserializer=wire.StepRequest.FromString, response_serializer=wire.StepReply.SerializeToString)
        return (grpc.method_handlers_generic_handler(STRATEGY, {"Step": step}),)

    def step(self, requests: Iterator[Any], context: grpc.ServicerContext) -> Iterator[Any]:
        """One round: the header, W_t and the mean in, W_{t+1} and the strategy's state out."""
        first = next(requests, wire.StepRequest())
        if first.WhichOneof("part") != "header":
            context.abort(grpc.StatusCode.INVALID_ARGUMENT, "the call must begin with a header")
        shapes = _vectors.shapes_of(first.header.tensors)
        round_ = _round_of(first.header)
        # The two vectors are concatenated, so the second one's tensors need distinct names.
        both = {**shapes, **{f"mean of {name}": shape for name, shape in shapes.items()}}
        try:
            vectors = _vectors.unpack((request.piece for request in requests), both)
        except _vectors.VectorError as error:
            context.abort(grpc.StatusCode.INVALID_ARGUMENT, str(error))
        zeros = {name: vectors[name] for name in shapes if name.startswith(_SUMS)}
        model = {name: vectors[name] for name in shapes if name not in zeros}
        mean = {name: vectors[f"mean of {name}"] for name in model}
        round_.sums = {name.removeprefix(_SUMS): vectors[f"mean of {name}"] for name in zeros}
        with self._turn:
            try:
                pieces = _vectors.pack({**self._strategy.step(model, mean, round_), **zeros}, shapes)
                summary = _memory_of(round_)
            except Exception as error:  # the user's code may raise anything
                self._failed(round_.number, error)
                context.abort(grpc.StatusCode.INTERNAL, reason_of(error))
        yield from itertools.chain((wire.StepReply(piece=piece) for piece in pieces), [wire.StepReply(summary=summary)])

    def _failed(self, number: int, error: Exception) -> None:
        _log.error("the step of round %d failed", number, exc_info=error)


def _round_of(header: Any) -> Round:
    return Round(
        number=header.round, model=header.model, asked=[node.hex() for node in header.asked], parties=header.parties,
        examples=header.examples, evaluated=header.evaluated, loss=header.loss, accuracy=header.accuracy,
        weights={entry.name or entry.node.hex(): entry.weight for entry in header.memory.weights}, memory=header.memory.own,
        buffers=list(header.buffers), names=list(header.names))


def _memory_of(round_: Round) -> Any:
    weights = [_weight_of(party, float(weight)) for party, weight in round_.weights.items()]
    return wire.StrategyMemory(weights=weights, own=round_.memory)


def _weight_of(party: Any, weight: float) -> Any:
    if not isinstance(party, str) or not party:
        raise TypeError(f"round.weights has the key {party!r}; use the parties' names, as in round.names")
    if re.fullmatch("[0-9a-fA-F]{64}", party):
        return wire.NodeWeight(node=bytes.fromhex(party), weight=weight)
    return wire.NodeWeight(name=party, weight=weight)
