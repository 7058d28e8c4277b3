"""What the history shows of the figures that parties report."""

import numpy as np
import pytest

import demofl
from demofl.arrays import FunctionTrainer
from parties import patient_jobs  # noqa: F401


def party(examples, percent, fraction):
    def train(parameters, plan):
        return demofl.Update({"w": parameters["w"] + 1}, 10, 10.0 * plan.index, 10 * fraction, 10, has_accuracy=True, as_received=True)

    def evaluate(parameters, plan):
        return demofl.Evaluation(0.4 * examples, percent * examples, examples, has_accuracy=True)

    return FunctionTrainer(train, {"w": (1,)}, evaluate=evaluate)


def test_accuracy_is_the_weighted_mean_in_the_parties_unit(tmp_path, capsys):
    parties = [party(50, 90.5, 0.123), party(25, 84.0, 0.456), party(7, 1.9, 0.011), party(0, 0.0, 0.0)]

    result = demofl.run(parties, start={"w": np.ones(1)}, rounds=2, folder=tmp_path / "run", verbose=True)

    history = result.history.set_index("round")
    printed = capsys.readouterr().out
    assert history["val_accuracy"][2] == pytest.approx((50 * 90.5 + 25 * 84 + 7 * 1.9) / 82, abs=1e-9)
    assert history["train_accuracy"][0] == pytest.approx(0.59 / 4, abs=1e-9)
    assert history["train_loss"].dropna().to_dict() == {0: 1, 1: 2}
    assert "3 parties evaluated" in printed and "validation accuracy 80.95 %" in printed and "before this round" in printed


def test_a_round_whose_accuracies_may_be_in_different_units_has_none(tmp_path):
    parties = [party(50, 90.5, 0.123), party(25, 84.0, 0.456), party(7, 0.9, 0.011)]

    with pytest.warns(demofl.RunWarning, match="has no accuracy, because it comes in percent from 2 of"):
        result = demofl.run(parties, start={"w": np.ones(1)}, rounds=1, folder=tmp_path / "run", progress=False)

    assert "val_accuracy" not in result.history and "val_loss" in result.history


def test_an_estimator_trains_at_its_own_rate_and_batch_by_default(tmp_path):
    pytest.importorskip("sklearn")
    from sklearn import datasets, linear_model, preprocessing
    from demofl.scikit import SklearnTrainer
    rows = preprocessing.scale(datasets.load_breast_cancer().data)
    trainers = [SklearnTrainer(linear_model.SGDRegressor(), rows[party::3, 1:], rows[party::3, 0]) for party in range(3)]

    demofl.run(trainers, seed=1, folder=tmp_path / "run", progress=False)

    assert trainers[0].estimator.score(rows[:, 1:], rows[:, 0]) > 0.95


def test_a_named_weight_decay_of_zero_replaces_alpha(tmp_path):
    pytest.importorskip("sklearn")
    from sklearn import linear_model
    from demofl.scikit import SklearnTrainer
    rows = np.random.default_rng(0).normal(size=(90, 2))
    trainers = [SklearnTrainer(linear_model.Ridge(100), rows[party::3], rows[party::3] @ [2, -1]) for party in range(3)]

    result = demofl.run(trainers, weight_decay=0, folder=tmp_path / "run", progress=False)
    fresh = SklearnTrainer(linear_model.Ridge(100), rows, rows @ [2, -1])
    fresh.load_result(result.model)

    assert [*trainers[0].estimator.coef_, *fresh.estimator.coef_] == pytest.approx([2, -1, 2, -1], abs=1e-4)
    trainers[0].train(result.model, demofl.Plan("a", 1, 1, 1, 0.1, momentum=0, weight_decay=0, proximal=0, seed=1, index=1))
    assert trainers[0].estimator.alpha == 100
