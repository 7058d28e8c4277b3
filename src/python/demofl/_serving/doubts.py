"""Keeps a site from reporting a score that may rest on a wrong guess about its input, as ``dice`` can make.

The owner gets a warning, but the analyst would see only the figure. A score's value can take any route through the user's code, so the
doubt is recorded beside the call in which it arose.
"""

from __future__ import annotations

import contextlib
import contextvars
import dataclasses
from typing import Any, Callable, Hashable, Iterator, Optional, Set

from ..trainer import Evaluation, Parameters, Plan, Update

_current: contextvars.ContextVar[Optional[Doubts]] = contextvars.ContextVar("demofl doubts", default=None)


class Doubts:
    """The guesses of one trainer call, or of one metric in a pass over the data. A batch that confirms a guess settles it for all."""

    def __init__(self) -> None:
        self.doubted: Set[Hashable] = set()
        self.confirmed: Set[Hashable] = set()

    @staticmethod
    def current() -> Doubts:
        """The record that this thread is collecting. Outside a trainer's call it is a new one, which nobody reads."""
        return _current.get() or Doubts()

    @property
    def remain(self) -> bool:
        return bool(self.doubted - self.confirmed)

    @contextlib.contextmanager
    def collecting(self) -> Iterator[Doubts]:
        previous = _current.get()
        _current.set(self)
        try:
            yield self
        finally:
            _current.set(previous)  # unlike reset(), this works in a generator that another thread closes

    def withhold_from(self, answer: Any) -> Any:
        """If a doubt remains, the answer has no accuracy and no named metric, because any of them may be the score."""
        if not self.remain or not isinstance(answer, (Update, Evaluation)):
            return answer
        return dataclasses.replace(answer, correct=0, has_accuracy=False, metrics=dict.fromkeys(answer.metrics, (0.0, 0.0)))


def without_doubtful_scores(method: Callable[[Parameters, Plan], Any], parameters: Parameters, plan: Plan) -> Any:
    """Calls a trainer's method, and withholds the scores of its answer if they are in doubt."""
    with Doubts().collecting() as doubts:
        return doubts.withhold_from(method(parameters, plan))
