"""Compares the results of a draw of training with the plain loop, which takes from a run only its start model and its samples."""

from __future__ import annotations

import copy
import dataclasses
import itertools
import json
import math
from typing import Any, Dict, Iterator, List, NamedTuple, Optional, Sequence, Tuple

import numpy as np
from pair_data import MODULES, VALIDATING, Draw, PlainLoop, vector_of
from pair_service import warnings_in

import demofl
from demofl import safetensors

PATIENCE = 2

_ROUNDING = 2e-5
_BINNED_AUC = 0.002
_UNTRAINED = ["local-tensors-untrained", "local-tensors-reset"]
"""The codes that say that a figure rests on other local tensors than the model's."""


@dataclasses.dataclass
class Runs:
    """A draw's results in one place. ``second`` has taken turns with ``trained``."""

    place: str
    trained: demofl.Result
    second: Optional[demofl.Result] = None
    evaluated: Optional[demofl.Result] = None
    of_owners: List[demofl.Diagnostic] = dataclasses.field(default_factory=list)


class Verdict(NamedTuple):
    """A fault is a wrong figure of which the analyst is not warned, or any other warning."""

    faults: List[str]
    is_warned: bool


def verdict_of(draw: Draw, runs: Runs) -> Verdict:
    loop, faults = _replay(draw, runs.trained)
    if runs.second is not None:
        faults += [f"in the second job, {fault}" for fault in _replay(draw._replace(stopping=False), runs.second)[1]]
    results = [result for result in (runs.trained, runs.second, runs.evaluated) if result is not None]
    warnings = warnings_in([*runs.of_owners, *(found for result in results for found in result.diagnostics)])
    is_warned = False
    if runs.evaluated is not None and not faults:
        step = _best_step(loop, runs.trained) if draw.stopping and not draw.local else len(loop.models) - 1
        faults = list(_evaluation_faults(loop, step, runs.evaluated))
        told = [found.code for found in warnings_in(demofl.Result(runs.evaluated.folder).diagnostics)]
        lacks_state = draw.local and (draw.stopping or draw.sampling)  # of an earlier model, or at a site that was never sampled
        is_warned = bool(faults) and lacks_state and any(code in _UNTRAINED for code in told)
    if is_warned:
        faults = []
    if draw.local and draw.sampling:  # a site can validate a model before its first round
        is_warned |= any(found.code in _UNTRAINED and found.audience == "analyst" for found in warnings)
    if is_warned:
        warnings = [found for found in warnings if found.code not in _UNTRAINED]
    faults += dict.fromkeys(f"the {found.audience} reads: {found}" for found in warnings)
    return Verdict([f"{runs.place}: {fault}" for fault in faults], is_warned)


def _replay(draw: Draw, result: demofl.Result) -> Tuple[PlainLoop, List[str]]:
    """The plain loop for as many rounds as the run has had, and the run's differences from it."""
    job = result.report["job"]
    rate = json.loads(job["config"])["rate"] if draw.trainer == "flower" else float(job["lr"])
    loop = PlainLoop(draw, safetensors.load("local/start.safetensors"), rate)
    samples = []
    validated = result.history.set_index("round")["val_loss"]
    for step, row in enumerate(result.report["rounds"]):
        samples.append(_sample_of(loop, row, validated.get(step + 1, math.inf)))
        if not samples[-1]:
            return loop, [f"no {row['intersection']} sites explain the losses of round {step + 1}:\n{result.history}"]
        loop.train(samples[-1])
    faults = list(_training_faults(loop, result, samples))
    if draw.sampling and all(len(sample) == len(draw.sites) for sample in samples):
        faults.append("no round has a sample")
    return loop, faults


def _sample_of(loop: PlainLoop, row: Dict[str, Any], next_loss: float) -> Sequence[int]:
    """A report does not name a round's sites. Only one set has the round's loss, or if that is withheld, leads to the next model's."""
    draw = loop.draw
    step = len(loop.models) - 1

    def error_of(sample: Sequence[int]) -> float:
        if row["trainingLoss"] is not None:
            return abs(loop.loss(step, sample, held_out=draw.trainer in VALIDATING) - row["trainingLoss"])
        trial = copy.deepcopy(loop)
        trial.train(sample)
        return abs(trial.loss(step + 1, draw.sites) - next_loss)

    candidates = itertools.combinations(draw.sites, row["intersection"] if draw.sampling else len(draw.sites))
    errors = {sample: error_of(sample) for sample in candidates}
    closest = min(errors, key=errors.__getitem__)
    return closest if errors[closest] < _ROUNDING else ()


def _training_faults(loop: PlainLoop, result: demofl.Result, samples: List[Sequence[int]]) -> Iterator[str]:
    draw = loop.draw
    yield from _differences("the final model", vector_of(result.model), loop.models[-1])
    if draw.trainer in MODULES and set(result.state_dict()) != {"weight", "bias"}:
        yield f"the state dict has {list(result.state_dict())}, which the plain module does not load"

    pooled = {step: loop.loss(step, draw.sites) for step in range(len(loop.models))}
    validated = result.history.set_index("round")["val_loss"].dropna()
    for step, loss in validated.items():
        is_of_sample = step < len(samples) and abs(loss - loop.loss(step, samples[step])) < _ROUNDING
        if not is_of_sample:
            yield from _differences(f"val_loss after {step} rounds", loss, pooled[step])

    if draw.stopping or not draw.sampling:
        best = min(validated.index, key=pooled.__getitem__)
        yield from _differences(f"the best model, which on all sites is that of round {best},", vector_of(result.best), loop.models[best])
    last = _last_round(pooled) if draw.stopping else int(result.report["job"]["rounds"])
    is_late = draw.stopping and draw.trainer in VALIDATING and len(samples) == last + 1  # that round has validated the one before
    if len(samples) != last and not is_late:
        yield f"the run ends after {len(samples)} rounds, and the losses of all sites are {np.round(list(pooled.values()), 4)}"


def _last_round(losses: Dict[int, float]) -> int:
    """The round in which the patience runs out; 0 if none."""
    for step in losses:
        if step - min(range(step + 1), key=losses.__getitem__) >= PATIENCE:
            return step
    return 0


def _best_step(loop: PlainLoop, result: demofl.Result) -> int:
    return int(np.argmin(np.abs(np.array(loop.models) - vector_of(result.best)).max(axis=1)))


def _evaluation_faults(loop: PlainLoop, step: int, result: demofl.Result) -> Iterator[str]:
    draw = loop.draw
    yield from _figure_faults(loop, step, draw.sites, result["measures"], "all sites")
    if not draw.by_site:
        return
    assert "by-site" in result.tables, f"there are no figures by site: {result.warnings}"
    table = result["by-site"]
    for site, name in zip(draw.sites, sorted(set(table.site) - {"All sites"})):
        yield from _figure_faults(loop, step, [site], table[table.site == name], name)


def _figure_faults(loop: PlainLoop, step: int, sites: Sequence[int], table: demofl.results.Table, whose: str) -> Iterator[str]:
    found = table.set_index("measure")["estimate"]
    logits, labels = loop.scores(step, sites)
    expected = {"n": len(labels), "loss": loop.loss(step, sites), "accuracy": np.mean((logits > 0) == labels)}
    for name, value in expected.items():
        yield from _differences(f"the evaluation's {name} at {whose}", found[name], value)
    if loop.draw.has_curves:
        tolerance = _ROUNDING if len(sites) == 1 else _BINNED_AUC
        yield from _differences(f"the evaluation's AUC at {whose}", found["AUC"], loop.auc(step, sites), tolerance)


def _differences(label: str, found: object, expected: object, tolerance: float = _ROUNDING) -> Iterator[str]:
    if not np.allclose(np.array(found, float), expected, rtol=0, atol=tolerance):
        yield f"{label} is {found}, and the plain loop has {expected}"
