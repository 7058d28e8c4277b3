"""Every slip on every trainer that it applies to. A slip must end right, refused or warned. Without one, a run is right and silent."""

import re
import warnings

import numpy as np
import torch
from owners import (
    LOOPS, LR, MODULES, NETWORKS, PARTIES, TRAINERS, Net, Owner, Setup, data_of, estimator_of, keys_of, start_of, trainer_of)
from training_run import flat

import demofl

_AVERAGED_ESTIMATORS = ["sgd", "perceptron"]

SLIPS = {
    "none": (TRAINERS, None),
    "other-base": (MODULES, "frozen"),
    "copy": (NETWORKS, "returns the weights that it received"),
    "unshuffled": (LOOPS, "same first batches"),
    "ignored-key": ([*NETWORKS, "logistic"], r"\blr\b"),
    "ignored-config": ([*_AVERAGED_ESTIMATORS, "logistic"], "sets config"),
    "default-rate": (["pytorch"], None),
    "restart": (LOOPS, "restarts in each round"),
    "plateau": (LOOPS, "ReduceLROnPlateau.*patience"),
    "best-by-error": (NETWORKS, None),
    "unlisted-metric": (NETWORKS, "mae"),
    "class-weights": (LOOPS, None),
    "interrupt": ([*LOOPS, *_AVERAGED_ESTIMATORS], None),  # a script's module ends with its process
}
"""Each slip's trainers, and the words of a fitting refusal or warning. Without such words, the result must be right."""

_KEYS = {
    "ignored-key": {"lr": LR, "config": None}, "default-rate": {"lr": None}, "best-by-error": {"best_by": "mae"},
    "unlisted-metric": {"metrics": None}, "class-weights": {"batch": 3}, "interrupt": {"rounds": 1000},
    "ignored-config": {"config": {"rate": LR}}}
_NEVER_RIGHT = ("other-base", "copy", "unshuffled", "ignored-key", "ignored-config", "restart", "plateau")


def draws(seed):
    return [{"slip": slip, "trainer": trainer, "seed": seed} for slip, (trainers, _) in SLIPS.items() for trainer in trainers]


def quick():
    return [{"slip": slip, "trainer": trainer, "seed": 0} for slip, trainer in [("copy", "function"), ("best-by-error", "pytorch")]]


def check(draw):
    setup = Setup(**draw)
    words = SLIPS[draw["slip"]][1]
    keys = {key: value for key, value in {**keys_of(setup), **_KEYS.get(setup.slip, {})}.items() if value is not None}
    try:
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            trainers = [trainer_of(setup._replace(base=int(setup.slip == "other-base" and party == 2)), party) for party in PARTIES]
            result = _run(setup, trainers, keys)
    except (demofl.Error, ValueError) as error:
        assert words and re.search(words, str(error)), f"the run ends: {error}"
        return "refused"
    issued = [str(warning.message) for warning in caught]
    if words and any(re.search(words, text) for text in result.warnings):
        assert sum(bool(re.search(words, text)) for text in issued) == 1, f"the Python warnings are {issued}"
        return "warned"
    assert setup.slip not in _NEVER_RIGHT, f"nothing names the slip; the warnings are {result.warnings}"
    assert setup.slip == "interrupt" or not result.warnings, f"a right run warns: {result.warnings}"
    ours = [str(warning.message) for warning in caught if issubclass(warning.category, demofl.RunWarning)]
    assert setup.slip == "interrupt" or not ours, f"a right run issues warnings: {ours}"
    _require_right(setup, trainers, result)
    return "equal"


def _run(setup, trainers, keys):
    def interrupt(number, metrics):
        if setup.slip == "interrupt" and number >= 2:
            raise KeyboardInterrupt

    try:
        return demofl.run(trainers, start=start_of(setup), folder="run", progress=False, callbacks=[interrupt], **keys)
    except KeyboardInterrupt:
        if setup.slip != "interrupt":
            raise
        return demofl.Result("run")


def _require_right(setup, trainers, result):
    if setup.trainer == "logistic":
        rows, labels = map(torch.cat, zip(*(data_of(setup, party) for party in PARTIES)))
        _require_close(trainers[0].estimator.coef_, estimator_of(setup).fit(rows[:, :4].double(), labels).coef_, "the coefficients")
        return
    if setup.trainer in _AVERAGED_ESTIMATORS:
        if setup.slip != "interrupt":
            _require_close(flat(result.model), flat(_plain_estimator_loop(setup)), "the model")
        for trainer in trainers:
            for name, array in _weights_of(trainer.estimator).items():
                _require_close(array, result.model[name], f"{name} of the trainer's estimator")
        return
    if setup.slip == "interrupt":
        for trainer in trainers:
            _require_close(flat(trainer.model.shared()), flat(result.model), "the module after the interruption")
        return
    last = result.history.iloc[-1]
    for name in ("loss", "mae"):
        _require_close(last[f"val_{name}"], _figure(setup, result.model, name), f"the validation {name}")
    if setup.slip != "class-weights":  # its batches are shuffled
        models = _plain_loop(setup)
        _require_close(flat(result.model), flat(models[-1]), "the model")
        if setup.slip == "best-by-error":
            _require_close(flat(result.best), flat(min(models, key=lambda model: _figure(setup, model, "mae"))), "the best model")


def _plain_loop(setup):
    """The start model and that of each round of federated averaging."""
    owners = [Owner(setup, party) for party in PARTIES]
    models = [Net(setup).shared()]
    sizes = [len(owner.rows) for owner in owners]
    for _ in range(keys_of(setup)["rounds"]):
        for owner in owners:
            owner.model.load(models[-1])
            owner.step(LR)
        models.append({name: np.average([owner.model.shared()[name] for owner in owners], 0, sizes) for name in models[0]})
    return models


def _plain_estimator_loop(setup):
    """Federated averaging of partial_fit, from the run's start file."""
    model = demofl.safetensors.load("run/start.safetensors")
    parts = [(rows[:, :4].double().numpy(), labels.numpy()) for rows, labels in (data_of(setup, party) for party in PARTIES)]
    for _ in range(keys_of(setup)["rounds"]):
        trained = []
        for rows, labels in parts:
            estimator = estimator_of(setup).partial_fit(rows, labels, [0, 1])  # creates the arrays
            vars(estimator).pop("_optimizer", None)  # momentum begins anew in each round
            for name, array in _weights_of(estimator).items():
                array[...] = model[name]
            trained.append(_weights_of(estimator.partial_fit(rows, labels)))
        model = {name: np.average([own[name] for own in trained], 0, [len(labels) for _, labels in parts]) for name in model}
    return model


def _weights_of(estimator):
    if hasattr(estimator, "coef_"):
        return {"coef": estimator.coef_, "intercept": estimator.intercept_}
    return {f"{kind}.{layer}": array for kind in ("coefs", "intercepts") for layer, array in enumerate(getattr(estimator, f"{kind}_"))}


def _figure(setup, model, name):
    owners = [Owner(setup, party) for party in PARTIES]
    for owner in owners:
        owner.model.load(dict(zip(owner.model.shared(), model.values())))
    return np.average([owner.figures()[name] for owner in owners], weights=[len(owner.rows) for owner in owners])


def _require_close(found, expected, what):
    np.testing.assert_allclose(found, expected, rtol=2e-5, atol=2e-5, err_msg=what)
