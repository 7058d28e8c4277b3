"""Assigns a run's metrics to the models that they describe, and reports events as they arrive."""

from __future__ import annotations

import contextlib
import sys
from typing import Any, Callable, Dict, Iterator, Mapping, Optional, Sequence, Tuple

from ._program import Event
from ._seeding import GENERATORS

Callback = Callable[[int, Dict[str, float]], object]
Listener = Callable[[Event], object]


class History:
    """Metrics by step: the number of training or boosting rounds behind a model."""

    def __init__(self) -> None:
        self.steps: Dict[int, Dict[str, float]] = {}
        self._trees: Optional[int] = None

    def add(self, event: Event) -> Dict[int, Dict[str, float]]:
        """Returns the event's metrics that are new. A model can be validated twice: in an evaluation round, and as the next begins."""
        added: Dict[int, Dict[str, float]] = {}
        if (progress := event.get("progress") or {}).get("unit") == "boosting round":
            # Parties evaluate the trees that were complete when the round began.
            event, self._trees = {} if self._trees is None else {**event, "progress": {"done": self._trees}}, progress["done"]
        for step, prefix, metrics in _metrics_of(event):
            for name, value in metrics.items():
                if value is not None and prefix + name not in self.steps.setdefault(step, {}):
                    self.steps[step][prefix + name] = added.setdefault(step, {})[prefix + name] = float(value)
        return added


class Watcher:
    """Prints events, and passes them to the caller's functions."""

    def __init__(self, progress: bool, callbacks: Sequence[Callback] = (), on_event: Optional[Listener] = None) -> None:
        self._progress, self._on_event = progress, on_event
        self._callbacks: Sequence[Any] = [callbacks] if callable(callbacks) else list(callbacks)
        self._history = History()

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        """Enters the callbacks that are context managers."""
        with contextlib.ExitStack() as stack:
            for callback in self._callbacks:
                if isinstance(callback, contextlib.AbstractContextManager):
                    stack.enter_context(callback)
            yield

    def event(self, event: Event) -> None:
        kind = event.get("event")
        text = f"block {event['block']} by {event['writer']}" if kind == "block" else event.get("text")
        if text and kind in ("warning", "preparationLimited"):
            self.message(text)
        elif self._progress and text and kind != "waitingForNodes":
            print(text, flush=True)
        if self._on_event is not None:
            with GENERATORS:
                self._on_event(event)
        for step, metrics in self._history.add(event).items():
            for callback in self._callbacks:
                with GENERATORS:
                    callback(step, dict(metrics))

    @staticmethod
    def message(line: str) -> None:
        """Warnings are shown even without progress."""
        print(line, file=sys.stderr, flush=True)


def _metrics_of(event: Event) -> Iterator[Tuple[int, str, Mapping[str, Any]]]:
    kind, named = event.get("event"), event.get("metrics") or {}
    tested = {"loss": event.get("loss"), "accuracy": event.get("accuracy")}
    if kind == "evaluated":
        yield event["trainingRounds"], "val_", {**tested, **named}
    elif kind == "round" and not event.get("stage"):
        step = event["progress"]["done"] if "progress" in event else event["round"]
        reported = {"loss": event.get("trainingLoss"), "accuracy": event.get("trainingAccuracy"), **named}
        is_before = event.get("validation") or event.get("asReceived")
        yield step - 1 if is_before else step, "val_" if event.get("validation") else "train_", reported
        yield step, "", tested
