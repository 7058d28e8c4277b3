"""XGBoost and scikit-learn on the pooled rows, from the generator's own values.

Each reference takes a table, the job's keys and a seed, and returns its predictions for the fresh rows: a column per class, or numbers.
It holds out persons, with all their rows.
"""

import warnings

import numpy as np
import pandas as pd
import xgboost
from scipy.special import softmax
from sklearn import metrics
from sklearn.exceptions import ConvergenceWarning
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.neural_network import MLPClassifier
from sklearn.tree import ExtraTreeRegressor

from table_generator import ONE_VALUE


def classes_of(table):
    column = table.rows[table.target]
    return list(column.cat.categories) if column.dtype == "category" else []


def labels_of(table, frame):
    return frame[table.target].cat.codes.to_numpy() if classes_of(table) else frame[table.target].to_numpy()


def measure(labels, predictions):
    """scikit-learn's metrics, by the names of `model evaluate --json`."""
    if predictions.ndim == 1:
        return {
            "r2": metrics.r2_score(labels, predictions), "mae": metrics.mean_absolute_error(labels, predictions),
            "rmse": metrics.mean_squared_error(labels, predictions) ** 0.5}
    truth = np.eye(predictions.shape[1])[labels]
    # With two classes the AUC is that of the second, whose probabilities round to other ties than the first's.
    ranked = slice(1 if truth.shape[1] == 2 else 0, None)
    return {
        "auc": metrics.roc_auc_score(truth[:, ranked], predictions[:, ranked]),
        "accuracy": metrics.accuracy_score(labels, predictions.argmax(axis=1)),
        "loss": metrics.log_loss(truth, predictions / predictions.sum(axis=1, keepdims=True))}


def scores(labels, predictions):
    """The R² of probabilities (Brier skill score) finds risks that are ranked well but wrong."""
    if predictions.ndim == 1:
        return {"R2": metrics.r2_score(labels, predictions)}
    truth = np.eye(predictions.shape[1])[labels]
    return {"AUC": metrics.roc_auc_score(truth, predictions), "Brier skill": metrics.r2_score(truth, predictions)}


def boosted(table, keys, seed, held_out, start=None, **parameters):
    labels = labels_of(table, table.rows)
    classes = len(classes_of(table))
    weights = _weights(keys, labels)
    is_held = np.random.default_rng(seed).random(len(labels))[table.person] < held_out
    objective = {0: "count:poisson" if keys.get("loss") == "poisson" else "reg:squarederror", 2: "binary:logistic"}.get(classes)
    # XGBoost has no minimum of rows, but with squared error the Hessian counts them. Its minimum gain of 1e-6 needs a unit target.
    is_squared = objective == "reg:squarederror"
    centre, unit = (labels.mean(), labels.std()) if is_squared else (0, 1)
    labels = (labels - centre) / unit
    mean = np.average(labels[~is_held], weights=weights[~is_held]) if start is None else (start - centre) / unit
    parameters = {
        "tree_method": "hist", "nthread": 1, "seed": seed, "eta": keys["lr"], "max_depth": keys["max-depth"],
        "lambda": keys.get("lambda", 1), "subsample": keys.get("subsample", 1), "colsample_bytree": keys.get("colsample", 1),
        "max_bin": keys.get("max-bin", 256), "min_child_weight": (10 if is_squared else 1) * np.bincount(table.person).mean(),
        **({"objective": objective, "base_score": mean} if objective else {
            "objective": "multi:softprob", "num_class": classes, "base_score": 0.5}),
        **({"eval_metric": "rmse"} if not classes else {}), **parameters}
    features, types = _tree_features(table, table.rows)
    train, held = (
        xgboost.DMatrix(features[rows], labels[rows], weight=weights[rows], feature_types=types, enable_categorical=True, nthread=1)
        for rows in (~is_held, is_held))
    stopping = {"evals": [(held, "held")], "early_stopping_rounds": keys["early-stopping"]} if "early-stopping" in keys else {}
    booster = xgboost.train(parameters, train, keys["rounds"], verbose_eval=False, **stopping)
    fresh = xgboost.DMatrix(_tree_features(table, table.fresh)[0], feature_types=types, enable_categorical=True, nthread=1)
    predictions = booster.predict(fresh, iteration_range=(0, booster.best_iteration + 1 if stopping else 0)).astype(float)
    return np.column_stack([1 - predictions, predictions]) if classes == 2 else centre + unit * predictions


def randomly_split(table, keys, seed):
    """Newton boosting without noise, on trees that split a random column at a random quantile."""
    labels = labels_of(table, table.rows)
    classes = len(classes_of(table))
    features = pd.DataFrame(_tree_features(table, pd.concat([table.rows, table.fresh]))[0]).rank(pct=True).fillna(-0.1).to_numpy()
    truth = np.eye(classes)[labels] if classes else labels[:, None]
    count = len(labels)
    margins = np.tile(np.log(truth.mean(axis=0)) if classes else truth.mean(axis=0), (len(features), 1))
    random = np.random.RandomState(seed)
    for _ in range(keys["rounds"]):
        fitted = softmax(margins[:count], axis=1) if classes else margins[:count]
        hessians = 2 * fitted * (1 - fitted) if classes else np.ones_like(fitted)
        tree = ExtraTreeRegressor(max_depth=keys["max-depth"], max_features=1, random_state=random)
        leaves = tree.fit(features[:count], random.normal(size=count)).apply(features)
        for k in range(truth.shape[1]):
            gradient, hessian = (np.bincount(leaves[:count], terms[:, k], leaves.max() + 1) for terms in (truth - fitted, hessians))
            margins[:, k] += keys["lr"] * (gradient / (hessian + 1))[leaves]
    return softmax(margins[count:], axis=1) if classes else margins[count:, 0]


def linear(table, keys, seed, held_out):
    features, labels, weights, fresh = _standard_rows(table, keys, seed, held_out)
    model = LogisticRegression(tol=1e-8, max_iter=2000) if classes_of(table) else Ridge()
    model.fit(features, labels, weights)
    return model.predict_proba(fresh) if classes_of(table) else model.predict(fresh)


def network(table, keys, seed, held_out):
    """A classifier with the job's hidden layers, and otherwise scikit-learn's defaults."""
    features, labels, _, fresh = _standard_rows(table, keys, seed, held_out)
    model = MLPClassifier([int(units) for units in keys["model"].removeprefix("mlp:").split(",")], random_state=seed)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", ConvergenceWarning)
        return model.fit(features, labels).predict_proba(fresh)


def _standard_rows(table, keys, seed, held_out):
    """Numbers are standardised, categories are one-hot, yes and ticks are 1, and other gaps get the mean."""
    labels = labels_of(table, table.rows)
    is_kept = np.random.default_rng(seed).random(len(labels))[table.person] >= held_out
    columns = []
    for name in table.inputs:
        values = _coded(pd.concat([table.rows[name], table.fresh[name]]))
        kind = table.kinds[name]
        known = values[:len(labels)][is_kept]
        if kind in ONE_VALUE:
            columns.append(~np.isnan(values))
        elif kind in ("category", "many", "date"):
            columns.extend(values == code for code in np.unique(known[~np.isnan(known)]))
        else:
            unit = 1 if kind in ("flag", "yes_no", "constant") else np.nanstd(known)
            columns.append(np.nan_to_num((values - np.nanmean(known)) / unit))
    features, fresh = np.split(np.column_stack(columns).astype(float), [len(labels)])
    return features[is_kept], labels[is_kept], _weights(keys, labels)[is_kept], fresh


def _weights(keys, labels):
    return np.array(keys["class-weights"].split("/"), float)[labels] if "class-weights" in keys else np.ones(len(labels))


def _coded(column):
    """A date counts by its weekday."""
    if column.dtype == "category":
        return np.where(column.isna(), np.nan, column.cat.codes)
    return (column.dt.weekday if column.dtype.kind == "M" else column).to_numpy(float)


def _tree_features(table, frame):
    types = ["c" if table.kinds[name] in ("category", "many", "date") else "q" for name in table.inputs]
    return np.column_stack([_coded(frame[name]) for name in table.inputs]), types
