"""The parties of a local run. :func:`parties_of` decides once what each argument is, and later steps only use its result."""

from __future__ import annotations

import collections
import contextlib
import functools
import numbers
import os
from concurrent.futures import Executor
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Dict, Iterable, Iterator, List, Mapping, Sequence, Union

from .._command.settings import is_path
from .._hooks import HasLocalTensors, KeepsState, TakesKeys, model_of, needs_state_file, supports
from .._serving.hosting import as_trainer, is_table
from .._serving.job_states import JobStates
from .._serving.resumed_party import ResumedParty
from ..results import Result
from .host import LocalHost
from .simulated import Maker


@dataclass(frozen=True)
class TableParty:
    """A party whose node reads a table, and does the work itself."""

    name: str
    table: Any
    """A path or a DataFrame."""
    label: str
    """The party in an error's text: its file if it has no name of its own."""


@dataclass(frozen=True)
class TrainerParty:
    """A party whose node calls a trainer in this process."""

    name: str
    trainer: Any
    """The caller's own object, or the adapter of a Flower client."""


Party = Union[TableParty, TrainerParty]


def parties_of(given: Any, keys: Mapping[str, Any], function: Any, executor: Any) -> Parties:
    """Checks the arguments ``parties``, ``trainer`` and ``executor``. A number of parties is in the job's ``keys``, and not ``given``."""
    named = by_name(given)
    count = keys.get("parties", 0)
    if function is not None and (named or not callable(function) or not isinstance(count, numbers.Integral) or count < 1):
        raise ValueError("trainer= takes a function of a party's index, with the number of parties, as in run(100, trainer=make)")
    if executor is not None and not isinstance(executor, Executor):
        raise TypeError(f"executor= takes a concurrent.futures.Executor, not a {type(executor).__name__}; for Dask, client.get_executor()")
    if function is not None:
        return MadeParties(function, int(count), list(keys))
    parties = [_party_of(name, value, index, len(named)) for index, (name, value) in enumerate(named.items())]
    if executor is not None and not any(isinstance(party, TrainerParty) for party in parties):
        raise ValueError("executor= runs Python trainers, and this run has none; leave it out")
    return ListedParties(parties) if parties else Parties()


def by_name(given: Any) -> Dict[str, Any]:
    """The items of a dict, or those of a list under the names that the program would give them."""
    if given is None:
        return {}
    if is_table(given) or not isinstance(given, Iterable):
        raise TypeError(
            "parties takes a list with a trainer or table for each party; give a job file as job=, a table to split as data=, "
            "and a function that makes trainers as trainer=")
    if isinstance(given, Mapping):
        named = {str(name): value for name, value in given.items()}
    else:
        named = {default_name(index): value for index, value in enumerate(given)}
    if not named:
        raise ValueError("there are no parties; give a trainer or table for each")
    for name in named:
        if set(name) & set("=,:/\\"):
            raise ValueError(f"{name!r} is not a party's name; use lower-case letters, digits and hyphens")
    return named


def default_name(index: int) -> str:
    return f"node-{index + 1:03}"


def _party_of(name: str, value: Any, index: int, count: int) -> Party:
    if not is_table(value):
        return TrainerParty(name, as_trainer(value, index, count))
    is_unnamed_file = name == default_name(index) and is_path(value) and os.path.isfile(value)
    return TableParty(name, value, label=str(value) if is_unnamed_file else name)


class Parties:
    """The steps that a run takes for its parties, in the order of the calls.

    This base class also serves a run whose parties the program makes from the job's ``data``, so its steps do nothing.
    """

    def offer(self, host: LocalHost, folder: Path) -> List[str]:
        """Makes the parties' trainers and tables available to their nodes, and returns the program's options for them."""
        return []

    def keep_states(self, folder: Path, resume: bool, afterwards: contextlib.ExitStack) -> None:
        """Lets the trainers keep their states in the run's folder, until ``afterwards`` closes."""

    def tell_keys(self, keys: Iterable[str], afterwards: contextlib.ExitStack) -> None:
        """Tells the trainers which job keys the caller has set, until ``afterwards`` closes.

        A plan has only values, so a scikit-learn trainer could not otherwise tell an explicit ``weight_decay=0`` from the default.
        """

    def labels(self) -> Dict[str, str]:
        """The words for parties in an error's text, by name. Any other party appears under its name."""
        return {}

    def finish(self, result: Result) -> None:
        """Follows a successful run, before the trainers get its final model."""


class ListedParties(Parties):
    """The caller's own trainers and tables."""

    def __init__(self, parties: Sequence[Party]) -> None:
        self._all = parties
        self._with_table = [party for party in parties if isinstance(party, TableParty)]
        self._with_trainer = [party for party in parties if isinstance(party, TrainerParty)]

    def offer(self, host: LocalHost, folder: Path) -> List[str]:
        sources = {}
        if self._with_trainer:
            stand_ins = {party.name: host.stand_in(host.adopt(party.trainer)) for party in self._with_trainer}
            sources = dict.fromkeys(stand_ins, host.offer_all(stand_ins))
        for party in self._with_table:
            sources[party.name] = host.table(party.table, party.name)
        self._require_separate(host.trains_in_threads)
        return [f"--party={party.name}={sources[party.name]}" for party in self._all]

    def keep_states(self, folder: Path, resume: bool, afterwards: contextlib.ExitStack) -> None:
        for party in self._with_trainer:
            trainer = party.trainer
            if supports(trainer, KeepsState):
                afterwards.callback(trainer.keep_state, None, False)
                if resume:
                    JobStates.of(trainer).expect_file(trainer)
                trainer.keep_state(str(folder / "local" / f"{party.name}.pt"), resume)
            if needs_state_file(trainer):
                states = JobStates.of(trainer)
                afterwards.callback(setattr, states, "in_folder", None)
                states.in_folder = ResumedParty(folder / "local" / party.name, resume)

    def tell_keys(self, keys: Iterable[str], afterwards: contextlib.ExitStack) -> None:
        for party in self._with_trainer:
            if supports(party.trainer, TakesKeys):
                party.trainer._take_keys(keys)
                afterwards.callback(party.trainer._take_keys, ())

    def labels(self) -> Dict[str, str]:
        return {party.name: party.label for party in self._with_table}

    def _require_separate(self, trains_in_threads: bool) -> None:
        """Follows the trainers' ``__enter__``, in which they may make their models."""
        trainers = [party.trainer for party in self._with_trainer]
        models = [id(trainer.model if hasattr(model_of(trainer), "state_dict") else trainer) for trainer in trainers]
        if trains_in_threads and len(set(models)) < len(models):
            raise ValueError("with parallel=True, parties cannot share a model; give each a copy.deepcopy(model)")
        uses = collections.Counter(map(id, trainers))
        for trainer in trainers:
            if uses[id(trainer)] > 1 and supports(trainer, HasLocalTensors) and trainer.local_tensors():
                raise ValueError("with local tensors, parties cannot share a trainer; make one for each party")


class MadeParties(Parties):
    """Parties whose trainers the function ``trainer=`` makes for each call. Each new trainer gets the keys and its party's state."""

    def __init__(self, function: Callable[[int], Any], count: int, keys: List[str]) -> None:
        self._function = function
        self._count = count
        self._keys = keys

    def offer(self, host: LocalHost, folder: Path) -> List[str]:
        make = functools.partial(_make_trainer, self._function, self._count, self._keys)  # an executor's workers get it pickled
        self._maker = host.maker(make, folder, self._function, self._count)
        JobStates.of(host.first_trainer).stands_for_all = self._count > 1
        address = host.offer_all(_MadeByName(self._maker, self._count))
        return [f"--trainer={address.removeprefix('trainer:')}"]

    def finish(self, result: Result) -> None:
        self._maker.finish(default_name(0))
        self._maker.states.note_result(lambda: result.model)


class _MadeByName(Mapping[str, Any]):
    """The stand-ins of made parties, each of which exists only once it is looked up."""

    def __init__(self, maker: Maker, count: int) -> None:
        self._maker = maker
        self._count = count

    def __getitem__(self, name: str) -> Any:
        return self._maker.party(int(name.removeprefix("node-")) - 1)

    def __iter__(self) -> Iterator[str]:
        return map(default_name, range(self._count))

    def __len__(self) -> int:
        return self._count


def _make_trainer(function: Callable[[int], Any], count: int, keys: List[str], index: int) -> Any:
    made = function(index)
    if is_table(made):
        raise TypeError("the function of trainer= must return a trainer; give tables as a list of parties")
    trainer = as_trainer(made, index, count)
    if supports(trainer, TakesKeys):
        trainer._take_keys(keys)
    return trainer
