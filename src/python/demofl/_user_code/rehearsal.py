"""Serves a job's code in a local run."""

from __future__ import annotations

import itertools
import threading
from typing import Any, Iterator, Mapping, Optional

from .. import _messages as wire
from .._service import TrainerService
from .._serving.hosting import Host
from .job_trainer import JobTrainer


class Rehearsal(TrainerService):
    """A node restarts the code for each evaluated model that has another state. A local run's node cannot, so this loads it again."""

    def __init__(self, code: JobTrainer, earlier: Optional[str], states_of_models: Mapping[str, str]) -> None:
        self._code = code
        self._states_of_models = states_of_models
        self._loading = threading.Lock()
        if states_of_models:
            code.forget()  # a resumed evaluation has the state of its last model
        self._load(next(iter(states_of_models.values()), earlier))

    def failure(self) -> Optional[BaseException]:
        """The trainer's first exception. Its call is not answered, so that no round goes on without this party."""
        return next((error for _, _, error in self._host.failures), None)

    def describe(self, request: Any, context: Any) -> Any:
        return self._service.describe(request, context)

    def train(self, requests: Iterator[Any], context: Any) -> Iterator[Any]:
        """The code is loaded here, because that may take longer than a node waits for ``describe``."""
        first = next(requests, wire.TrainRequest())
        state = self._states_of_models.get(first.header.job.start_sha256)
        with self._loading:
            if self._states_of_models and state != self._earlier:
                self._host.__exit__(SystemExit, SystemExit(), None)  # as at a node, a script does not run to its end
                self._code.forget()
                self._load(state)
        yield from self._service.train(itertools.chain([first], requests), context)

    def _load(self, earlier: Optional[str]) -> None:
        self._host = Host(parallel=False, accept_failures=False)
        self._host.warnings.prints_notes = False
        self.trainer = self._code.load(self._host, earlier)
        self._service = self._host._service_of(self._host.stand_in(self.trainer), self._code.entry.name, self._host.held)
        self._earlier = earlier
