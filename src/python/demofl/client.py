"""Keeps your own training loop: receive the global model, train, report.

    for round in demofl.client.rounds(model):
        loss = train_one_epoch(model)
        round.report(len(dataset), loss=loss)

Pass ``Script("train.py")`` to ``demofl.run`` or ``demofl.join`` to start such a script as a party.
"""

from __future__ import annotations

import contextlib
import sys
from typing import Any, Callable, FrozenSet, Iterable, Iterator, Mapping, MutableMapping, Optional, Sequence, Tuple, Union

from ._classes import numbered
from ._exchange import ArrayExchange, Exchange
from ._figures import count_of, figures_of, update_of
from ._ignored_keys import read_by
from ._records import known_codes
from ._script import CANCEL, FINISH, RESTART, Channel
from ._script import Script as Script  # noqa: F401
from ._script import ScriptError as ScriptError
from ._seeding import seeded
from ._warnings import sent_to
from .trainer import Evaluation, JobRefused, Parameters, Plan, TrainingCancelled


class LocalRound:
    """One round of local training, yielded by :func:`rounds`."""

    plan: Plan
    """The job's hyperparameters, ``config`` and round ``index``. The script decides which of them to use."""

    def __init__(self, plan: Plan, cancelled: Callable[[], bool]) -> None:
        self.plan = plan
        self._cancelled = cancelled
        self._report: Optional[Tuple[int, Evaluation]] = None
        self._refusal: Optional[ValueError] = None

    @property
    def cancelled(self) -> bool:
        """Whether the round has closed without this party. The script may then skip to the next round without a report."""
        return self._cancelled()

    def report(self, examples: int, *, loss: Optional[float] = None, accuracy: Optional[float] = None, **metrics: Any) -> None:
        """Reports the round's training. The model is sent as it is at the end of the loop's body.

        ``examples`` is the party's weight in the average. ``loss`` and ``accuracy`` are means over these examples. Each further metric is
        such a mean, or a ``(sum, count)`` pair; it leaves the node only if the job lists it in ``metrics:``.
        """
        if self._report is not None:
            raise RuntimeError("report() was called twice in one round; call it once, after the last epoch")
        try:
            count = count_of(examples)
            self._report = count, figures_of(count, {"loss": loss, "accuracy": accuracy, **metrics})
        except ValueError as error:
            self._refusal = error
            raise


def rounds(
    model: Any, *, evaluate: Optional[Callable[[], Mapping[str, Any]]] = None, local: Union[str, type, Sequence[Union[str, type]]] = (),
    local_path: Optional[str] = None, shared: Union[str, type, Sequence[Union[str, type]]] = (), check_frozen: bool = True,
    ignore_warnings: Iterable[str] = (), classes: Any = None,
) -> Iterator[LocalRound]:
    """Yields once for each training round, with the global model loaded into ``model``. Ends when the job does.

    model
        A PyTorch module, whose frozen parameters are never sent; or a dict of NumPy arrays, whose entries are replaced.
    evaluate
        Validates ``model`` in evaluation rounds. It returns the arguments of :meth:`LocalRound.report` as a dict, with at least
        ``examples`` and ``loss``.
    local, local_path, shared, check_frozen
        For a PyTorch module, as in :class:`~demofl.pytorch.PyTorchTrainer`.
    classes
        The class names in the order of their numbers, such as ``dataset.classes``. They are compared with those of the start file.
    ignore_warnings
        The codes of warnings that you expect about this script.

    With a dict, read its arrays at the start of each round, and store the trained ones in it. ``evaluate`` finds a module in ``eval()``.
    When the loop ends, ``model`` holds the final model; under ``demofl.join`` only with ``keep_model=True``, and if the job has ended.
    A streamed dataset restarts in each round, so shuffle it with a new seed, as in ``dataset.shuffle(seed=arguments.seed)``.
    """
    ignored = known_codes(ignore_warnings)
    if isinstance(model, MutableMapping):
        if local or local_path or shared:
            raise ValueError("local=, local_path= and shared= need a PyTorch module; leave local arrays out of the dict")
        return _serve(ArrayExchange(model, numbered(classes)), evaluate, Channel.inherited(), ignored)
    if "torch" in sys.modules and isinstance(model, sys.modules["torch"].nn.Module):
        from ._torch.exchange import ModuleExchange
        exchange = ModuleExchange(model, local, local_path, shared, check_frozen, numbered(classes))
        return _serve(exchange, evaluate, Channel.inherited(), ignored)
    raise TypeError(f"rounds() takes a PyTorch module or a dict of NumPy arrays, not a {type(model).__name__}")


def _serve(
    model: Exchange, evaluate: Optional[Callable[[], Mapping[str, Any]]], channel: Channel, ignored: FrozenSet[str],
) -> Iterator[LocalRound]:
    with contextlib.closing(channel), sent_to(channel.notices.add):
        channel.reply((evaluate is not None, ignored))
        while request := channel.receive():
            method, arguments = request
            if method == FINISH:
                return
            if method == RESTART:
                raise SystemExit
            if method == "train":
                yield from _train(model, channel, *arguments)
            elif method == "evaluate" and evaluate is not None:
                with seeded(arguments[1]), model.evaluation(*arguments):
                    channel.reply(_evaluation(evaluate()))
            elif method != CANCEL:
                channel.reply(_answer(model, method, *arguments))
    # The rest of the script would take a half-trained model for the result.
    raise SystemExit("demofl: the process that started this script has ended")


def _train(model: Exchange, channel: Channel, parameters: Parameters, plan: Plan) -> Iterator[LocalRound]:
    current = LocalRound(plan, channel.poll)
    try:
        with seeded(plan), model.training(parameters, plan), read_by("the script's loop", plan) as tracked:
            current.plan = tracked
            yield current
            if current.cancelled:
                raise TrainingCancelled(f"round {plan.round} is over")
            if current._report is None:
                raise ScriptError("the script's loop did not call report(); end each round with round.report(examples, loss=...)")
        channel.reply(update_of(model.trained(parameters), *current._report))
    except (ScriptError, TrainingCancelled, ValueError) as error:
        channel.reply(error)
    except GeneratorExit:  # the script has left its loop
        if current._report is None and current._refusal is not None:
            channel.reply(current._refusal)
        raise


def _evaluation(result: Any) -> Evaluation:
    if not isinstance(result, Mapping) or result.get("examples") is None or (result.get("loss") is None and result["examples"] != 0):
        raise TypeError('evaluate= must return a dict such as {"examples": 200, "loss": 0.3}')
    means = dict(result)
    return figures_of(count_of(means.pop("examples"), least=0), means)


def _answer(model: Exchange, method: str, *arguments: Any) -> Any:
    try:
        if method == "describe":
            return model.describe(arguments[0])
        if method == "evaluate":
            raise ValueError("the script has no validation data; pass evaluate= to rounds()")
        return getattr(model, method)(*arguments)
    except (ValueError, OSError) as error:
        return JobRefused(str(error)) if method == "describe" else error
