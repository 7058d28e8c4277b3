"""Rounds of scikit-learn's linear models learn, and a plan that they cannot follow is refused."""

import contextlib
import json
import warnings

import numpy as np
import pytest

pytest.importorskip("sklearn", reason="needs scikit-learn: run scripts/test-deps --python")

from sklearn import datasets
from sklearn.base import clone, is_classifier
from sklearn.exceptions import ConvergenceWarning
from sklearn.linear_model import ElasticNet, Lasso, LinearRegression, LogisticRegression, LogisticRegressionCV, Ridge, SGDClassifier
from sklearn.neural_network import MLPClassifier, MLPRegressor
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import Normalizer, StandardScaler

import demofl
from demofl import safetensors
from demofl._scikit import pooled
from demofl.scikit import SklearnTrainer
from test_local_only import Client


def plan(**values):
    defaults = dict(
        party="ada", round=1, epochs=3, batch_size=1, learning_rate=0.05, momentum=0.0, weight_decay=1e-4, proximal=0.0, seed=2 ** 64 - 5)
    return demofl.Plan(**{**defaults, **values})


def data(classes, seed, count=120):
    random = np.random.default_rng(seed)
    labels = random.integers(classes, size=count)
    centres = np.random.default_rng(0).normal(size=(classes, 4)) * 3
    return centres[labels] + random.normal(size=(count, 4)), labels


def zeros(classes):
    rows = 1 if classes == 2 else classes
    return {"coef": np.zeros((rows, 4), np.float32), "intercept": np.zeros(rows, np.float32)}


@pytest.mark.parametrize("classes", [2, 4])
def test_rounds_of_averaging_learn(classes):
    trainers = [SklearnTrainer(SGDClassifier(loss="log_loss"), *data(classes, seed), classes=range(classes)) for seed in (1, 2, 3)]
    parameters, accuracies = zeros(classes), []
    for round in range(1, 7):
        updates = [t.train({n: a.copy() for n, a in parameters.items()}, plan(round=round, seed=round)) for t in trainers]
        parameters = {n: np.mean([u.parameters[n] for u in updates], axis=0).astype(np.float32) for n in parameters}
        accuracies.append(sum(u.correct for u in updates) / sum(u.evaluated for u in updates))
    assert accuracies[-1] > 0.9 > accuracies[0]
    assert all(u.sample_count == 120 for u in updates)


def test_loss_is_the_softmax_loss_of_the_model_as_received():
    features, labels = data(4, 1)
    update = SklearnTrainer(SGDClassifier(loss="log_loss"), features, labels, range(4)).train(zeros(4), plan())
    assert update.loss_sum == pytest.approx(len(labels) * np.log(4))


def test_training_starts_from_what_it_is_given():
    trainer = SklearnTrainer(SGDClassifier(loss="log_loss"), *data(2, 1), classes=[0, 1])
    first = trainer.train(zeros(2), plan()).parameters["coef"].copy()
    second = trainer.train(zeros(2), plan()).parameters["coef"].copy()
    np.testing.assert_array_equal(first, second)


def test_without_the_solvers_tensors_a_party_that_lacks_a_class_descends_but_cannot_solve():
    features, labels = data(4, 1)
    some = labels < 3
    job = demofl.Job("ada", "external", {"coef": (4, 4), "intercept": (4,)})
    sgd = SklearnTrainer(SGDClassifier(loss="log_loss"), features[some], labels[some], range(4))
    assert sgd.describe(job) == {"coef": (4, 4), "intercept": (4,)}
    assert sgd.train(zeros(4), plan()).parameters["coef"].shape == (4, 4)
    with pytest.raises(demofl.JobRefused, match="lacks the solver's tensors"):
        SklearnTrainer(LogisticRegression(), features[some], labels[some], range(4)).describe(job)


@pytest.mark.parametrize("values, words", [({"momentum": 0.9}, "momentum"), ({"proximal": 0.1}, "FedProx"), ({"batch_size": 8}, "set batch to 1")])
def test_a_plan_that_cannot_be_followed_is_refused(values, words):
    trainer = SklearnTrainer(SGDClassifier(), *data(2, 1), classes=[0, 1])
    with pytest.raises(ValueError, match=words):
        trainer.train(zeros(2), plan(**values))


def test_parameters_of_another_model_are_refused():
    trainer = SklearnTrainer(SGDClassifier(), *data(2, 1), classes=[0, 1])
    with pytest.raises(ValueError, match=r"'coef' has shape \(4, 4\); here it is \(1, 4\)"):
        trainer.train(zeros(4), plan())


@pytest.mark.parametrize("make, error", [
    (lambda x, y: SklearnTrainer(Ridge(), x, y, [0, 1]), TypeError),
    (lambda x, y: SklearnTrainer(SGDClassifier(), x[:5], y, [0, 1]), ValueError),
    (lambda x, y: SklearnTrainer(SGDClassifier(), x, y, [0, 7]), ValueError),
])
def test_what_does_not_go_together_is_refused(make, error):
    with pytest.raises(error):
        make(*data(2, 1))


def test_the_start_is_zeros(tmp_path):
    path = str(tmp_path / "start.safetensors")
    SklearnTrainer(SGDClassifier(), *data(2, 1), classes=[0, 1]).save_start(path)
    loaded = safetensors.load(path)
    assert list(loaded) == ["coef", "intercept"] and loaded["coef"].shape == (1, 4) and not loaded["coef"].any()


def test_a_holdout_evaluates_the_model_as_received():
    training = (SGDClassifier(), [[1.0], [-1.0]], [1, 0], [0, 1])
    trainer = SklearnTrainer(*training, holdout=([[2.0], [-2.0], [1.0]], [1, 0, 0]))
    received = {"coef": np.ones((1, 1), np.float32), "intercept": np.zeros(1, np.float32)}
    update = trainer.train(received, plan())
    for figures in (update, trainer.evaluate(received, plan())):
        assert (figures.correct, figures.evaluated, figures.has_accuracy) == (2, 3, True)
        assert figures.loss_sum == pytest.approx(np.log1p(np.exp([-2, -2, 1])).sum())
    assert update.held_out and update.sample_count == 2 and trainer.evaluates and not SklearnTrainer(*training).evaluates
    for holdout in (([[1.0, 2.0]], [1]), ([[1.0]], [5])):
        with pytest.raises(ValueError, match="the holdout has"):
            SklearnTrainer(*training, holdout=holdout)


CANCER, WINE = datasets.load_breast_cancer(return_X_y=True), datasets.load_wine(return_X_y=True)
DIABETES = datasets.load_diabetes(return_X_y=True, scaled=False)
ONE_HOT = np.column_stack([DIABETES[0], DIABETES[0][:, 1] == 1, DIABETES[0][:, 1] == 2, np.full(442, 0.1)]), DIABETES[1]
SCALED_WINE = StandardScaler().fit_transform(WINE[0]), WINE[1]
L1 = {"l1_ratio": 1} if LogisticRegression().l1_ratio is not None else {"penalty": "l1"}  # since scikit-learn 1.8, and before


def sorted_parties(estimator, features, labels):
    """Unequal parties, each with the next labels in order."""
    parts = np.split(np.argsort(labels, kind="stable"), [len(labels) // 8, len(labels) // 2])
    return [SklearnTrainer(estimator, features[part], labels[part], labels if is_classifier(estimator) else None) for part in parts]


def federate(trainers, tmp_path, rounds=10, present=lambda index: slice(None), **values):
    trainers[0].save_start(str(tmp_path / "start"))
    model = safetensors.load(str(tmp_path / "start"))
    for index in range(1, rounds + 1):
        own = plan(**{"round": index, "weight_decay": 0, **values})
        updates = [trainer.train(dict(model), own) for trainer in trainers[present(index)]]
        weights = [update.sample_count for update in updates]
        model = {name: np.float32(np.average([np.float32(u.parameters[name]) for u in updates], 0, weights)) for name in model}
    return model


def assert_pooled(trainer, model, estimator, features, labels):
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        trainer.load_result(model)
        warnings.simplefilter("ignore")
        # On unscaled columns, Newton's method reaches the limit of rounding early, and never meets this tolerance.
        iterations = 1_000 if getattr(estimator, "solver", None) == "newton-cg" else 10_000
        strict = {key: value for key, value in (("tol", 1e-10), ("max_iter", iterations)) if key in estimator.get_params()}
        reference = clone(estimator).set_params(**strict).fit(features, labels)
    found, wanted = (fit.coef_ * features.std(axis=0) for fit in (trainer.estimator, reference))
    np.testing.assert_allclose(found, wanted, atol=3e-4 * np.abs(wanted).max())
    np.testing.assert_allclose(trainer.estimator.intercept_, reference.intercept_, rtol=1e-3, atol=1e-3)
    np.testing.assert_array_equal(found[..., :10] == 0, wanted[..., :10] == 0)


@pytest.mark.parametrize("estimator, table", [
    (LogisticRegression(solver="newton-cg"), CANCER), (LogisticRegression(solver="newton-cg"), WINE),
    (LogisticRegression(C=0.1, solver="saga", class_weight="balanced", **L1), SCALED_WINE),
    (LogisticRegression(C=0.1, solver="liblinear", class_weight={0: 4}, **L1), (SCALED_WINE[0], WINE[1] // 2)),
    (LinearRegression(), ONE_HOT), (Ridge(30, positive=True), DIABETES), (Lasso(5), DIABETES), (ElasticNet(fit_intercept=False), DIABETES)])
def test_ten_rounds_give_the_pooled_fit(estimator, table, tmp_path):
    trainers = sorted_parties(estimator, *table)
    assert_pooled(trainers[0], federate(trainers, tmp_path), estimator, *table)


@pytest.mark.parametrize("estimator, table", [(LogisticRegression(C=0.1), SCALED_WINE), (Lasso(5), DIABETES)])
def test_a_model_too_large_for_its_hessian_converges_in_more_rounds(estimator, table, tmp_path, monkeypatch):
    monkeypatch.setattr(pooled, "MAX_HESSIAN_SIZE", 5)
    trainers = sorted_parties(estimator, *table)
    assert_pooled(trainers[0], federate(trainers, tmp_path, rounds=50), estimator, *table)


@pytest.mark.parametrize("rounds, absent, words", [
    (1, 0, "not converged"), (4, 0, "not converged"), (5, 5, "may lack their rows"), (14, 14, "is the earlier fit")])
def test_a_fit_that_is_not_the_pooled_one_says_so(rounds, absent, words, tmp_path):
    trainers = sorted_parties(LogisticRegression(), *CANCER)
    with pytest.warns(ConvergenceWarning, match=words):
        trainers[0].load_result(federate(trainers, tmp_path, rounds, lambda index: slice(index == absent, None)))


@pytest.mark.parametrize("absent", [(1,), (2,), (4, 5), (11, 12)])
def test_a_party_may_miss_rounds(absent, tmp_path):
    estimator = LogisticRegression(class_weight="balanced")
    trainers = sorted_parties(estimator, *SCALED_WINE)
    model = federate(trainers, tmp_path, 16, lambda index: slice(int(index in absent), None))
    assert_pooled(trainers[0], model, estimator, *SCALED_WINE)


def test_weight_decay_sets_alpha_also_for_a_trainer_that_only_loads_the_result(tmp_path):
    model = federate(sorted_parties(Lasso(5), *DIABETES), tmp_path, weight_decay=0.5)
    assert_pooled(sorted_parties(Lasso(5), *DIABETES)[0], model, Lasso(0.5), *DIABETES)


@pytest.mark.parametrize("first, span", [(1, 600), (3e7, 1e6)])
def test_a_narrow_timestamp_and_a_small_coefficient_are_fitted(first, span, tmp_path):
    random = np.random.default_rng(0)
    normal, time = random.normal(size=(600, 3)), np.sort(random.random(600))
    features, target = np.column_stack([normal, 1.7e9 + span * time]), normal @ [first, 1, 2] + 4 * time
    trainers = [SklearnTrainer(LinearRegression(), features[part], target[part]) for part in np.split(np.arange(600), 3)]

    trainers[0].load_result(federate(trainers, tmp_path))

    np.testing.assert_allclose(trainers[0].estimator.coef_[:3], [first, 1, 2], rtol=0.3 if first > 1 else 1e-4)
    assert trainers[0].estimator.score(features, target) > 1 - 1e-6


def test_a_column_that_is_no_number_is_named():
    pandas = pytest.importorskip("pandas")
    for faulty in (["x", "y"], [1, None]):
        with pytest.raises(ValueError, match="column 'ward'"):
            SklearnTrainer(Ridge(), pandas.DataFrame({"age": [1, 2], "ward": faulty}), [1, 2])


def test_corrected_labels_move_a_fit_that_had_converged(tmp_path):
    corrected = SCALED_WINE[0], np.roll(WINE[1], 9)
    before, after = (sorted_parties(LogisticRegression(), *table) for table in (SCALED_WINE, corrected))
    model = federate(before + after, tmp_path, 20, lambda index: slice(3) if index <= 10 else slice(3, None))
    assert_pooled(after[0], model, LogisticRegression(), *corrected)


def test_parties_with_different_penalties_or_an_inexact_mean_are_refused(tmp_path):
    trainers = sorted_parties(Ridge(), *DIABETES)
    with pytest.raises(ValueError, match="estimators or classes differ"):
        federate([*trainers, SklearnTrainer(Ridge(2), *DIABETES)], tmp_path)
    with pytest.raises(demofl.JobRefused, match="not averaged exactly"):
        trainers[0].train({name: np.clip(values, -0.5, 0.5) for name, values in federate(trainers, tmp_path, 1).items()}, plan(round=2))


def test_without_the_exact_mean_a_convex_estimator_is_refused():
    job = demofl.Job("ada", "external", {}, averaging_keys=("fraction",))
    with pytest.raises(demofl.JobRefused, match="'fraction' rules out.*SGDClassifier"):
        SklearnTrainer(LogisticRegression(), *data(2, 1), [0, 1]).describe(job)
    with pytest.raises(demofl.JobRefused, match="'fraction' rules out.*SGDRegressor"):
        SklearnTrainer(Ridge(), *DIABETES).describe(job)


def test_other_columns_are_refused_by_name():
    pandas = pytest.importorskip("pandas")

    def trainer(*last):
        columns = [f"a long name, number {number}" for number in range(30)] + list(last)
        return SklearnTrainer(Ridge(), pandas.DataFrame(np.ones((2, len(columns))), columns=columns), [1, 2])

    job = demofl.Job("ada", "external", trainer("age").describe(demofl.Job("ada", "external", {})))
    assert max(map(len, job.tensors)) <= 256
    for other, words in ((trainer("Age"), "lacks the column 'age'"), (trainer("age", "id"), "has the column 'id'")):
        with pytest.raises(demofl.JobRefused, match=words):
            other.describe(job)


@pytest.mark.parametrize("estimator, words", [
    (SGDClassifier(average=True), "average=False"), (MLPClassifier(solver="lbfgs"), "use 'adam'"), (LogisticRegressionCV(), "cannot be"),
    (MLPClassifier(early_stopping=True), "patience"), (LogisticRegression(class_weight={5: 2}), "among the classes"),
    (make_pipeline(Normalizer(), StandardScaler(), SGDClassifier()), "Normalizer. learns nothing.*Scaler. would be.*can be federated")])
def test_an_estimator_that_cannot_be_federated_says_why(estimator, words):
    with pytest.raises((TypeError, ValueError), match=words):
        SklearnTrainer(estimator, *data(2, 1), [0, 1])


def test_a_network_learns_a_numeric_target_and_names_a_setting_that_the_job_replaces(tmp_path):
    features = data(2, 1)[0] / 3
    trainer = SklearnTrainer(MLPRegressor(hidden_layer_sizes=8, learning_rate_init=0.2), features, features[:, 0] - features[:, 1])
    with pytest.warns(UserWarning, match="learning_rate_init=0.2, but trains with 0.02"):
        trainer.load_result(federate([trainer], tmp_path, batch_size=16, learning_rate=0.02))
    assert trainer.estimator.score(features, features[:, 0] - features[:, 1]) > 0.95


@pytest.mark.parametrize("solver, more", [("sgd", {"momentum": 0.7}), ("adam", {})])
def test_job_defaults_are_the_perceptrons_own(solver, more):
    estimator = MLPClassifier((2,), solver=solver, learning_rate_init=0.02, batch_size=8, momentum=0.7)
    assert SklearnTrainer(estimator, np.eye(2), [0, 1], [0, 1]).job_defaults() == {"lr": 0.02, "batch": 8, **more}


def job_with(*keys):
    return demofl.Job("ada", "external", {}, keys=keys)


def test_a_convex_estimator_warns_of_keys_that_it_does_not_use():
    with pytest.warns(demofl.RunWarning, match="sets lr, epochs, which scikit-learn's Ridge does not use"):
        SklearnTrainer(Ridge(), *DIABETES).describe(job_with("epochs", "lr", "rounds"))
    with pytest.warns(demofl.RunWarning, match="sets lr, which this SklearnTrainer does not use"):
        demofl.Service(Client()).submit(start=SklearnTrainer(Ridge(), *DIABETES), lr=0.1, rounds=2)


def test_a_setting_is_replaced_without_a_warning_only_if_the_job_names_it(tmp_path, recwarn):
    trainer = SklearnTrainer(MLPClassifier(2, solver="sgd", learning_rate_init=0.2), *data(2, 1), [0, 1])
    trainer.describe(job_with("lr", "batch"))
    federate([trainer], tmp_path, rounds=1, batch_size=60)
    assert [str(caught.message).split(",")[0] for caught in recwarn] == ["The estimator has momentum=0.9"]


def test_a_classifiers_constant_rate_is_the_jobs_default():
    assert SklearnTrainer(SGDClassifier(learning_rate="constant", eta0=0.003), *data(2, 1), [0, 1]).job_defaults()["lr"] == 0.003


def test_a_job_files_weight_decay_of_zero_keeps_the_penalty_and_warns(tmp_path):
    trainers = sorted_parties(Ridge(30), *DIABETES)
    for trainer in trainers:
        trainer.describe(job_with("weight-decay"))
    with pytest.warns(demofl.RunWarning, match="keeps its alpha"):
        model = federate(trainers, tmp_path)
    assert_pooled(trainers[0], model, Ridge(30), *DIABETES)
    with pytest.warns(demofl.RunWarning, match="keeps its alpha"):
        demofl.Service(Client()).submit(start=trainers[0], weight_decay=0)


@pytest.mark.parametrize("own, is_refused", [(LogisticRegression(C=2), True), (LogisticRegression(C=np.float32(1), max_iter=7), False)])
def test_a_party_with_another_objective_than_the_start_file_is_refused(tmp_path, own, is_refused):
    SklearnTrainer(LogisticRegression(), *data(2, 1), [0, 1]).save_start(tmp_path / "start")
    content = (tmp_path / "start").read_bytes()
    metadata = json.loads(content[8:8 + int.from_bytes(content[:8], "little")])["__metadata__"]
    job = demofl.Job("ada", "external", {}, frozen_fingerprint=metadata.get("frozen_fingerprint", ""))
    with pytest.raises(demofl.JobRefused, match="written with C=1.0") if is_refused else contextlib.nullcontext():
        SklearnTrainer(own, *data(2, 1), [0, 1]).describe(job)


def test_named_columns_refuse_a_start_file_without_names(tmp_path):
    features, labels = data(2, 1)
    frame = pytest.importorskip("pandas").DataFrame(features).add_prefix("column ")
    SklearnTrainer(Ridge(), features, labels).save_start(tmp_path / "start")
    job = demofl.Job("ada", "external", {name: array.shape for name, array in demofl.safetensors.load(tmp_path / "start").items()})

    with pytest.raises(demofl.JobRefused, match="names no columns.*to_numpy"):
        SklearnTrainer(Ridge(), frame, labels).describe(job)
    assert SklearnTrainer(Ridge(), frame.to_numpy(), labels).describe(job) == job.tensors
