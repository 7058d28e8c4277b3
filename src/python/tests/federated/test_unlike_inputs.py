"""Tables and start models that do not belong together are refused, and those that do are not."""

import numpy as np
import pandas as pd
import pytest
from parties import leaves_nothing, patient_jobs  # noqa: F401

import demofl

SETTINGS = dict(rounds=2, progress=False, election_window="0ms")


def table(seed, unit=1.0, rows=120):
    random = np.random.default_rng(seed)
    return pd.DataFrame({"creatinine": random.normal(80, 20, rows) * unit, "age": random.normal(60, 9, rows), "y": np.arange(rows) % 2})


def test_a_continued_model_is_not_evaluated_on_a_new_split_of_its_table():
    table(0, rows=300).to_csv("may.csv", index=False)
    table(0, rows=300)[::-1].to_csv("june.csv", index=False)
    keys = dict(SETTINGS, parties=3, model="mlp:4")
    demofl.run(data="may.csv", folder="first", **keys)
    keys["start"] = "first/best.safetensors"

    with pytest.raises(demofl.Error, match="rows that it may have seen. Start a new run with evaluate set to false"):
        demofl.run(data="june.csv", **keys)

    assert demofl.run(data="june.csv", evaluate=False, **keys).model
    assert demofl.run(data="may.csv", **keys).model


def run_with_unit(unit):
    for site in range(3):
        table(site, unit if site == 2 else 1).to_csv(f"{site}.csv", index=False)
    return demofl.run(["0.csv", "1.csv", "2.csv"], data="0.csv", model="mlp:4", **SETTINGS)


def test_a_column_in_a_much_smaller_unit_is_refused():
    with pytest.raises(demofl.Error, match="'creatinine' differ over 15-fold in size and spread"):
        run_with_unit(1 / 88.4)

    assert run_with_unit(1 / 3).model


def test_arrays_are_a_start_for_estimators_with_data_frames():
    linear_model = pytest.importorskip("sklearn.linear_model")
    from demofl.scikit import SklearnTrainer

    def model_with(*orders):
        tables = [table(site) / 50 for site in range(3)]
        trainers = [
            SklearnTrainer(linear_model.LogisticRegression(), rows[order], (rows["age"] > 1.2).astype(int), [0, 1])
            for rows, order in zip(tables, orders)]
        return demofl.run(trainers, start={"coef": np.zeros((1, 2)), "intercept": np.zeros(1)}, **SETTINGS).model["coef"]

    order = ["creatinine", "age"]
    assert model_with(order, order[::-1], order) == pytest.approx(model_with(order, order, order), abs=1e-3)
