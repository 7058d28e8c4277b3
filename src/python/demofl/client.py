"""Keeps your own training loop: receive the global model, train, report.

    for round in demofl.client.rounds(model):
        loss = train_one_epoch(model)
        round.report(len(dataset), loss=loss)

Pass ``Script("train.py")`` to ``demofl.run`` or ``demofl.join`` to start such a script as a party.
"""

from __future__ import annotations

import contextlib
import dataclasses
import sys
from typing import TYPE_CHECKING, Any, Callable, FrozenSet, Iterable, Iterator, Mapping, MutableMapping, Optional, Sequence, Tuple, Union

from ._calls import CallKind
from ._records import known_codes
from ._script.channel import CANCEL, FINISH, RESTART, Channel, is_one_of_several_ranks
from ._script.exchange import ArrayExchange, Exchange
from ._script.trainer import Script as Script  # noqa: F401
from ._script.trainer import ScriptError as ScriptError
from ._serving.classes import given
from ._serving.doubts import Doubts
from ._serving.failures import ONLY_EVALUATES
from ._serving.figures import Report, count_of, figures_of, update_of
from ._serving.ignored_keys import read_by
from ._serving.seeding import seeded
from ._warnings import sent_to
from .trainer import JobRefused, Parameters, Plan, TrainingCancelled

if TYPE_CHECKING:
    from ._torch.rank_channel import RankChannel


class LocalRound:
    """One round of local training, yielded by :func:`rounds`."""

    plan: Plan
    """The job's hyperparameters, ``config`` and round ``index``. The script decides which of them to use."""

    def __init__(self, plan: Plan, cancelled: Callable[[], bool]) -> None:
        self.plan = plan
        self._cancelled = cancelled
        self._report: Optional[Report] = None
        self._refusal: Optional[ValueError] = None

    @property
    def cancelled(self) -> bool:
        """Whether the round has closed without this party. The script may then skip to the next round without a report.

        With several ranks, all must read it at the same points, and all get the same answer.
        """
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
            self._report = Report(count, figures_of(count, {"loss": loss, "accuracy": accuracy, **metrics}))
        except ValueError as error:
            self._refusal = error
            raise


def rounds(
    model: Any, *, evaluate: Optional[Callable[[], Mapping[str, Any]]] = None, local: Union[str, type, Sequence[Union[str, type]]] = (),
    local_path: Optional[str] = None, shared: Union[str, type, Sequence[Union[str, type]]] = (), check_frozen: bool = True,
    ignore_warnings: Iterable[str] = (), classes: Any = None, per_rank: Optional[bool] = None,
) -> Iterator[LocalRound]:
    """Yields once for each training round, with the global model loaded into ``model``. Ends when the job does.

    model
        A PyTorch module, whose frozen parameters are never sent; or a dict of NumPy arrays, whose entries are replaced.
    evaluate
        Validates ``model`` in evaluation rounds. It returns the arguments of :meth:`LocalRound.report` as a dict, with at least
        ``examples`` and ``loss``. For pooled curves it also has ``scores``, a :class:`~demofl.Scores`.
    local, local_path, shared, check_frozen
        For a PyTorch module, as in :class:`~demofl.pytorch.PyTorchTrainer`.
    classes
        The class names in the order of their numbers, such as ``dataset.classes``. They are compared with those of the start file.
        By default, the PyTorch datasets that exist at this call are searched for them, and only a class with another number is
        refused. False omits the check.
    per_rank
        With several ranks: True if each reports its own ``examples``, which are added, and False if each reports the whole site's. By
        default, numbers that differ are added, and so is the length of a ``DistributedSampler``, while its dataset's length counts once.
        Any other number is refused. Means are averaged over the ranks, and ``(sum, count)`` pairs are added.
        The examples that a ``DistributedSampler`` repeats to fill the ranks are left out of a validation's count and scores.
    ignore_warnings
        The codes of warnings that you expect about this script.

    With a dict, read its arrays at the start of each round, and store the trained ones in it. ``evaluate`` finds a module in ``eval()``.
    When the loop ends, ``model`` holds the final model; under ``demofl.join`` only with ``keep_model=True``, and if the job has ended.
    A streamed dataset restarts in each round, so shuffle it with a new seed, as in ``dataset.shuffle(seed=arguments.seed)``.

    Under a :class:`Script` with a launcher, every rank calls this with its module, which may use DDP or FSDP2. The call initialises
    ``torch.distributed`` unless the script has done so. Each rank after the first adds ``.rankN`` to ``local_path``.
    """
    ignored = known_codes(ignore_warnings)
    exchange, channel = _open(model, local, local_path, shared, check_frozen, classes, per_rank, trains=True)
    return _serve(exchange, evaluate, channel, ignored)


def evaluate(
    model: Any, function: Callable[[], Mapping[str, Any]], *, local: Union[str, type, Sequence[Union[str, type]]] = (),
    local_path: Optional[str] = None, check_frozen: bool = True, ignore_warnings: Iterable[str] = (), classes: Any = None,
    per_rank: Optional[bool] = None,
) -> None:
    """Serves a script that only evaluates, and refuses to train. Returns when the job ends.

    Each of the job's models is loaded into ``model`` for one call of ``function``. That and the other arguments are as ``evaluate=`` and
    their namesakes in :func:`rounds`.
    """
    ignored = known_codes(ignore_warnings)
    exchange, channel = _open(model, local, local_path, (), check_frozen, classes, per_rank, trains=False)
    next(_serve(exchange, function, channel, ignored, trains=False), None)


def _open(
    model: Any, local: Any, local_path: Optional[str], shared: Any, check_frozen: bool, classes: Any, per_rank: Optional[bool],
    trains: bool,
) -> Tuple[Exchange, Union[Channel, RankChannel]]:
    if isinstance(model, MutableMapping):
        if local or local_path or shared:
            raise ValueError("local=, local_path= and shared= need a PyTorch module; leave local arrays out of the dict")
        if is_one_of_several_ranks():
            raise TypeError("a script with several ranks needs a PyTorch module; pass that to rounds(), or start one process")
        return ArrayExchange(model, given(classes)), Channel.inherited()
    if "torch" in sys.modules and isinstance(model, sys.modules["torch"].nn.Module):
        from ._torch.exchange import ModuleExchange
        if is_one_of_several_ranks():
            from ._torch.rank_channel import RankChannel, RankExchange
            from ._torch.ranks import Ranks
            ranks = Ranks()
            part = RankExchange(model, local, ranks.own_file(local_path), shared, check_frozen, classes, trains)
            return part, RankChannel(ranks, part, per_rank)
        return ModuleExchange(model, local, local_path, shared, check_frozen, classes, trains), Channel.inherited()
    raise TypeError(f"rounds() takes a PyTorch module or a dict of NumPy arrays, not a {type(model).__name__}")


def _serve(
    model: Exchange, evaluate: Optional[Callable[[], Mapping[str, Any]]], channel: Union[Channel, RankChannel], ignored: FrozenSet[str],
    trains: bool = True,
) -> Iterator[LocalRound]:
    with contextlib.closing(channel), sent_to(channel.notices.add):
        channel.reply((evaluate is not None, ignored))
        while request := channel.receive():
            method, arguments = request
            if method == FINISH:
                return
            if method == RESTART:
                raise SystemExit
            if method == "describe" and not trains and CallKind.of_job(arguments[0]).trains:
                channel.reply(JobRefused(ONLY_EVALUATES))
            elif method == "train":
                yield from _train(model, channel, *arguments)
            elif method == "evaluate" and evaluate is not None:
                _validate(model, evaluate, channel, *arguments)
            elif method != CANCEL:
                channel.reply(_answer(model, method, *arguments))
            del request, arguments  # or two models would be held while the next one arrives
    # The rest of the script would take a half-trained model for the result.
    raise SystemExit("demofl: the process that started this script has ended")


def _train(model: Exchange, channel: Union[Channel, RankChannel], parameters: Parameters, plan: Plan) -> Iterator[LocalRound]:
    current = LocalRound(plan, channel.poll)
    try:
        with seeded(channel.for_seeding(plan)), model.training(parameters, plan), read_by("the script's loop", plan) as tracked:
            current.plan = tracked
            channel.begin_round()
            with Doubts().collecting() as doubts:
                yield current
            own = None if current._report is None else _without_doubtful_scores(current._report, doubts)
            report = channel.report_of(own, "training")
            if current.cancelled:
                raise TrainingCancelled(f"round {plan.round} is over")
            if report is None:
                raise ScriptError("the script's loop did not call report(); end each round with round.report(examples, loss=...)")
        channel.reply(update_of(model.trained(parameters), *report))
    except (ScriptError, TrainingCancelled, ValueError) as error:
        channel.reply(error)
    except GeneratorExit:  # the script has left its loop
        if current._report is None and current._refusal is not None and isinstance(channel, Channel):
            channel.reply(current._refusal)
        raise


def _validate(
    model: Exchange, evaluate: Callable[[], Mapping[str, Any]], channel: Union[Channel, RankChannel], parameters: Parameters, plan: Plan,
) -> None:
    with seeded(channel.for_seeding(plan)), model.evaluation(parameters, plan), Doubts().collecting() as doubts:
        own = _without_doubtful_scores(_evaluation(evaluate()), doubts)
        is_untrained = model.has_untrained_local()
    try:
        report = channel.report_of(own, "evaluation") or own
        channel.reply(dataclasses.replace(report.figures, untrained_local=is_untrained))
    except ScriptError as error:
        channel.reply(error)


def _without_doubtful_scores(report: Report, doubts: Doubts) -> Report:
    return Report(report.examples, doubts.withhold_from(report.figures))


def _evaluation(result: Any) -> Report:
    if not isinstance(result, Mapping) or result.get("examples") is None or (result.get("loss") is None and result["examples"] != 0):
        raise TypeError('evaluate= must return a dict such as {"examples": 200, "loss": 0.3}')
    means = dict(result)
    count = count_of(means.pop("examples"), least=0)
    return Report(count, figures_of(count, means))


def _answer(model: Exchange, method: str, *arguments: Any) -> Any:
    try:
        if method == "describe":
            return model.describe(arguments[0])
        if method == "evaluate":
            raise ValueError("the script has no validation data; pass evaluate= to rounds()")
        return getattr(model, method)(*arguments)
    except (ValueError, OSError, JobRefused) as error:
        return JobRefused(str(error)) if method == "describe" else error
