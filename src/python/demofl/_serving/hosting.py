"""Makes this process's trainers and DataFrames available to nodes on the same machine."""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import os
import re
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Any, Callable, Dict, Iterable, List, Optional, Tuple

import grpc

from .._calls import CallKind
from .._command.settings import is_path
from .._flower.clients import is_a
from .._hooks import Enters, LoadsCommitted, LoadsResult, is_trainer, resolve_again, stateless_model, supports
from .._service import TrainerService
from .._tables import frames
from .._tables.stale_copies import in_use, remove_stale
from .._warnings import JobWarnings, Notice, warn
from ..errors import Error
from ..flower import FlowerTrainer
from ..serving import _listen
from ..trainer import Parameters
from .failures import reason_of, require_finite
from .held_models import HeldModel
from .job_states import JobStates
from .seeding import Seeded
from .summary import warn_of_unlisted

_MAX_SOCKET_PATH = 100
_CANCEL_SECONDS = 5
_BATCH_SECONDS = 60


def is_table(data: Any) -> bool:
    return is_path(data) or frames.is_frame(data)


def as_trainer(party: Any, index: int, count: int) -> Any:
    """The trainer for party ``index`` of ``count``."""
    if is_a(party, "ClientApp"):
        return FlowerTrainer(party, node_config={"partition-id": index, "num-partitions": count})
    if is_a(party, "NumPyClient", "Client"):
        return FlowerTrainer(party)
    resolve_again(party)
    if not is_trainer(party):
        raise TypeError(
            f"party {index + 1} of {count} is a {type(party).__name__}; give a table's path, a DataFrame, "
            "or a trainer such as demofl.pytorch.PyTorchTrainer(model, dataset, loss)")
    return party


class Host(contextlib.ExitStack):
    """Owns a private temporary folder, with the sockets of trainers and the copies of DataFrames."""

    def __init__(self, *, parallel: bool = True, accept_failures: bool = True, warnings: Optional[JobWarnings] = None) -> None:
        super().__init__()
        self.warnings = warnings or JobWarnings()
        self._is_local_run = not accept_failures
        self.trainers: List[Any] = []
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="demofl-")))
        self.enter_context(in_use(self.folder))
        remove_stale()
        self._turn = None if parallel else threading.RLock()
        """Guards the modules that trainers may share; None if they share none."""
        self._calls_overlap = parallel
        """If not, each call holds the turn from its start to its end."""
        self._accept_failures = accept_failures
        self.failures: List[Tuple[str, str, BaseException]] = []  # party, step and exception
        self._numbers = itertools.count(1)
        self._frame_names: Dict[str, str] = {}  # by the path of the copy
        self._deadline = 0.0
        self.held = HeldModel()
        """Of a local run's trainers, or of a node's first trainer."""

    def offer(self, data: Any, name: str, index: int = 0, count: int = 1) -> str:
        """A table's path or ``trainer:ADDRESS``, as ``--party`` and ``--dataset`` take them."""
        if is_table(data):
            return self.table(data)
        held = HeldModel() if self.trainers else self.held
        trainer = self.adopt(as_trainer(data, index, count))
        service = self._service_of(self.stand_in(trainer), name, held)
        self.callback(self._release, [service], [trainer], held)
        return self._serve(service)

    def adopt(self, trainer: Any) -> Any:
        """Enters a trainer that is a context manager, and lists it in ``trainers``."""
        if supports(trainer, Enters) and not any(trainer is other for other in self.trainers):
            self.enter_context(trainer)
            resolve_again(trainer)
        JobStates.of(trainer).offer(trainer)
        self.trainers.append(trainer)
        return trainer

    def stand_in(self, trainer: Any) -> Any:
        """The object that a node's calls go to."""
        return trainer if self._turn is None else Seeded(trainer)  # concurrent trainers would draw from each other's seeds

    def load_result(self, parameters: Parameters) -> None:
        """Gives the final model to the trainers that take one."""
        self.held.result = parameters
        loaded = None
        for trainer in self.trainers:
            if supports(trainer, LoadsResult) and (loaded is None or stateless_model(trainer) is not loaded):
                trainer.load_result(parameters)
                loaded = stateless_model(trainer)

    def table(self, data: Any, name: str = "the DataFrame") -> str:
        if is_path(data):
            return os.fspath(data)
        if not is_table(data):
            raise TypeError(f"a table is a path or a DataFrame, not a {type(data).__name__}")
        # The program calls an unnamed party by its file, and remove_stale() looks for the folder.
        stem = name if re.fullmatch(r"node-\d+", name) else "dataframe"
        path = self.folder / f"dataframe-{len(self._frame_names) + 1}" / f"{stem}.parquet"
        path.parent.mkdir()
        self._frame_names[str(path)] = name
        frames.save(data, path)
        return f"{path},decimal=point"

    def receive(self, notice: Notice) -> None:
        """Takes a diagnostic of the program, which knows a DataFrame only by the path of its temporary copy."""
        found = notice.diagnostic
        for path, name in self._frame_names.items() if found.audience == "owner" else ():  # the others must match the stored ones
            found = dataclasses.replace(found, subject=found.subject.replace(path, name), text=found.text.replace(path, name))
        self.warnings.add(notice._replace(diagnostic=found))

    def check(self) -> None:
        """Raises if a trainer has failed, unless failures are accepted."""
        for name, what, error in self.failures:
            raise Error(f"The trainer of {name} failed ({what}): {reason_of(error)}") from error

    def __exit__(self, *failure: Any) -> None:  # type: ignore[override]
        """A trainer's own ``__exit__`` cannot suppress a run's failure."""
        super().__exit__(*failure)

    def _service_of(self, served: Any, name: str, held: HeldModel) -> _HostedService:
        def record(what: str, error: Exception) -> None:
            self.failures.append((name, what, error))

        turn = threading.RLock() if self._calls_overlap else self._turn
        return _HostedService(
            served, turn, None if self._accept_failures else record, self.warnings, held, self._turn or turn, self._is_local_run)

    def _serve(self, service: TrainerService, threads: Optional[int] = None) -> str:
        return f"trainer:{self.enter_context(_listen(service, self._address(), threads)).address}"

    def _release(self, services: Iterable[_HostedService], trainers: List[Any], held: HeldModel) -> None:
        """Hands the trainers back once their server has stopped."""
        # A cancelled call keeps changing the model until its next plan.check(), which DemoFl's own trainers are sure to reach.
        are_ours = all(supports(trainer, LoadsCommitted) for trainer in trainers)
        self._deadline = self._deadline or time.monotonic() + (_BATCH_SECONDS if are_ours else _CANCEL_SECONDS)
        for turn in {service._turn for service in services}:
            if not turn.acquire(timeout=max(0, self._deadline - time.monotonic())):
                if held.received is not None:
                    warn(
                        "trainer-still-busy", "",
                        "A trainer is still busy, so its model may hold one party's local training. Load a checkpoint before you use it.")
                return
            turn.release()
        result = held.settle(trainers)
        for trainer in trainers:
            JobStates.of(trainer).release(trainer, result)

    def _address(self) -> str:
        if sys.platform == "win32":
            return "http://127.0.0.1:0"
        path = self.folder / f"{next(self._numbers)}.sock"
        if len(os.fsencode(path)) > _MAX_SOCKET_PATH:
            path = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="demofl-", dir="/tmp")), path.name)
        return f"unix:{path}"


class _HostedService(TrainerService):
    """Takes turns with the other holders of a reentrant lock, and can hand failures, such as a NaN, to the caller instead of the node."""

    def __init__(
        self, trainer: Any, turn: Any, record: Optional[Callable[[str, Exception], None]], warnings: JobWarnings,
        held: HeldModel, module_turn: Any, is_local_run: bool,
    ) -> None:
        super().__init__(trainer, warnings)
        self._turn = turn
        self._record = record
        self._held = held
        self._module_turn = module_turn
        self._is_local_run = is_local_run
        self._overlooks_metrics = False

    def _describe(self, job: Any, request: Any) -> Any:
        can_list = not {"epsilon", "rule"} & set(job.averaging_keys)
        self._overlooks_metrics = self._is_local_run and can_list and job.keys is not None and "metrics" not in job.keys
        # With an executor the parties' calls overlap, although they may share a module.
        with self._module_turn:
            if self._is_local_run:
                job = self._held.with_frozen_tensors(job, self._trainer)
            return super()._describe(job, request)

    def _origin_of(self, start: str) -> str:
        return self._held.origin_of(start)

    def _prepare(self, parameters: Any, header: Any, plan: Any) -> None:
        super()._prepare(parameters, header, plan)
        if supports(self._trainer, LoadsCommitted) and CallKind.of(plan) is not CallKind.EVALUATE:
            self._held.received = parameters

    def _trained(self, parameters: Any, shapes: Any, header: Any, plan: Any, context: Any) -> Any:
        # The arrays may be views of a model that the next party trains.
        with self._turn_of(context):
            summary, buffers = super()._trained(parameters, shapes, header, plan, context)
            return summary, [memoryview(bytes(buffer)) for buffer in buffers]

    def _checked(self, tensors: Any, summary: Any) -> Any:
        if self._overlooks_metrics:
            warn_of_unlisted([metric.name for metric in summary.metrics])
        # The loss of a party without examples is 0 / 0. The node drops that party, and says why.
        if self._record is not None and summary.sample_count != 0:
            require_finite(tensors, summary)
        return summary

    def _fail(self, context: Any, party: str, what: str, error: Exception) -> None:
        if self._record is None:
            super()._fail(context, party, what, error)
        else:
            self._record(what, error)
            # The caller now stops the run. An answer would let the round commit without this party, or be repeated.
            ended = threading.Event()
            if context.add_callback(ended.set):
                ended.wait()
            context.abort(grpc.StatusCode.INTERNAL, f"{what}: {reason_of(error)}")
