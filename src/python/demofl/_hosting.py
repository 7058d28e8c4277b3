"""Makes this process's trainers and DataFrames available to nodes on the same machine."""

from __future__ import annotations

import contextlib
import itertools
import os
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Any, Callable, Iterator, List, Optional, Tuple

import grpc

from . import _frames
from ._failures import reason_of, require_finite
from ._flower_clients import is_a
from ._program import POLL_SECONDS
from ._seeding import Seeded
from ._service import TrainerService
from ._settings import is_path
from ._strategy_service import StrategyService
from .errors import Error
from .flower import FlowerTrainer
from .serving import Server, _listen

_MAX_SOCKET_PATH = 100
_CANCEL_SECONDS = 5


def is_table(data: Any) -> bool:
    return is_path(data) or _frames.is_frame(data)


def as_trainer(party: Any, index: int, count: int) -> Any:
    """The trainer for party ``index`` of ``count``."""
    if is_a(party, "ClientApp"):
        return FlowerTrainer(party, node_config={"partition-id": index, "num-partitions": count})
    if is_a(party, "NumPyClient", "Client"):
        return FlowerTrainer(party)
    if isinstance(party, type) or not all(callable(getattr(party, method, None)) for method in ("describe", "train")):
        raise TypeError(
            f"party {index + 1} of {count} is a {type(party).__name__}; give a table's path, a DataFrame, "
            "or a trainer such as demofl.pytorch.PyTorchTrainer(model, dataset, loss)")
    return party


class Host(contextlib.ExitStack):
    """Owns a private temporary folder, with the sockets of trainers and the copies of DataFrames."""

    def __init__(self, *, parallel: bool = True, accept_failures: bool = True) -> None:
        super().__init__()
        self.trainers: List[Any] = []
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="demofl-")))
        self._turn = None if parallel else threading.RLock()
        self._accept_failures = accept_failures
        self.failures: List[Tuple[str, str, Exception]] = []  # party, step and exception
        self._strategy_failures: List[Exception] = []
        self._numbers = itertools.count(1)
        self._deadline = 0.0

    def offer(self, data: Any, name: str, index: int = 0, count: int = 1) -> str:
        """A table's path or ``trainer:ADDRESS``, as ``--party`` and ``--dataset`` take them."""
        if is_table(data):
            return self.table(data)
        trainer = as_trainer(data, index, count)
        if hasattr(trainer, "__enter__") and not any(trainer is other for other in self.trainers):
            self.enter_context(trainer)
        self.trainers.append(trainer)

        def record(what: str, error: Exception) -> None:
            self.failures.append((name, what, error))

        turn = self._turn or threading.RLock()
        served = trainer if self._turn is None else Seeded(trainer)  # concurrent trainers would draw from each other's seeds
        server = _listen(_HostedService(served, turn, None if self._accept_failures else record), self._address())
        self.callback(self._stop, server, turn)
        return f"trainer:{server.address}"

    def offer_strategy(self, strategy: Any) -> str:
        """The address for the job key ``strategy``. An exception in its step always ends the run."""
        if isinstance(strategy, type) or not callable(getattr(strategy, "step", None)):
            raise TypeError(f"strategy= takes an object with step(model, mean, round), or an address, not a {type(strategy).__name__}")
        return self.enter_context(_listen(_HostedStrategy(strategy, self._strategy_failures.append), self._address())).address

    @contextlib.contextmanager
    def turn(self) -> Iterator[None]:
        """Keeps trainers that take turns from running. One that has failed holds its turn until the run ends, so this raises then."""
        with contextlib.ExitStack() as stack:
            if self._turn is not None:
                while not self._turn.acquire(timeout=POLL_SECONDS):
                    self.check()
                stack.callback(self._turn.release)
            yield

    def table(self, data: Any) -> str:
        if is_path(data):
            return os.fspath(data)
        if not is_table(data):
            raise TypeError(f"a table is a path or a DataFrame, not a {type(data).__name__}")
        path = self.folder / f"dataframe-{next(self._numbers)}.parquet"
        _frames.save(data, path)
        return f"{path},decimal=point"

    def check(self) -> None:
        """Raises if a trainer has failed, unless failures are accepted."""
        for name, what, error in self.failures:
            raise Error(f"The trainer of {name} failed ({what}): {reason_of(error)}") from error
        for error in self._strategy_failures:
            raise Error(f"The strategy failed: {reason_of(error)}") from error

    def __exit__(self, *failure: Any) -> None:  # type: ignore[override]
        """A trainer's own ``__exit__`` cannot suppress a run's failure."""
        super().__exit__(*failure)

    def _stop(self, server: Server, turn: Any) -> None:
        server.stop()
        # A cancelled call keeps changing the model until its next plan.check().
        self._deadline = self._deadline or time.monotonic() + _CANCEL_SECONDS
        if turn.acquire(timeout=max(0, self._deadline - time.monotonic())):
            turn.release()

    def _address(self) -> str:
        if sys.platform == "win32":
            return "http://127.0.0.1:0"
        path = self.folder / f"{next(self._numbers)}.sock"
        if len(os.fsencode(path)) > _MAX_SOCKET_PATH:
            path = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="demofl-", dir="/tmp")), path.name)
        return f"unix:{path}"


class _HostedStrategy(StrategyService):
    """Hands a failure to the caller instead of the log."""

    def __init__(self, strategy: Any, record: Callable[[Exception], None]) -> None:
        super().__init__(strategy)
        self._record = record

    def _failed(self, number: int, error: Exception) -> None:
        self._record(error)


class _HostedService(TrainerService):
    """Takes turns with the other holders of a reentrant lock, and can hand failures, such as a NaN, to the caller instead of the node."""

    def __init__(self, trainer: Any, turn: Any, record: Optional[Callable[[str, Exception], None]]) -> None:
        super().__init__(trainer)
        self._turn, self._record = turn, record

    def _trained(self, parameters: Any, shapes: Any, plan: Any, context: Any) -> Any:
        # The arrays may be views of a model that the next party trains.
        with self._turn_of(context):
            summary, pieces = super()._trained(parameters, shapes, plan, context)
            return summary, list(pieces)

    def _checked(self, tensors: Any, summary: Any) -> Any:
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
