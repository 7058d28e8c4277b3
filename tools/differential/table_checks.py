"""What must hold of a model on a drawn table. Each check yields a sentence for each fault."""

import warnings

import numpy as np
import pandas as pd
import xgboost

import demofl.trees
from table_generator import CONTINUOUS
from table_references import classes_of, labels_of, measure, scores

TOLERANCE = 0.01
SEEDS = (2, 20)


def compare(table, predictions, reference):
    """Each score on the fresh rows, with the reference's mean and the shortfall that is allowed: 0.01, or its range over seeds."""
    labels = labels_of(table, table.fresh)
    ours = scores(labels, predictions)
    theirs = []
    for count in SEEDS:
        theirs += [scores(labels, reference(seed)) for seed in range(len(theirs), count)]
        known = pd.DataFrame(theirs)
        rows = [(name, ours[name], known[name].mean(), max(TOLERANCE, known[name].max() - known[name].min())) for name in ours]
        if all(mean - score <= TOLERANCE for _, score, mean, _ in rows):
            break
    return rows


def evaluation(run, predictions):
    """`model evaluate` has the rows at hand, so only the digits of the prediction file limit the agreement."""
    labels = labels_of(run.table, run.table.fresh)
    shown = run.evaluate(run.table.fresh)
    true = measure(labels, predictions)
    if predictions.ndim == 2:
        confidence = predictions.max(axis=1)
        is_right = predictions.argmax(axis=1) == labels
        gaps = np.bincount(np.minimum(10 * confidence, 9).astype(int), confidence - is_right)
        true["calibrationError"] = np.abs(gaps).sum() / len(labels)
    for name, value in {**true, "count": len(labels)}.items():
        if shown.get(name) is None or abs(shown[name] - value) > 1e-6 * (value if name in ("rmse", "mae") else 1):
            yield f"model evaluate gives {name} {shown.get(name)}, and scikit-learn {value:.6g}"


def held_out(run, predictions, shown, share):
    """The held-out rows are secret, so their metrics must be those of as many fresh rows, within five standard errors."""
    labels = labels_of(run.table, run.table.fresh)
    random = np.random.default_rng(0)
    visits = np.bincount(run.table.person)
    count = int(share * (visits.sum() ** 2 / (visits ** 2).sum()))  # Kish's effective sample size
    samples = [random.integers(len(labels), size=count) for _ in range(25)]
    samples = [rows for rows in samples if len(set(labels[rows])) >= len(classes_of(run.table))]
    if predictions.ndim == 2 and np.bincount(labels).min() * count < 10 * len(labels):
        return
    typical = pd.DataFrame([measure(labels[rows], predictions[rows]) for rows in samples])
    for name, value in shown.items():
        mean = typical[name].mean()
        error = typical[name].std() * np.sqrt(1 + count / len(labels))
        if value is None or not abs(value - mean) <= 5 * error + 1e-3 * abs(mean):
            yield f"the held-out {name} is given as {value}, but is {mean:.4g} ± {error:.2g} on as many fresh rows"


def with_unknown_category(rows, name):
    changed = rows.assign(**{name: rows[name].cat.add_categories("annex")})
    changed.loc[39, name] = "annex"
    return changed


def one_prediction(run, is_trees):
    """The command, Python and XGBoost agree on new rows, of which some lie beyond the bounds. An unknown category is refused."""
    table = run.table
    rows = run.table.fresh[:40].drop(columns=run.table.target)
    unusual = []
    for name in table.inputs:
        bounds = run.fields[name].get("constraints", {})
        if table.kinds[name] in CONTINUOUS and {"minimum", "maximum"} <= set(bounds):
            width = bounds["maximum"] - bounds["minimum"]
            # An even number is no code such as 999.
            rows.loc[0:2, name] = 2 * np.ceil((bounds["maximum"] + width) / 2)
            rows.loc[3:4, name] = 2 * np.floor((bounds["minimum"] - width) / 2)
            unusual.append(name)
    known = rows
    rows = rows.copy()
    unknown = None
    for name in table.inputs:
        if table.kinds[name] in ("category", "many") and "categories" in run.fields[name]:
            if "rareAs" in run.fields[name]:
                rows = with_unknown_category(rows, name)
                unusual.append(name)
            else:
                unknown = name
    if unknown is not None and not run.refuses(with_unknown_category(known, unknown), unknown):
        yield f"model predict does not refuse an unknown category in {unknown}"

    command, warned = run.predict(rows)
    python, warned_in_python = run.predict_in_python(rows)
    unit = table.rows[table.target].std() if command.ndim == 1 else 1
    tolerance = 1e-5 * unit + 1e-6 * np.abs(command).max()
    if np.abs(command - python).max() > tolerance:
        yield f"the command and Python differ by {np.abs(command - python).max():.3g}"
    for source, text in {"model predict": warned, "Result.predict": warned_in_python}.items():
        if silent := [name for name in unusual if name not in text]:
            yield f"{source} does not warn of values beyond the bounds or unknown categories in {', '.join(silent)}"
    if is_trees:
        booster = xgboost.Booster({"nthread": 1}, model_file=str(run.result.model_path))
        with warnings.catch_warnings():
            warnings.filterwarnings("ignore", ".* does not fit the schema")
            exported = booster.predict(demofl.trees.dmatrix(booster, known[:39])).astype(float)
        if command.ndim == 2:
            exported = run.in_table_order(exported if exported.ndim == 2 else np.column_stack([1 - exported, exported]))
        if np.abs(command[:39] - exported).max() > tolerance:
            yield f"the command and the model in XGBoost differ by {np.abs(command[:39] - exported).max():.3g}"


def is_explained(run, names):
    """Whether the run warns that one of these columns has too few bins. An origin excuses nothing: it is there to prevent the loss."""
    return any(name in part.split(":")[0] for name in names for message in run.messages for part in message.split("too few bins for")[1:])
