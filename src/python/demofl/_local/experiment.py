"""Follows a local run, and gives each global model to the caller's functions."""

from __future__ import annotations

import contextlib
import inspect
import json
from pathlib import Path
from typing import Any, Callable, ContextManager, Dict, Mapping, Optional, Sequence, Set

from .. import safetensors
from .._command.history import TESTED, Listener, checkpoint_of
from .._command.program import Event
from .._command.progress import Progress
from .._serving.seeding import GENERATORS
from ..errors import Error
from ..results import Result
from ..trainer import Parameters

Evaluator = Callable[[Parameters], Mapping[str, Any]]

_OLDER_CHECKPOINTS = 2
_NO_MODEL = "This job saves no model of tensors after its rounds. Leave out evaluate= and the callbacks' parameter model."


class Experiment(Progress):
    """``turn`` gives a context in which no trainer uses a shared module."""

    def __init__(
        self, progress: bool, verbose: bool, callbacks: Sequence[Any], on_event: Optional[Listener], evaluate: Optional[Evaluator],
        folder: Path, turn: Callable[[], ContextManager[Any]],
    ) -> None:
        super().__init__(progress, verbose, callbacks, on_event)
        self._evaluate = evaluate
        self._folder = folder
        self._turn = turn
        self._model_callbacks = [callback for callback in self._callbacks if takes_model(callback)]
        self._needs_models = evaluate is not None or bool(self._model_callbacks)
        self._older: Optional[int] = None
        self._own_names: Set[str] = set()
        self.keys: Mapping[str, Any] = {}
        """The job's keys, unless a job file has some. They allow a refusal after the first round."""

    def options(self, given: Mapping[str, Any]) -> Dict[str, Any]:
        """The program's options. The server does not wait for this process, which therefore deletes the checkpoints that it has read."""
        options = {name.replace("-", "_"): value for name, value in given.items() if value is not None}
        older = str(options.get("keep_checkpoints", _OLDER_CHECKPOINTS))
        if self._needs_models and older.isdecimal():
            self._older = int(older)
            options["keep_checkpoints"] = "all"
        return options

    def catch_up(self) -> None:
        """Before a resume, evaluates the models that were committed while the run was being interrupted."""
        if self._evaluate is not None and (self._folder / "report.json").exists():
            result = Result(self._folder)
            tested = {event["step"] for event in result._tested()}
            for step, checkpoint in result._checkpoints().items():
                if step > 0 and step not in tested:
                    self._test(self._evaluate, step, checkpoint)

    def check_selection(self, job: Mapping[str, Any], names_best_by: bool) -> None:
        """Raises ValueError if the job's settings seem to select a model by the results of ``evaluate``, which the server never sees."""
        if self._evaluate is None:
            return
        metric = job.get("best-by", "accuracy").rpartition(":")[2]
        if names_best_by or metric != "accuracy":
            keys = ["best_by"] if metric in self._own_names else []
        else:
            keys = [key.replace("-", "_") for key in ("patience", "stop-accuracy", "stop-loss") if float(job.get(key, 0))]
        if keys:
            raise ValueError(
                f"{keys[0]} would follow the parties' own figures, because the server never sees those of the function evaluate=. If you "
                "mean that, name the parties' metric in best_by, and give the function's metrics other names. Otherwise leave "
                f"{keys[0]} out, and pick a round from result.history, with options={{'keep_checkpoints': 'all'}}")

    def _report(self, event: Event, added: Dict[int, Dict[str, float]]) -> None:
        self._require_own_columns()
        if self._needs_models and event.get("event") in ("round", "block") and not event.get("progress"):
            raise Error(_NO_MODEL, 2)
        checkpoint = self._folder / checkpoint_of(event) if self._advance(event) else None
        if checkpoint is not None and self._evaluate is not None and (tested := self._test(self._evaluate, self._done, checkpoint)):
            added.setdefault(self._done, {}).update(tested)
            self.check_selection(self.keys, "best-by" in self.keys)
        self._draw(event, added, checkpoint is not None)
        self._call([callback for callback in self._callbacks if not any(callback is other for other in self._model_callbacks)], added)
        if checkpoint is not None:
            for callback in self._model_callbacks:
                with self._turn(), GENERATORS:
                    callback(self._done, dict(self._history.steps.get(self._done, {})), model=self._load(checkpoint))
        if event.get("event") in ("round", "evaluated"):
            self._prune(event["round"])

    def _test(self, evaluate: Evaluator, step: int, checkpoint: Path) -> Dict[str, float]:
        with self._turn(), GENERATORS:
            metrics = evaluate(self._load(checkpoint))
        try:
            numbers = {name: float(value) for name, value in metrics.items() if value is not None}
        except (AttributeError, TypeError, ValueError, RuntimeError):
            raise TypeError("evaluate= must return a dict of numbers, such as {'accuracy': 0.9}") from None
        if not all(isinstance(name, str) and name != "round" for name in numbers):
            raise ValueError("evaluate= must name its metrics with strings other than 'round'")
        self._own_names.update(numbers)
        self._require_own_columns()
        event = {"event": "tested", "step": step, "metrics": numbers}
        with (self._folder / TESTED).open("a", encoding="utf-8") as file:
            file.write(json.dumps(event) + "\n")
        return self._history.add(event).get(step, {})

    def _require_own_columns(self) -> None:
        for name in sorted(self._own_names & self._history.reported):
            raise ValueError(f"evaluate= returns '{name}', which the parties also report; give it another name, such as 'global_{name}'")

    @staticmethod
    def _load(checkpoint: Path) -> Parameters:
        if not checkpoint.is_file():
            raise Error(_NO_MODEL, 2)
        return safetensors.load(str(checkpoint))

    def _prune(self, last: int) -> None:
        if self._older is None:
            return
        for series in ("checkpoints", "moments"):
            files = {int(path.stem[len("round-"):]): path for path in (self._folder / series).glob("round-*[0-9].safetensors")}
            for number in sorted(number for number in files if number <= last)[:-1 - self._older]:
                with contextlib.suppress(OSError):
                    files[number].unlink()


def takes_model(callback: Any) -> bool:
    """Not if the callback has bound the parameter to a value of its own, as in ``lambda round, metrics, model=net: ...``."""
    try:
        parameter = inspect.signature(callback).parameters.get("model")
    except (TypeError, ValueError):
        return False
    return parameter is not None and (parameter.default is None or parameter.default is parameter.empty)
