"""The differential test of models on tables: scripts/differential tables --help."""

from __future__ import annotations

import argparse
import collections
import dataclasses
import functools
import os
import sys
import tempfile
import traceback
from pathlib import Path

import numpy as np

import table_checks as checks
import table_references as references
from harness.command_host import CommandHost
from table_generator import CONTINUOUS, PERSON, draw_table, draw_visits
from table_runs import Refusal, TableRun

MODELS = ("exact", "linear", "coopetitive", "private")
CHANGES = {"shifted by 1e9": lambda column: column + 1e9, "scaled by 1e-6": lambda column: column * 1e-6}
LINEAR_METRICS = {"root mean squared error": "rmse", "mean absolute error": "mae", "R2": "r2", "accuracy": "accuracy", "log loss": "loss"}


@dataclasses.dataclass
class Outcome:
    """`scores` are those of `checks.compare`. A draw is `warned` if it falls short and the run has said why."""

    seed: int
    model: str
    text: str
    scores: list = dataclasses.field(default_factory=list)
    faults: list = dataclasses.field(default_factory=list)
    refusal: str = ""
    is_warned: bool = False
    is_changed: bool = False

    @property
    def verdict(self):
        if self.faults:
            return "failed"
        if self.refusal:
            return "refused"
        if self.is_warned:
            return "warned"
        return "equal"


def models_of(seed):
    """The slower kinds of trees get every fifth table."""
    return ["exact", "linear", *{1: ["coopetitive"], 3: ["private"]}.get(seed % 5, [])]


def draw_keys(random, model, table):
    """The job's keys, with few boosting rounds. Each option keeps its default in most draws."""
    def sometimes(key, *values):
        return {key: values[random.integers(len(values))]} if random.random() < 0.2 else {}

    weights = sometimes("class-weights", "1/3") if len(references.classes_of(table)) == 2 else {}
    if model == "linear":
        return {"model": "linear", **({"solver": "lbfgs", **weights} if weights else {})}
    if model == "private":
        return {"model": "trees", "epsilon": 200, "rounds": 40, "lr": 0.5, "max-depth": 3}
    counts = {"loss": "poisson"} if table.kinds[table.target] == "counts" and random.random() < 0.5 else {}
    if model == "coopetitive":
        return {"model": "trees", "layout": "coopetitive", "rounds": 4, "lr": 0.7, "max-depth": 2, "max-bin": 32, **weights}
    if PERSON in table.rows:
        # Deep trees learn persons by heart, which held-out rows of the same persons would reward.
        return {"model": "trees", "rounds": 8, "lr": 0.5, "max-depth": 6, "held-out": 0.3, **counts, **sometimes("subsample", 0.7)}
    return {
        "model": "trees", "rounds": int(random.integers(4, 9)), "lr": float(random.choice([0.1, 0.3, 0.5])),
        "max-depth": int(random.integers(2, 5)), **weights, **counts, **sometimes("held-out", 0.2), **sometimes("subsample", 0.7),
        **sometimes("lambda", 10), **sometimes("early-stopping", 2), **sometimes("max-bin", 64)}


def check(host, seed, model, folder, in_processes=False, has_visits=False):
    """One draw: a table, a job, and every check."""
    table = draw_visits(seed) if has_visits else draw_table(seed)
    random = np.random.default_rng([seed, 1 + MODELS.index(model)])
    keys = draw_keys(random, model, table)
    share = float(random.choice([0, 0.2])) if model == "linear" else keys.get("held-out", 0.1 if model == "exact" else 0)
    outcome = Outcome(seed, model, f"{table}; {' '.join(f'{key}={value}' for key, value in keys.items())}; held out {share}")
    train = functools.partial(TableRun, host, keys=keys, test_share=share if model == "linear" else None)
    try:
        run = train(table, folder / "drawn", in_processes=in_processes)
        predictions, _ = run.predict(table.fresh)
        reference = functools.cache(functools.partial(_reference, run, model, keys, share))
        _score(outcome, run, predictions, reference)
        # In one process, the nodes share the threads that read tables, and their warnings cannot be told apart.
        if in_processes and has_visits != any("' repeats" in message for message in run.messages):
            outcome.faults.append("no owner hears of the repeated identifier" if has_visits else "an owner hears of repeats")
        outcome.faults += checks.evaluation(run, predictions)
        outcome.faults += checks.held_out(run, predictions, _held_out_metrics(run, model, keys), share) if share else []
        outcome.faults += checks.one_prediction(run, is_trees=model != "linear")
        if (names := [name for name in table.inputs if table.kinds[name] in CONTINUOUS]) and random.random() < 0.3:
            how = list(CHANGES)[random.integers(2)]
            changed = train(table.changed(names[0], CHANGES[how]), folder / "changed")
            _score_changed(outcome, changed, f"with {names[0]} {how}", names[0], reference)
    except Refusal as refusal:
        outcome.refusal = str(refusal).replace(f"{folder}{os.sep}", "")
    except Exception:
        outcome.faults.append(traceback.format_exc(limit=-3))
    return outcome


def _reference(run, model, keys, share, seed):
    if model == "linear":
        return references.linear(run.table, keys, seed, share)
    if model == "private":
        return references.randomly_split(run.table, keys, seed)
    if model == "exact":
        return references.boosted(run.table, keys, seed, share)
    # Coopetitive trees split one category from the rest, and start between the target's bounds. A seed moves XGBoost's few bin edges.
    bounds = run.fields[run.table.target].get("constraints")
    start = (bounds["minimum"] + bounds["maximum"]) / 2 if bounds else 0.5
    return references.boosted(run.table, keys, seed, 0.1, start, max_cat_to_onehot=1000)


def _score(outcome, run, predictions, reference):
    outcome.scores = checks.compare(run.table, predictions, reference)
    for name, score, mean, allowed in outcome.scores:
        if mean - score <= allowed:
            continue
        if outcome.model in ("coopetitive", "private") and checks.is_explained(run, [*run.table.inputs, run.table.target]):
            outcome.is_warned = True
        else:
            outcome.faults.append(f"{name} is {score:.3f} on fresh rows, and the reference's {mean:.3f} ± {allowed:.3f}")


def _score_changed(outcome, run, how, column, reference):
    """Other values draw other held-out rows, so the reference's spread over seeds applies here too."""
    outcome.is_changed = True
    changed = checks.compare(run.table, run.predict(run.table.fresh)[0], reference)
    outcome.faults += [f"{how}, {fault}" for fault in checks.one_prediction(run, is_trees=outcome.model != "linear")]
    for (name, before, *_), (_, score, mean, allowed) in zip(outcome.scores, changed):
        if before - score < checks.TOLERANCE or mean - score <= allowed:
            continue
        if checks.is_explained(run, [column]):
            outcome.is_warned = True
        else:
            outcome.faults.append(f"{name} falls from {before:.3f} to {score:.3f} {how}")


def _held_out_metrics(run, model, keys):
    if model == "linear":
        shown = dict(run.result["evaluation"].to_numpy().tolist())
        return {LINEAR_METRICS[name]: value for name, value in shown.items() if name in LINEAR_METRICS}
    if "class-weights" in keys:
        return {}
    history = run.result.history
    kept = history.loc[history.loss.idxmin()] if "early-stopping" in keys else history.iloc[-1]
    return {"loss": kept.loss, "accuracy": kept.accuracy} if references.classes_of(run.table) else {"rmse": kept.loss}


def show(outcome, has_visits):
    print(f"seed {outcome.seed}, {outcome.model}: {outcome.verdict}: {outcome.text}")
    for line in [*outcome.faults, *filter(None, [outcome.refusal])]:
        print(f"  {line}")
    persons = " --persons" if has_visits else ""
    print(f"  scripts/differential tables --first {outcome.seed} --draws 1 --model {outcome.model}{persons} --keep FOLDER", flush=True)


def summarise(outcomes):
    for model in MODELS:
        if not (own := [outcome for outcome in outcomes if outcome.model == model]):
            continue
        verdicts = collections.Counter(outcome.verdict for outcome in own)
        counts = ", ".join(f"{verdicts[verdict]} {verdict}" for verdict in ("equal", "warned", "refused", "failed"))
        scored = sorted((outcome for outcome in own if outcome.scores), key=lambda outcome: outcome.scores[0][1] - outcome.scores[0][2])
        differences = np.array([outcome.scores[0][1] - outcome.scores[0][2] for outcome in scored] or [np.nan])
        print(f"\n{model}: {len(own)} tables ({sum(outcome.is_changed for outcome in own)} also shifted or scaled): {counts}")
        print(f"  median difference {np.median(differences):+.4f}, {np.sum(differences < -checks.TOLERANCE)} below -0.01; the worst:")
        for outcome in scored[:5]:
            name, score, mean, allowed = outcome.scores[0]
            print(f"  seed {outcome.seed}: {name} {score:.3f}, reference {mean:.3f} ± {allowed:.3f}, {outcome.verdict}")


def main(arguments=None):
    parser = argparse.ArgumentParser(
        prog="scripts/differential tables", description="Compares models on drawn tables with XGBoost and scikit-learn.")
    parser.add_argument("--host", required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument("--first", type=int, default=0, help="the first seed")
    parser.add_argument("--draws", type=int, default=20, help="the number of tables")
    parser.add_argument("--model", choices=MODELS, action="append", help="default: exact and linear, and the others on every fifth table")
    parser.add_argument("--persons", action="store_true", help="draw several rows for each person")
    parser.add_argument("--processes", action="store_true", help="train through demofl.run, with a process for the server and each node")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep the tables, schemas and runs here")
    options = parser.parse_args(arguments)
    outcomes = []
    with CommandHost(options.host) as host:
        for seed in range(options.first, options.first + options.draws):
            for model in options.model or models_of(seed):
                with tempfile.TemporaryDirectory(prefix="demofl-") as temporary:
                    folder = (options.keep or Path(temporary)).absolute() / f"{seed}-{model}"
                    outcomes.append(check(host, seed, model, folder, options.processes, options.persons))
                if outcomes[-1].verdict in ("failed", "refused"):
                    show(outcomes[-1], options.persons)
    summarise(outcomes)
    # Every drawn table is an ordinary one, so a refusal counts against the product too.
    return int(any(outcome.verdict in ("failed", "refused") for outcome in outcomes))


if __name__ == "__main__":
    sys.exit(main())
