"""Any training at all, as a function of NumPy arrays."""

from __future__ import annotations

from typing import Callable, Mapping, Optional

from ._nested import flatten as flatten  # noqa: F401
from ._nested import unflatten as unflatten  # noqa: F401
from ._serving.ignored_keys import read_by
from ._torch.opacus import private_steps_only
from .trainer import Evaluation, Job, Parameters, Plan, Shape, Update


class FunctionTrainer:
    """Trains by ``function(parameters, plan)``, which returns an :class:`~demofl.Update`.

    ``shapes`` are those of the tensors it trains, by name; without them any model is taken, and the function must cope with what it gets.
    The function honours the plan as far as its owner agreed to: nobody else can. With ``standardizes`` it also measures columns, in the stages that
    its plan names (:mod:`demofl.scaling`). With ``evaluate(parameters, plan)``, which returns an :class:`~demofl.Evaluation`, it answers
    evaluation rounds.
    """

    def __init__(
        self, function: Callable[[Parameters, Plan], Update], shapes: Optional[Mapping[str, Shape]] = None, *, standardizes: bool = False,
        evaluate: Optional[Callable[[Parameters, Plan], Evaluation]] = None,
    ) -> None:
        self._function = function
        self._shapes = shapes
        self.standardizes = standardizes
        self._evaluation = evaluate
        self.evaluates = evaluate is not None

    def describe(self, job: Job) -> Optional[Mapping[str, Shape]]:
        """The shapes given at construction."""
        return self._shapes

    def train(self, parameters: Parameters, plan: Plan) -> Update:
        """Calls the function."""
        with read_by("the trainer's function", plan) as tracked, private_steps_only():
            return self._function(parameters, tracked)

    def evaluate(self, parameters: Parameters, plan: Plan) -> Evaluation:
        """Calls the function given as ``evaluate``."""
        if self._evaluation is None:
            raise ValueError("this trainer has no evaluation function; pass evaluate=")
        return self._evaluation(parameters, plan)
