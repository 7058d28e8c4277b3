"""DemoFl's side of ``scripts/differential cluster``: one run on an executor, in which a worker can be killed."""

from __future__ import annotations

import os
import signal
import sys
import tempfile
import time
from concurrent.futures import Executor
from pathlib import Path
from typing import Any, Callable, NamedTuple, Optional

import torch
from cluster_task import IMAGES_OF_PARTY, LEARNING_RATE, Size, all_examples, new_model, party_examples

import demofl
from demofl.pytorch import PyTorchTrainer


class Run(NamedTuple):
    """``ends`` has the seconds from the start to the end of each round, and ``sampled`` the parties that each round averaged."""

    ends: list[float]
    model: dict[str, Any]
    sampled: dict[int, list[str]]


class WorkerKill(NamedTuple):
    """Kills the first worker that trains in a round. It dies inside a call, so the executor has to repeat that call."""

    round: int
    marker: Path

    def schedule(self, plan: demofl.Plan) -> float:
        if plan.index == self.round and self._is_first():
            os.kill(os.getpid(), signal.SIGKILL)
        return plan.learning_rate

    def _is_first(self) -> bool:
        try:
            self.marker.touch(exist_ok=False)
        except FileExistsError:
            return False
        return True


def maker(kill: Optional[WorkerKill]) -> Callable[[int], PyTorchTrainer]:
    """The function refers to all the data, as it does in a researcher's script."""
    examples = all_examples()
    schedule = kill.schedule if kill else None

    def make(index: int) -> PyTorchTrainer:
        return PyTorchTrainer(new_model(), party_examples(examples, index), torch.nn.functional.cross_entropy, schedule=schedule)

    return make


def run(size: Size, executor: Optional[Executor] = None, kills_worker: bool = False) -> Run:
    """With ``kills_worker``, one of the executor's worker processes is killed in the last round."""
    ends: dict[int, float] = {}

    def record_end(index: int, _: Any) -> None:
        ends.setdefault(index, time.monotonic() - start)

    with tempfile.TemporaryDirectory() as folder:
        kill = WorkerKill(size.rounds, Path(folder, "killed")) if kills_worker else None
        make = maker(kill)
        start = time.monotonic()
        result = demofl.run(
            size.parties, trainer=make, executor=executor, fraction=size.sampled / size.parties, rounds=size.rounds, seed=1,
            lr=LEARNING_RATE, epochs=1, batch=IMAGES_OF_PARTY, folder=f"{folder}/run", progress=False, callbacks=[record_end])
        if kill and not kill.marker.exists():
            sys.exit(f"No worker was killed in round {kill.round}.")
        counts = [len(parties) for parties in result.sampled.values()]
        if counts != [size.sampled] * size.rounds:
            sys.exit(f"DemoFl's rounds averaged {counts} parties, and not {size.sampled} each.")
        assert result.model is not None
        return Run(list(ends.values()), result.model, result.sampled)
