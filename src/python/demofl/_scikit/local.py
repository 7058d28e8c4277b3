"""Local training of the estimators that learn by stochastic gradient descent."""

from __future__ import annotations

import functools
from typing import Any, Collection, Dict, Optional

import numpy as np
from sklearn.base import is_classifier
from sklearn.utils import check_random_state

from .._warnings import warn
from ..trainer import Parameters, Plan
from .data import Examples
from .estimators import MLP

SEED_MASK = (1 << 32) - 1
# The job key that replaces each of an estimator's settings, and that key's default.
_JOB_KEYS = {"learning_rate_init": ("lr", 0.05), "eta0": ("lr", 0.05), "batch_size": ("batch", 32), "momentum": ("momentum", 0)}
_FIRST_STEP = {"class_weight": None, "batch_size": 1, "random_state": 0}


def start_of(estimator: Any, columns: int, classes: Optional[np.ndarray]) -> Parameters:
    """The model's tensors before training: zeros, or for a network the uniform weights that scikit-learn draws."""
    outputs = 1 if classes is None or len(classes) == 2 else len(classes)
    if not isinstance(estimator, MLP):
        return {"coef": np.zeros((columns,) if classes is None else (outputs, columns)), "intercept": np.zeros(outputs)}
    random = check_random_state(estimator.random_state or 0)
    start = {}
    units = [columns, *map(int, np.atleast_1d(estimator.hidden_layer_sizes)), outputs]
    for layer, shape in enumerate(zip(units, units[1:])):
        bound = np.sqrt((2 if estimator.activation == "logistic" else 6) / sum(shape))
        start[f"coefs.{layer}"] = random.uniform(-bound, bound, shape)
        start[f"intercepts.{layer}"] = random.uniform(-bound, bound, shape[1])
    return start


def reordered(model: Parameters, order: np.ndarray) -> Parameters:
    """Copies in float64, with the tensor that has a value for each column in the given order."""
    axes = {"coef": -1, "coefs.0": 0}
    return {
        name: np.array(np.take(values, order, axes[name]) if name in axes else values, np.float64, order="C")
        for name, values in model.items()}


def load(estimator: Any, model: Parameters, classes: Optional[np.ndarray], columns: int) -> None:
    """Makes the estimator a fitted one with these tensors."""
    vars(estimator).pop("feature_names_in_", None)
    if hasattr(estimator, "partial_fit") and not hasattr(estimator, "t_"):
        # The estimator allocates what it trains at its first step, which is then overwritten.
        own = estimator.get_params()
        estimator.set_params(**{key: value for key, value in _FIRST_STEP.items() if key in own})
        if classes is None:
            estimator.partial_fit(np.zeros((1, columns)), np.zeros(1))
        else:
            estimator.partial_fit(np.zeros((1, columns)), classes[:1], classes=classes)
        estimator.set_params(**own)
    estimator.n_features_in_ = columns
    if classes is not None:
        estimator.classes_ = classes
    if isinstance(estimator, MLP):
        estimator.coefs_ = list(model.values())[::2]
        estimator.intercepts_ = list(model.values())[1::2]
        vars(estimator).pop("_optimizer", None)  # its moments belong to another model
    else:
        is_scalar = classes is None and not hasattr(estimator, "partial_fit")
        estimator.coef_ = model["coef"]
        estimator.intercept_ = model["intercept"][0] if is_scalar else model["intercept"]


def model_of(estimator: Any) -> Parameters:
    if not isinstance(estimator, MLP):
        return {"coef": estimator.coef_, "intercept": estimator.intercept_}
    kinds = {"coefs": estimator.coefs_, "intercepts": estimator.intercepts_}
    return {f"{kind}.{layer}": values for kind, layers in kinds.items() for layer, values in enumerate(layers)}


def job_defaults(estimator: Any) -> Dict[str, Any]:
    """The job keys that stand for the estimator's own settings. An SGDClassifier's default schedule has no rate of its own."""
    if isinstance(estimator, MLP):
        momentum = {"momentum": estimator.momentum} if estimator.solver == "sgd" else {}
        return {"lr": estimator.learning_rate_init, "batch": 200 if estimator.batch_size == "auto" else estimator.batch_size, **momentum}
    has_no_rate = is_classifier(estimator) and (estimator.learning_rate == "optimal" or not estimator.eta0)
    return {"batch": 1} if has_no_rate else {"batch": 1, "lr": estimator.eta0}


def descend(estimator: Any, original: Any, data: Examples, plan: Plan, keys: Optional[Collection[str]]) -> None:
    """Makes the plan's epochs with its hyperparameters, in place of those of the user's ``original``. ``keys`` are the job's."""
    settings: Dict[str, Any] = {"learning_rate": "constant"}
    if isinstance(estimator, MLP):
        settings.update(learning_rate_init=plan.learning_rate, batch_size=plan.batch_size)
        if estimator.solver == "sgd":
            settings.update(momentum=plan.momentum)
    elif plan.batch_size == 1:
        settings.update(eta0=plan.learning_rate)
    else:
        raise ValueError(
            f"an {type(estimator).__name__} steps after every example, and the job's batch is {plan.batch_size}; set batch to 1 in the job")
    _warn_of_replaced(original, settings, keys)
    seed = plan.seed & SEED_MASK
    if isinstance(estimator, MLP):
        settings.update(batch_size=min(plan.batch_size, len(data)), warm_start=False, random_state=np.random.RandomState(seed))
    else:
        settings.update(penalty=original.penalty or ("l2" if plan.weight_decay else None), random_state=seed)
    estimator.set_params(**settings)
    for _ in range(plan.epochs):
        plan.check()
        estimator.partial_fit(data.features, data.labels)


@functools.lru_cache(maxsize=None)
def _defaults_of(kind: type) -> Dict[str, Any]:
    return kind().get_params()


def _warn_of_replaced(original: Any, settings: Dict[str, Any], keys: Optional[Collection[str]]) -> None:
    """Warns of settings that the job replaces without naming them, as when its start file lacks the estimator's."""
    usual = _defaults_of(next(base for base in type(original).__mro__ if base.__module__.startswith("sklearn.")))
    if original.learning_rate not in ("constant", usual["learning_rate"]):
        warn(
            "estimator-setting-replaced", "learning_rate",
            f"The estimator has learning_rate={original.learning_rate!r}, but trains at a constant rate. Set it to 'constant'.")
    own = job_defaults(original)
    for name, (key, default) in _JOB_KEYS.items():
        if name not in settings or key not in own or settings[name] == own[key]:
            continue
        if keys is None:  # the job's own keys are unknown
            is_meant = settings[name] != default and getattr(original, name) == usual[name]
        else:
            is_meant = key in keys
        if not is_meant:
            warn(
                "estimator-setting-replaced", name,
                f"The estimator has {name}={getattr(original, name)!r}, but trains with {settings[name]!r}. "
                f"Set {key} in the job, or write its start file with this trainer's save_start().")
