"""Serves all trainers of a local run at one address, and its strategy at another."""

from __future__ import annotations

import contextlib
from concurrent.futures import Executor
from pathlib import Path
from typing import Any, Callable, Iterator, List, Mapping, Optional

from .._command.program import POLL_SECONDS
from .._serving.failures import reason_of
from .._serving.hosting import Host
from .._serving.router import Router
from .._serving.strategy_service import StrategyService
from .._warnings import JobWarnings
from ..errors import Error
from ..serving import _listen
from .made_states import MadeStates
from .module_turns import turn_with
from .originals import OriginalModels
from .resumed_strategy import ResumedStrategy
from .simulated import Maker, Shipped

_WAITING_CALLS = 32
CONCURRENT_CALLS = 1024


class LocalHost(Host):
    """A host whose trainers may also work on an executor, or be made for each call."""

    command = "run"
    """The program's command whose parties it serves."""

    def __init__(
        self, *, parallel: bool = True, accept_failures: bool = True, executor: Optional[Executor] = None,
        warnings: Optional[JobWarnings] = None,
    ) -> None:
        # An executor works on copies at the same time, and the originals take turns at being copied.
        self.trains_in_threads = parallel and executor is None
        """Whether the caller's own trainers work at the same time."""
        super().__init__(parallel=self.trains_in_threads, accept_failures=accept_failures, warnings=warnings)
        self._calls_overlap = parallel or executor is not None
        self._is_local_run = True
        self._executor = executor
        self._strategy_failures: List[Exception] = []
        self._first_made: Any = None
        self.options: List[str] = []
        """The command's options that lead to this host, apart from those of the parties."""

    @property
    def first_trainer(self) -> Any:
        """The trainer that supplies the job's defaults and its start model; None if no party has one."""
        return self.trainers[0] if self.trainers else None

    def stand_in(self, trainer: Any) -> Any:
        if self._executor is None:
            return super().stand_in(trainer)
        self.callback(OriginalModels(trainer).update)
        return Shipped(trainer, self._executor, self._turn)

    def maker(self, make: Callable[[int], Any], folder: Path, function: Any = None, parties: int = 0) -> Maker:
        """Adopts the first party's trainer. Runs with the same user's ``function`` and number of ``parties`` can continue each other."""
        states = MadeStates(make if function is None else function, parties, folder)
        self._first_made = self.adopt(make(0))
        return Maker(make, self._first_made, states, self._executor, seeds=self._turn is not None)

    def offer_all(self, stand_ins: Mapping[str, Any]) -> str:
        """One ``trainer:ADDRESS`` for all these parties, by name."""
        services = {name: self._service_of(served, name, self.held) for name, served in stand_ins.items()}
        # A call that waits for its turn in a thread already holds a model. A party's next call may overlap its cancelled one.
        threads = min(2 * len(services) + 1, CONCURRENT_CALLS) if self._calls_overlap else _WAITING_CALLS
        self.callback(self._release, services.values(), self.trainers, self.held)
        return self._serve(Router(services), threads)

    def offer_strategy(self, strategy: Any, folder: Path, has_stepped: bool) -> str:
        """The address for the job key ``strategy``. An exception in its step always ends the run."""
        if isinstance(strategy, type) or not callable(getattr(strategy, "step", None)):
            raise TypeError(f"strategy= takes an object with step(model, mean, round), or an address, not a {type(strategy).__name__}")
        strategy = ResumedStrategy(strategy, folder, has_stepped)
        return self.enter_context(_listen(_HostedStrategy(strategy, self._strategy_failures.append), self._address())).address

    @contextlib.contextmanager
    def turn(self) -> Iterator[None]:
        """Keeps trainers that take turns from running. One that has failed holds its turn until the run ends, so this raises then."""
        with contextlib.ExitStack() as stack:
            if self._turn is not None:
                while not self._turn.acquire(timeout=POLL_SECONDS):
                    self.check()
                stack.callback(self._turn.release)
            stack.enter_context(turn_with(self._first_made))
            yield

    def check(self) -> None:
        """Also raises if the strategy has failed."""
        super().check()
        for error in self._strategy_failures:
            raise Error(f"The strategy failed: {reason_of(error)}") from error


class _HostedStrategy(StrategyService):
    """Hands a failure to the caller instead of the log."""

    def __init__(self, strategy: Any, record: Callable[[Exception], None]) -> None:
        super().__init__(strategy)
        self._record = record

    def _failed(self, number: int, error: Exception) -> None:
        self._record(error)
