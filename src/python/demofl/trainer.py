"""What a trainer is: two methods, and the records that they take and give."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, Callable, Dict, Mapping, Optional, Protocol, Tuple

import numpy as np

from .scores import Scores

Shape = Tuple[int, ...]
Parameters = Dict[str, np.ndarray]
"""float32 arrays by name, in the order in which the federation lays them out."""


class JobRefused(Exception):
    """Raised by :meth:`Trainer.describe`: this trainer cannot do the job. The text is for the node's owner."""


class TrainingCancelled(Exception):
    """Raised by :meth:`Plan.check`: the round is over, nobody waits for this update any more."""


@dataclass(frozen=True)
class Job:
    """What the federation trains."""

    party: str
    """The node's name."""

    model: str
    """The model, as the job names it: ``external``, or one of DemoFl's own such as ``cnn``."""

    tensors: Mapping[str, Shape]
    """The shapes of its parameters, by name, in the order in which they lie in the vector."""

    per_example: bool = False
    """Whether the job has differential privacy per record, so that every round calls ``clipped_gradients``."""

    averaging_keys: Tuple[str, ...] = ()
    """The job keys by which the next model differs from the exact mean of all parties' models, such as ``fraction`` or ``compress``."""

    run: str = ""
    """Identifies the run, also after a resume."""

    keys: Optional[Tuple[str, ...]] = None
    """The job keys that the job sets explicitly, such as ``lr`` or ``weight-decay``. None if they are unknown."""

    frozen_fingerprint: str = field(default="", repr=False)
    """The start file's fingerprint of its class names and of the frozen weights that it leaves out; empty if it has none."""

    only_evaluates: bool = False
    """Whether the job's task is ``evaluate``. Each of its models is described and evaluated under a ``run`` of its own."""


@dataclass(frozen=True)
class Plan:
    """What a party does in one round; the same for all parties but for the seed."""

    party: str
    round: int
    epochs: int
    batch_size: int
    learning_rate: float
    momentum: float
    weight_decay: float
    proximal: float
    """FedProx's mu: the loss grows by mu / 2 times the squared distance from the round's first parameters. 0 for none."""

    seed: int
    """Of this party's shuffles in this round, 64 bits. The server knows it: never draw privacy noise from it."""

    stage: str = "training"
    """``training``; before it, in a federation that standardizes its columns, ``means`` and ``variances`` (:mod:`demofl.scaling`).
    ``evaluation`` in a call of ``evaluate``, and ``gradients`` in one of ``clipped_gradients``."""

    cancelled: Callable[[], bool] = field(default=lambda: False, repr=False, compare=False)
    """Whether the node has given this call up."""

    index: int = 0
    """1 for the first training round. Only committed training rounds count, so a repeated round has the same index. In an evaluation, the
    number of training rounds that the model has had. Equal to ``round`` if the caller gives none."""

    rounds: int = 0
    """The job's total of training rounds; 0 if unknown."""

    config: Mapping[str, Any] = field(default_factory=dict, hash=False)
    """The job's ``config:``."""

    sample_rate: float = 0.0
    """In the stage ``gradients``: the probability with which each example is sampled."""

    clip: float = 0.0
    """In the stage ``gradients``: the L2 norm, over all tensors, that each example's gradient is clipped to."""

    repeatable: bool = False
    """Whether this is a local run with an explicit ``seed`` and no epsilon. A repeated or resumed round then has the same ``seed``."""

    run: str = ""
    """As :attr:`Job.run`. A function that keeps state of its own starts afresh when this changes."""

    only_evaluates: bool = False
    """As :attr:`Job.only_evaluates`."""

    wants_scores: bool = False
    """Whether the job has ``curves``, so that an :class:`Evaluation` needs its ``scores``."""

    trained_before: bool = False
    """Whether this party has trained in an earlier round of the run. A trainer that has no state from that round has lost it."""

    def __post_init__(self) -> None:
        if self.index == 0 and self.stage != "evaluation":
            object.__setattr__(self, "index", self.round)

    def check(self) -> None:
        """Raises :class:`TrainingCancelled` once the node has given this call up. Call it every batch or so."""
        if self.cancelled():
            raise TrainingCancelled(f"round {self.round} is over")


@dataclass(frozen=True)
class Update:
    """What a round's training gave."""

    parameters: Mapping[str, np.ndarray]
    """The trained parameters: the same names and shapes; converted to float32."""

    sample_count: int
    """Examples trained on, 1 or more: the update's weight in the average."""

    loss_sum: float
    """The loss summed over ``evaluated`` examples."""

    correct: float
    """How many of them were right, as an ``int``; 0 where there is no such thing.

    A ``float`` is the accuracy times ``evaluated``. That accuracy is a fraction at all parties, or in percent at all parties.
    """

    evaluated: int
    """How many examples ``loss_sum`` and ``correct`` cover."""

    metrics: Mapping[str, Tuple[float, float]] = field(default_factory=dict)
    """Up to 16 ``(sum, count)`` pairs by name. For the job's ``metrics:``, the federation shows the sum of sums over the sum of counts."""

    held_out: Optional[bool] = None
    """True: the figures are of the model as received, on validation data. False: they are training figures, which rank the round's result.

    With None they are shown as training figures and rank the model as received.
    """

    has_accuracy: bool = False
    """Whether ``correct`` was measured even if it is 0. A ``correct`` above 0 always counts as measured."""

    as_received: bool = False
    """With ``held_out=None``: the figures are of the model as received, on the training data, and go into that model's history row."""

    untrained_local: Optional[bool] = field(default=None, compare=False)
    """Whether the figures were measured with local tensors that have never been trained; None if the trainer does not know.

    The analyst learns how many parties say so, except in a new model's first round.
    """


@dataclass(frozen=True)
class Evaluation:
    """A model's figures on a party's validation data. The fields are those of :class:`Update`."""

    loss_sum: float
    correct: float
    evaluated: int
    metrics: Mapping[str, Tuple[float, float]] = field(default_factory=dict)
    has_accuracy: bool = False

    scores: Optional[Scores] = field(default=None, repr=False)
    """Each example's class and scores, which are read only if :attr:`Plan.wants_scores`."""

    untrained_local: Optional[bool] = field(default=None, compare=False)


@dataclass(frozen=True)
class GradientSum:
    """The answer to a round with differential privacy per record."""

    gradients: Mapping[str, np.ndarray]
    """The sum of the sampled examples' clipped gradients, accumulated in float64, with the parameters' names and shapes."""

    dataset_size: int
    """The number of examples that the sample was drawn from. Never the sample's own size, which must stay secret."""

    not_finite: Optional[str] = None
    """A tensor's name, if no sampled example had a finite gradient. It ends a :func:`demofl.run`, and is never sent to the node."""


class Trainer(Protocol):
    """Trains one party. Called from one thread at a time, though not always the same one.

    One that also measures columns (``plan.stage``) has an attribute ``standardizes`` that is true; no other is asked to.

    One with validation data also has ``evaluate(parameters, plan)``, which returns an :class:`Evaluation`. The method is recognised by its
    argument named ``plan``; an attribute ``evaluates`` overrides that. One that only evaluates needs no ``train``.

    One that supports differential privacy per record has ``clipped_gradients(parameters, plan)``, which returns a :class:`GradientSum`.

    One with state from round to round has ``party_state()``, which returns that state or None, and ``load_party_state(state)``. Each job
    then begins from the trainer's initial state, unless it starts from an earlier job's result. A :func:`run` pickles the state into its
    folder after each round, for a resume.

    A service with ``--time-slice`` interleaves the jobs of such a trainer. An attribute ``takes_turns`` overrides that: set it to True on
    a trainer without state, and to False on one whose state is elsewhere, such as in global variables.

    ``demofl/_hooks.py`` declares these and all other optional methods as protocols. A trainer must have them once ``describe`` returns.
    """

    def describe(self, job: Job) -> Optional[Mapping[str, Shape]]:
        """The shapes of what this trainer trains, for the node to compare; None when it takes any. Raises :class:`JobRefused`."""

    def train(self, parameters: Parameters, plan: Plan) -> Update:
        """Trains from ``parameters``, which the trainer may change. An exception costs the party this round; its text goes to the node's log."""
