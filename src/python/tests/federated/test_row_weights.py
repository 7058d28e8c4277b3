"""Trees with a column of row weights, against XGBoost's sample weights."""

import json
import re

import numpy as np
import pytest

import demofl
from parties import leaves_nothing, patient_jobs  # noqa: F401

pd = pytest.importorskip("pandas")
RANDOM = np.random.default_rng(0)
X = RANDOM.integers(0, 8, 600)
NUMBER = X + RANDOM.normal(size=600)
TABLE = pd.DataFrame({"x": X, "w": np.where(NUMBER > X, 5, RANDOM.uniform(size=600))})
WEIGHT = {"name": "w", "type": "number", "constraints": {"minimum": 0, "maximum": 5}}
JOB = {"model": "trees", "rounds": 3, "max-depth": 2, "lr": 0.5, "held-out": 0, "row-weights": "w"}


def grow(call, target, weight=WEIGHT, table=TABLE, folder="run", **settings):
    kind = {"type": "number"} if target.dtype.kind == "f" else {"type": "string", "categories": [*map(str, np.unique(target))]}
    schema = {"fields": [{"name": "x", "type": "integer"}, weight, {"name": "y", **kind}], "target": "y"}
    sites = [table.assign(y=target)[site::3] for site in range(3)]
    return call(sites, JOB, schema=schema, folder=folder, progress=False, **settings)


@pytest.mark.parametrize("call, objective, target", [
    ("run", "reg:squarederror", NUMBER), ("simulate", "count:poisson", NUMBER.round().clip(0)),
    ("simulate", "binary:logistic", (NUMBER > 3.5).astype(int)), ("simulate", "multi:softprob", np.digitize(NUMBER, [2, 5])),
], ids=lambda value: value if isinstance(value, str) else "")
def test_weighted_trees_are_those_of_xgboost(call, objective, target):
    xgboost = pytest.importorskip("xgboost")
    grow(getattr(demofl, call), target, loss="poisson" if objective == "count:poisson" else None)

    with open("run/model.json", encoding="utf-8") as file:
        start = json.load(file)["learner"]["learner_model_param"]
    settings = {"objective": objective, "max_depth": 2, "eta": 0.5, "base_score": start["base_score"], "num_class": start["num_class"]}
    rows = xgboost.DMatrix(TABLE[["x"]].astype(float), target, weight=TABLE["w"])
    expected = xgboost.train({**settings, "tree_method": "exact"}, rows, 3).predict(rows)
    np.testing.assert_allclose(xgboost.Booster(model_file="run/model.json").predict(rows), expected, rtol=1e-4, atol=1e-5)


@pytest.mark.parametrize("options, cause", [
    ({"weight": {"name": "w", "type": "number"}}, "Set its minimum and maximum"), ({"row_weights": "y"}, "no numeric input"),
    ({"table": TABLE.assign(w=TABLE["w"].where(TABLE.index != 7))}, "no valid weight in 'w'"),
    ({"table": TABLE.assign(w=TABLE["w"] * 2)}, "'w'"), ({"epsilon": 1}, "row-weights is set")])
def test_weights_that_cannot_be_used_are_refused(options, cause):
    with pytest.raises(demofl.Error, match=cause):
        grow(demofl.simulate, NUMBER, **options)


@pytest.mark.parametrize("target", [NUMBER, (NUMBER > 3.5).astype(int)], ids=["number", "class"])
def test_boosting_starts_from_the_weighted_mean(target):
    grow(demofl.simulate, target)

    with open("run/model.json", encoding="utf-8") as file:
        start = float(json.load(file)["learner"]["learner_model_param"]["base_score"].strip("[]"))
    assert start == pytest.approx(np.average(target, weights=TABLE["w"]), rel=1e-6)


def test_rows_of_weight_zero_change_nothing():
    clean = grow(demofl.simulate, NUMBER).predict(TABLE)
    broken = pd.concat([TABLE, pd.DataFrame({"x": np.arange(60), "w": 0.0})], ignore_index=True)

    result = grow(demofl.simulate, np.append(NUMBER, np.full(60, 1e20)), table=broken, folder="broken")

    assert result.predict(TABLE).equals(clean)


def mixed(number):
    number = (number + 0x9E3779B97F4A7C15) % 2 ** 64
    number = (number ^ number >> 30) * 0xBF58476D1CE4E5B9 % 2 ** 64
    number = (number ^ number >> 27) * 0x94D049BB133111EB % 2 ** 64
    return number ^ number >> 31


def is_held_out(x, y, share, seed):
    """The program's draw for a row that has no equal."""
    bits_of_x, bits_of_y = np.float32([x, y]).view(np.uint32).tolist()
    return mixed(mixed(mixed(bits_of_y) ^ bits_of_x) ^ mixed(seed ^ 0x48454C44)) < share * 2 ** 64


@pytest.mark.parametrize("metrics, edges", [(["rmse"], None), (["logloss", "error", "auc"], [3.5]), (["mlogloss", "merror"], [2, 5])])
def test_held_out_metrics_and_early_stopping_are_those_of_xgboost(metrics, edges):
    xgboost = pytest.importorskip("xgboost")
    table = TABLE.assign(x=X * 600 + np.arange(600))
    target = NUMBER if edges is None else np.digitize(NUMBER, edges)
    job = dict(table=table, held_out=0.3, seed=1, rounds=12, max_depth=3, lr=1)
    result = grow(demofl.simulate, target, **job)
    grow(demofl.simulate, target, early_stopping=2, folder="stopped", **job)

    held = np.array([is_held_out(x, y, 0.3, seed=1) for x, y in zip(table["x"], target)])
    rows = xgboost.DMatrix(table[["x"]][held].astype(float), target[held], weight=table["w"][held])
    model = xgboost.Booster(model_file="run/model.json")

    def measured(metric, rounds):
        first = model[:rounds]
        first.set_param("eval_metric", metric)
        return float(first.eval(rows).rpartition(":")[2])

    history = result.history.set_index("round")
    losses = [measured(metrics[0], rounds) for rounds in range(1, 13)]
    np.testing.assert_allclose(history["loss"].dropna(), losses, rtol=1e-5)
    best = next(rounds for rounds in range(1, 13) if losses[rounds - 1] <= min(losses[:rounds + 2]))
    assert best < 10 and xgboost.Booster(model_file="stopped/model.json").num_boosted_rounds() == best
    if edges is not None:
        assert history["accuracy"][12] == pytest.approx(1 - measured(metrics[1], 12), rel=1e-5)
    if "auc" in metrics:
        auc, error = map(float, re.search(r"AUC (\S+) ± (\S+)", result.report["rounds"][-1]["plot"]["title"]).groups())
        assert abs(auc - measured("auc", 12)) <= error + 1e-4 and error < 0.02
