"""The baseline of an experiment, in which no party shares anything."""

from __future__ import annotations

import contextlib
import numbers
import pickle
import time
from typing import Any, Callable, Dict, Iterable, Iterator, Mapping, Optional, Tuple, Union

from ._command.settings import JobLike, PathLike, keys_of, new_folder, path_of
from ._hooks import HasPartyState, LoadsPartyState, supports
from ._local.parties import by_name, default_name
from ._serving.hosting import as_trainer, is_table
from ._user_code.state_file import dumps
from .local import run
from .results import Result

# With one party, its update is the mean, and there is nobody to hide it from.
_ONE_PARTY_KEYS = {"fraction": 1, "k_min": 1, "layout": "plain"}
_ONE_PARTY_OPTIONS = {"allow_plain": True, "min_k": 1}
_REFUSED = {
    "resume": "cannot resume",
    "executor": "trains its parties one after another in this process",
    "epsilon": "shares nothing, so it adds no noise",
    "spares": "shares nothing, so it needs no leaders",
}


def run_alone(
    parties: Union[Iterable[Any], Mapping[str, Any], int], job: JobLike = None, *, trainer: Optional[Callable[[int], Any]] = None,
    folder: Optional[PathLike] = None, options: Optional[Mapping[str, Any]] = None, ignore_warnings: Iterable[str] = (), **settings: Any,
) -> Dict[str, Result]:
    """Trains each party on its own data only, and returns each party's :class:`Result` by name. Raises :class:`Error`.

    It takes the arguments of :func:`run`, and makes one run for each party, in a subfolder of ``folder``. All of them start from the same
    model. Each party trains in every round, so ``fraction``, ``k_min`` and ``layout`` do not apply. Tables, ``resume``, ``executor``,
    ``epsilon`` and ``spares`` are refused.
    """
    keys = keys_of(job, settings)
    for key, reason in _REFUSED.items():
        if keys.get(key):
            raise ValueError(f"run_alone() {reason}; leave {key} out")
    if isinstance(parties, numbers.Integral) != (trainer is not None):
        raise ValueError("run_alone() takes a list or dict of trainers, or a number with trainer=; see demofl.partition")
    settings = {**settings, **_ONE_PARTY_KEYS}
    options = {**(options or {}), **_ONE_PARTY_OPTIONS}
    ignored = [*ignore_warnings, "plain-aggregation"]
    results: Dict[str, Result] = {}
    path = new_folder(time.strftime("%Y%m%d-%H%M%S-alone")) if folder is None else path_of(folder)
    if any(path.glob("*/journal")):
        raise ValueError(f"{path} already has the runs of a baseline, and run_alone() cannot resume; name another folder")
    if isinstance(job, Mapping):
        job = {key: value for key, value in job.items() if key != "parties"}
    for name, party in _each_party(parties, trainer):
        with _restoring_state(party) if trainer is not None else contextlib.nullcontext():
            results[name] = run({name: party}, job, folder=path / name, options=options, ignore_warnings=ignored, **settings)
        settings = _with_start_of(results[name], settings)
    return results


def _each_party(parties: Any, make: Optional[Callable[[int], Any]]) -> Iterator[Tuple[str, Any]]:
    """Makes one trainer at a time. A Flower app learns its place among all parties, and not in its own run."""
    if make is not None:
        for index in range(parties):
            yield default_name(index), as_trainer(make(index), index, parties)
        return
    named = by_name(parties)
    if any(map(is_table, named.values())):
        raise ValueError("run_alone() takes trainers, and no tables; give each table to a trainer, such as one of demofl.scikit")
    for index, (name, party) in enumerate(named.items()):
        yield name, as_trainer(party, index, len(named))


@contextlib.contextmanager
def _restoring_state(trainer: Any) -> Iterator[None]:
    """The function of ``trainer=`` may give every party the same module, and the next party must not start from these local tensors."""
    state = trainer.party_state() if supports(trainer, HasPartyState) else None
    copy = pickle.loads(dumps(state))
    yield
    if copy is not None and supports(trainer, LoadsPartyState):
        trainer.load_party_state(copy)


def _with_start_of(result: Result, settings: Dict[str, Any]) -> Dict[str, Any]:
    """The next party's own start would differ, or be the model that this run has left in a shared module."""
    start = result.report["job"].get("start", "random")
    return settings if start == "random" else {**settings, "start": start}
