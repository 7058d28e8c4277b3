"""SklearnTrainer beside the pooled estimator (convex ones), or beside a plain federated loop over partial_fit (the others)."""

import contextlib
import copy
import inspect
import io
import warnings

import numpy as np
import pandas as pd
from pairwise import covering
from sklearn import linear_model
from sklearn.base import clone
from sklearn.metrics import log_loss
from sklearn.neural_network import MLPClassifier

import demofl
from demofl.scikit import SklearnTrainer

OPTIONS = {
    "none": {}, "weight-decay": {"weight_decay": 0.03}, "server-momentum": {"server_optimizer": "momentum"},
    "server-adam": {"server_optimizer": "adam"}, "fraction": {"fraction": 0.75}, "compress": {"compress": 16},
    "rule": {"rule": "median", "layout": "plain"}, "epsilon": {"epsilon": 8, "unit": "owner"}, "proximal": {"proximal": 0.1},
    "momentum": {"momentum": 0.5}, "no-decay": {"weight_decay": 0}}
FACTORS = {
    "estimator": ["logistic", "multinomial", "least-squares", "sgd-classifier", "sgd-regressor", "mlp"],
    "penalty": ["none", "l2", "l1", "elasticnet"],
    "weights": ["equal", "given", "balanced"],
    "table": ["arrays", "frames", "shuffled"],
    "parties": ["alike", "skewed"],
    "option": list(OPTIONS),
    "evaluation": ["none", "holdout", "every-round"],
    "resume": ["no", "yes"],
}
CONVEX = ("logistic", "multinomial", "least-squares")
REGRESSORS = ("least-squares", "sgd-regressor")
INEXACT = ("fraction", "compress", "rule", "epsilon")
COLUMNS = ["age", "dose, mg", "größe", "year", "noise"]
LR = 0.01


def allowed(draw):
    estimator = draw.get("estimator")
    option = draw.get("option")
    return not (
        (estimator in (*REGRESSORS, "mlp") and draw.get("weights", "equal") != "equal")
        or (estimator == "mlp" and draw.get("penalty") in ("l1", "elasticnet"))
        or (option == "no-decay" and estimator in CONVEX)  # scikit-learn's Lasso does not converge without a penalty
        or (option in ("rule", "epsilon") and draw.get("evaluation") == "every-round")
        or (option == "epsilon" and draw.get("resume") == "yes"))  # the noise is planned for the job's rounds


def draws(seed):
    return [{**draw, "seed": 1000 * seed + number} for number, draw in enumerate(covering(FACTORS, allowed, seed))]


def quick():
    return [dict(zip([*FACTORS, "seed"], values)) for values in [
        ("multinomial", "elasticnet", "balanced", "shuffled", "skewed", "server-momentum", "none", "no", 1),
        ("sgd-classifier", "l1", "balanced", "shuffled", "skewed", "none", "none", "no", 2),
        ("least-squares", "l2", "equal", "arrays", "skewed", "none", "none", "no", 3)]]


def estimator_of(draw):
    kind = draw["estimator"]
    penalty = draw["penalty"]
    weights = {"equal": None, "given": {"a": 3.0, "b": 0.5}, "balanced": "balanced"}[draw["weights"]]
    ratio = {"l1": 1.0, "elasticnet": 0.5}.get(penalty, 0.0)
    if kind == "mlp":
        solver = "sgd" if draw["option"] == "momentum" or draw["seed"] % 2 else "adam"
        return MLPClassifier((6,), solver=solver, alpha=0.0 if penalty == "none" else 0.5, random_state=0)
    if kind == "least-squares":
        return {
            "none": linear_model.LinearRegression(), "l2": linear_model.Ridge(50.0), "l1": linear_model.Lasso(0.2),
            "elasticnet": linear_model.ElasticNet(0.2)}[penalty]
    if kind.startswith("sgd"):
        shared = dict(penalty=None if penalty == "none" else penalty, alpha=0.05, l1_ratio=0.5)
        return linear_model.SGDRegressor(**shared) if kind in REGRESSORS else linear_model.SGDClassifier(class_weight=weights, **shared)
    settings = dict(C=0.05, class_weight=weights, solver="saga" if ratio else "newton-cg")
    if inspect.signature(linear_model.LogisticRegression).parameters["l1_ratio"].default is None:  # before scikit-learn 1.8
        special = {"none": dict(penalty=None, C=1.0), "elasticnet": dict(penalty=penalty, l1_ratio=ratio)}
        settings.update(special.get(penalty, dict(penalty=penalty)))
    else:
        settings.update(l1_ratio=ratio, C=np.inf if penalty == "none" else 0.05)
    return linear_model.LogisticRegression(**settings)


def data_of(draw):
    """Rows, labels, classes and each party's indices. Skewed parties differ in size, and the first lacks a class."""
    random = np.random.RandomState(draw["seed"])
    kind = draw["estimator"]
    skewed = draw["parties"] == "skewed"
    rows = random.randn(480, 5) + 0.5 * random.randn(480, 1)
    score = rows @ [1.5, -1, 0.5, 0.3, 0] + random.logistic(size=480)
    classes = None if kind in REGRESSORS else np.array(["a", "b"] if kind == "logistic" else ["a", "b", "c"])
    labels = score + 3 if classes is None else classes[np.digitize(score, [-0.5, 2][:len(classes) - 1])]
    order = np.argsort(score + random.randn(480)) if skewed else np.arange(480)
    parts = np.split(order, [30, 110, 230] if skewed else 4)
    if skewed and classes is not None:
        parts[0] = parts[0][labels[parts[0]] != classes[-1]]
    if skewed and kind in CONVEX:  # scikit-learn's saga, the reference for L1, does not converge far from unit scale
        is_saga = kind != "least-squares" and draw["penalty"] in ("l1", "elasticnet")
        rows = rows * [3, 0.5, 1, 2, 1] + [0, 1, 0, 2, 0] if is_saga else rows * [15, 3e5, 0.02, 5, 1] + [50, 1.7e9, 0, 2000, 0]
    return rows, labels, classes, parts


class Recording(SklearnTrainer):
    """Keeps the plan, the received model and the answer of each training round."""

    def train(self, parameters, plan):
        received = copy.deepcopy(parameters)
        update = super().train(parameters, plan)
        self.calls[plan.index] = (plan, received, copy.deepcopy(update.parameters))
        return update


def refusal_of(draw):
    """The word that a refusal must have, or None if the draw must train."""
    option = draw["option"]
    if option == "proximal" or (option == "momentum" and draw["estimator"] != "mlp"):
        return option
    return option if option in INEXACT and (draw["estimator"] in CONVEX or draw["weights"] == "balanced") else None


def check(draw):
    rows, labels, classes, parts = data_of(draw)
    estimator = estimator_of(draw)
    is_convex = draw["estimator"] in CONVEX
    calls = [{} for _ in parts]

    def table(indices, party):
        order = np.random.RandomState(party).permutation(5) if draw["table"] == "shuffled" and party else np.arange(5)
        return rows[indices] if draw["table"] == "arrays" else pd.DataFrame(rows[indices], columns=COLUMNS).iloc[:, order]

    def run(**more):
        trainers = [
            Recording(estimator, table(part, party), labels[part], classes,
                      holdout=None if draw["evaluation"] == "none" else (table(part[:20], party + 1), labels[part[:20]]))
            for party, part in enumerate(parts)]
        for trainer, own in zip(trainers, calls):
            trainer.calls = own
        keys = {**job, "heartbeat": "9s", **more}
        return trainers, demofl.run(trainers, **keys, folder="run", progress=False, options={"allow_plain": "layout" in job})

    is_pooled = is_convex and draw["option"] not in INEXACT
    job = {} if is_pooled else {"rounds": 3, "epochs": 2, "lr": LR, "batch": 16 if draw["estimator"] == "mlp" else 1}
    job.update(OPTIONS[draw["option"]], evaluate_every=1 if draw["evaluation"] == "every-round" else None)
    try:
        with warnings.catch_warnings(record=True) as caught, contextlib.redirect_stderr(io.StringIO()):
            warnings.simplefilter("always")
            if draw["resume"] == "yes":
                run(rounds=2)
                assert any("not converged" in str(warning.message) for warning in caught) == is_pooled
                caught.clear()
            trainers, result = run(resume=draw["resume"] == "yes")
    except demofl.Error as error:
        assert refusal_of(draw) and refusal_of(draw) in str(error) and not any(calls), error
        return "refused"
    assert not refusal_of(draw), "the draw was not refused"
    assert not any("not converged" in str(warning.message) for warning in caught)
    if draw["option"] == "weight-decay" and hasattr(estimator, "alpha"):
        estimator = clone(estimator).set_params(alpha=0.03, **({"penalty": "l2"} if getattr(estimator, "penalty", "") is None else {}))
    if draw["option"] == "no-decay":
        estimator = clone(estimator).set_params(alpha=0.0)
    used = np.concatenate(parts)
    if is_convex:
        reference = check_pooled(estimator, rows[used], labels[used], result.model, trainers[0].estimator)
    else:
        reference, losses = check_loop(draw, estimator, rows, labels, classes, parts, calls, result.model)
    if draw["evaluation"] == "none" and draw["option"] not in INEXACT:
        shown = result.history.set_index("round")["train_loss"]
        for round, loss in {10: loss_of(reference, rows[used], labels[used])}.items() if is_convex else enumerate(losses):
            np.testing.assert_allclose(shown[round], loss, rtol=1e-4, err_msg=f"the history's row {round}")
    for party, trainer in enumerate(trainers):
        outputs = [outputs_of(trainer.estimator, table(used, party)), outputs_of(reference, rows[used])]
        np.testing.assert_allclose(*outputs, rtol=1e-3, atol=1e-3, err_msg=f"the estimator of party {party}")
    return "equal"


def outputs_of(estimator, rows):
    method = next(name for name in ("decision_function", "predict_proba", "predict") if hasattr(estimator, name))
    outputs = getattr(estimator, method)(rows)
    return outputs - outputs.mean(axis=1, keepdims=True) if outputs.ndim == 2 else outputs


def loss_of(estimator, rows, labels):
    if not hasattr(estimator, "classes_"):
        return np.mean((estimator.predict(rows) - labels) ** 2)
    if hasattr(estimator, "predict_proba"):
        return log_loss(labels, estimator.predict_proba(rows))
    odds = np.exp(estimator.decision_function(rows))
    return log_loss(labels, odds / odds.sum(axis=1, keepdims=True))


def check_pooled(estimator, rows, labels, model, fitted):
    """The reference gets centred columns, on which scikit-learn's solvers converge; that moves only the intercept."""
    strict = {key: value for key, value in (("tol", 1e-10), ("max_iter", 20_000)) if key in estimator.get_params()}
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        # They also need like scales. A column of seconds is divided by 100; its penalty is negligible before and after.
        unit = np.where(rows.std(axis=0) > 1e5, 100, 1)
        pooled = clone(estimator).set_params(**strict).fit((rows - rows.mean(axis=0)) / unit, labels)
    pooled.coef_ = pooled.coef_ / unit
    pooled.intercept_ = pooled.intercept_ - pooled.coef_ @ rows.mean(axis=0)
    np.testing.assert_allclose(model["coef"] * rows.std(axis=0), pooled.coef_ * rows.std(axis=0), atol=2e-4)
    np.testing.assert_array_equal(fitted.coef_ == 0, pooled.coef_ == 0)
    return pooled


def check_loop(draw, estimator, rows, labels, classes, parts, calls, final):
    """FedAvg (McMahan et al., 2017), FedAvgM (Hsu et al., 2019) and FedAdam (Reddi et al., 2021), with the plans' seeds and parties."""
    option = draw["option"]
    used = np.concatenate(parts)
    names = ["coefs.0", "coefs.1", "intercepts.0", "intercepts.1"] if draw["estimator"] == "mlp" else ["coef", "intercept"]
    sizes = np.cumsum([final[name].size for name in names])[:-1]

    def flat(tensors):
        return np.concatenate([np.ravel(tensors[name]) for name in names]).astype(float)

    def arrays(fitted):
        return [*fitted.coefs_, *fitted.intercepts_] if draw["estimator"] == "mlp" else [fitted.coef_, fitted.intercept_]

    def fitted_at(weights, **settings):
        fitted = clone(estimator).set_params(learning_rate="constant", **settings)
        fitted.partial_fit(rows, labels, **({} if classes is None else {"classes": classes}))
        vars(fitted).pop("_optimizer", None)
        for array, values in zip(arrays(fitted), np.split(weights, sizes)):
            array[...] = values.reshape(array.shape)
        return fitted

    settings = {"eta0": LR}
    if draw["estimator"] == "mlp":
        settings = {"learning_rate_init": LR, "batch_size": 16, "momentum": 0.5 if option == "momentum" else 0.9}
    if draw["weights"] == "balanced":  # the first round counts the classes
        settings["class_weight"] = None
    first = 0
    second = 1e-6
    losses = []
    weights = None
    for index in (1, 2, 3):
        present = [party for party, own in enumerate(calls) if index in own]
        assert len(present) == (3 if option == "fraction" else 4)
        received = flat(calls[present[0]][index][1])
        weights = received if index == 1 or option in ("compress", "epsilon") else weights
        losses.append(loss_of(fitted_at(weights, **settings), rows[used], labels[used]))
        steps = []
        for party in present:
            seed = calls[party][index][0].seed % 2 ** 32
            local = fitted_at(weights, **settings)
            local.set_params(random_state=np.random.RandomState(seed) if "batch_size" in settings else seed)
            for _ in range(2):
                local.partial_fit(rows[parts[party]], labels[parts[party]])
            trained = np.concatenate([array.ravel() for array in arrays(local)])
            if option in ("compress", "epsilon"):  # what enters the quantisation or the noise
                np.testing.assert_allclose(flat(calls[party][index][2]), trained, atol=1e-6)
            steps.append(trained - weights)
        step = np.median(steps, axis=0) if option == "rule" else np.average(steps, axis=0, weights=[len(parts[p]) for p in present])
        if option == "server-momentum":
            step = 0.9 * first + step
            first = step
        elif option == "server-adam":
            first = 0.9 * first + 0.1 * step
            second = 0.99 * second + 0.01 * step ** 2
            step = 0.01 * first / (np.sqrt(second) + 1e-3)
        weights = weights + step
        if draw["weights"] == "balanced":
            settings["class_weight"] = {name: len(used) / (len(classes) * (labels[used] == name).sum()) for name in classes}
    if option != "epsilon":
        np.testing.assert_allclose(flat(final), weights, atol=2e-3 if option == "compress" else 2e-5)
    return fitted_at(flat(final), **settings), losses
