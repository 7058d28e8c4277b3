"""Trees with a column of row weights, against XGBoost's sample weights."""

import json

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


def grow(call, target, weight=WEIGHT, table=TABLE, **settings):
    kind = {"type": "number"} if target.dtype.kind == "f" else {"type": "string", "categories": [*map(str, np.unique(target))]}
    schema = {"fields": [{"name": "x", "type": "integer"}, weight, {"name": "y", **kind}], "target": "y"}
    sites = [table.assign(y=target)[site::3] for site in range(3)]
    return call(sites, JOB, schema=schema, folder="run", progress=False, **settings)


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
