"""Serves the trainers of a simulation. A party gets its service when a round first draws it."""

from __future__ import annotations

import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Dict, Generator, Iterable, Iterator, List, Mapping, Optional

from .. import _vectors
from .._warnings import sent_to
from ..trainer import Parameters, Shape
from .batches import Aborted, BatchServer, Call, Context, Reply
from .host import CONCURRENT_CALLS, LocalHost


class SimulationHost(LocalHost):
    """A host that answers the batches of ``demofl simulate``, with the services that answer a node."""

    command = "simulate"

    def __init__(self, *, together: bool, **of_host: Any) -> None:
        super().__init__(**of_host)
        self._may_join = together and not self._calls_overlap
        self._joint: Any = None
        self._stand_ins: Mapping[str, Any] = {}
        self._services: Dict[str, Any] = {}
        self._threads: Optional[ThreadPoolExecutor] = None

    def offer_all(self, stand_ins: Mapping[str, Any]) -> str:
        self._stand_ins = stand_ins
        self.callback(lambda: self._release(list(self._services.values()), self.trainers, self.held))
        if self._calls_overlap:
            self._threads = ThreadPoolExecutor(CONCURRENT_CALLS, thread_name_prefix="demofl")
            self.callback(self._threads.shutdown, wait=False, cancel_futures=True)
        if self._may_join and "demofl.pytorch" in sys.modules:
            from .joint_calls import JointCalls  # it imports PyTorch
            self._joint = JointCalls(stand_ins.__getitem__, self.held)
        self._server = BatchServer(self._address(), self._answer_all, self._record_failure)
        self.callback(self._server.close)
        self.options = [f"--trainer-host={self._server.address}"]
        return "trainer:in-process"

    def _answer_all(self, calls: List[Call]) -> Iterable[Reply]:
        if self._threads is not None:
            return self._threads.map(self._answer, calls)
        if self._joint is None or self._joint.is_hopeless:
            return map(self._answer, calls)
        assert self._turn is not None
        with self._turn, sent_to(self.warnings.add):
            if calls[0].model is None:
                return [self._joint.describe(call, self._answer) for call in calls]
            replies = self._joint.train(calls, Context(self._server))
        return (replies.get(call.message.party) or self._answer(call) for call in calls)

    def _answer(self, call: Call) -> Reply:
        if not self._server.is_active():
            raise EOFError
        party = call.message.party
        if party not in self._services:
            self._services[party] = self._service_of(self._stand_ins[party], party, self.held)
        service = self._services[party]
        try:
            if call.model is None:
                return Reply(service.describe(call.message, Context(self._server)).SerializeToString())
            vectors = _Handover(call.model)
            *_, last = service._round(call.message, vectors, Context(self._server))
            return Reply(last.summary.SerializeToString(), vectors.answer)
        except Aborted as failure:
            return failure.reply

    def _record_failure(self, error: BaseException) -> None:
        if self._server.is_active():
            self.failures.append(("a party", "in a simulated round", error))


class _Handover:
    """The transport of a call whose model has arrived with it."""

    def __init__(self, model: bytes) -> None:
        self._model = model
        self.answer: List[memoryview] = []

    def receive(self, shapes: Mapping[str, Shape]) -> Generator[Any, None, Parameters]:
        yield from ()
        return _vectors.unpack([self._model], shapes)

    def send(self, buffers: Iterable[memoryview]) -> Iterator[Any]:
        self.answer = list(buffers)
        yield from ()
