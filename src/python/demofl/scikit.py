"""Trains scikit-learn's linear models and multi-layer perceptrons."""

from __future__ import annotations

import copy
import dataclasses
from typing import Any, Dict, Iterable, Optional, Sequence, Tuple

import numpy as np
from sklearn.base import clone
from sklearn.exceptions import ConvergenceWarning

from . import safetensors
from ._calls import CallKind
from ._scikit import estimators, fingerprint, local
from ._scikit.data import Examples, class_weights, column_tensors, columns_of, positions
from ._scikit.pooled import TOTALS, PooledFit
from ._serving import classes as _classes
from ._tables.frames import collected
from ._warnings import warn
from .scores import Scores
from .trainer import Evaluation, Job, JobRefused, Parameters, Plan, Shape, Update

_SHARES = "class_shares"


class SklearnTrainer:
    """Trains ``estimator`` on ``features`` (n x p) and ``labels`` (n).

    Features must be dense and finite. The columns of DataFrames match by name, and those of arrays by position. A trainer with a
    DataFrame refuses a start file that names no columns, and any trainer one that was written with another penalty, loss or activation.
    Arrays that :func:`demofl.run` gets as ``start`` are in the first party's order of columns.

    ``LogisticRegression``, ``LinearRegression``, ``Ridge``, ``Lasso`` and ``ElasticNet`` converge to the fit on the pooled data, by one
    Newton step in each round. Above 1,000 coefficients, L-BFGS takes over and needs more rounds. They warn of a job that sets ``epochs``,
    ``lr`` or ``batch``, while ``max_iter``, ``tol`` and a server optimiser have no effect. The fit is in the attribute ``estimator``;
    ``Result.model`` has fewer digits, and lacks the exact zeros of an L1 penalty.

    ``SGDClassifier``, ``SGDRegressor``, ``MLPClassifier`` and ``MLPRegressor`` make ``epochs`` passes at the job's ``lr``, and are
    averaged. The first two step after every example, so the job's ``batch`` must be 1. These four cannot use ``average=True``,
    ``early_stopping=True`` or ``solver="lbfgs"``, and only perceptrons with ``solver="sgd"`` take ``momentum``.

    The estimator's penalty and class weights mean what they do on pooled data, but the reported loss includes neither. That loss is exact
    if all parties have a ``holdout`` or none has. A ``weight-decay`` in the job replaces its ``alpha``; 0 does so only
    as an argument of :func:`demofl.run`. Elsewhere it stands for the default, and gives a warning.

    The pooled fit needs exact means over all parties. Convex estimators, and an ``SGDClassifier`` with ``class_weight="balanced"``,
    therefore refuse ``fraction``, ``compress``, ``ring: 16``, clipped averaging, a robust ``rule``, ``strategy`` and ``epsilon``.
    No estimator takes ``proximal`` or differential privacy per record.

    classes
        For a classifier, all classes of the federation, the same at every party. A party need not have examples of each.
        The start file names them, and a trainer refuses a job in which one of its classes has another position.
    holdout
        Validation data, ``(features, labels)``. With it loss and accuracy are measured there, and the trainer answers evaluation rounds.
    """

    _trains_a_clone = True

    def __init__(
        self, estimator: Any, features: np.ndarray, labels: np.ndarray, classes: Optional[Sequence] = None, *,
        holdout: Optional[Tuple[np.ndarray, np.ndarray]] = None,
    ) -> None:
        self._classes = estimators.check(estimator, classes)
        self._data = Examples("the training data", features, labels, self._classes)
        self._width = self._data.features.shape[1]
        self._holdout = None if holdout is None else self._checked_holdout(*holdout)
        self.evaluates = self._holdout is not None
        self.takes_turns = type(self).train is SklearnTrainer.train
        self.estimator, self._original = clone(estimator), clone(estimator)
        self._start = local.start_of(self._original, self._width, self._classes)
        self._is_convex = isinstance(estimator, estimators.CONVEX)
        self._is_balanced = not self._is_convex and getattr(estimator, "class_weight", None) == "balanced"
        self._names_decay = False
        self._keys: Optional[Tuple[str, ...]] = None
        self._state: Dict[str, Shape] = self._pooled().shapes if self._is_convex else {}
        if self._is_balanced:
            self._state = {_SHARES: self._data.shares.shape}

    def describe(self, job: Job) -> Dict[str, Shape]:
        """The model's tensors and the solver's. Refuses other columns, and job keys under which the result would be wrong."""
        self._keys = job.keys
        _classes.compare(_classes.given(self._classes), job)
        fingerprint.compare(self._original, job)
        tensors = job.tensors or column_tensors(self._data.columns)
        try:
            self._order(tensors)
        except ValueError as error:
            raise JobRefused(str(error)) from None
        if self._data.columns and columns_of(tensors) is None:
            raise JobRefused(
                "the start file names no columns, so those of this party's DataFrame cannot be matched; write it with a trainer that has "
                "a DataFrame, or pass features.to_numpy() to match them by position")
        shapes = {**{name: values.shape for name, values in self._start.items()}, **column_tensors(columns_of(tensors))}
        if not CallKind.of_job(job).trains:
            return {**shapes, **{name: shape for name, shape in self._state.items() if name in job.tensors}}
        if self._is_convex and job.tensors and TOTALS not in job.tensors:
            raise self._not_pooled("the start file lacks the solver's tensors", "write it with save_start(), and begin a new run")
        self._check_averaging(job.averaging_keys)
        self._warn_of_ignored()
        return {**shapes, **self._state}

    def train(self, parameters: Parameters, plan: Plan) -> Update:
        """One round. The figures are of the model as received, or for a convex estimator without ``holdout`` of the round's result."""
        name = type(self.estimator).__name__
        if plan.proximal:
            raise ValueError(f"scikit-learn's {name} has no FedProx term; remove proximal from the job")
        if plan.momentum and getattr(self.estimator, "solver", None) != "sgd":
            raise ValueError(f"this {name} has no momentum; remove momentum from the job")
        decay = plan.weight_decay if plan.weight_decay or self._names_decay else None
        if decay is None and self._sets("weight-decay"):
            self._warn_of_kept_penalty()
        self._set_alpha(decay)
        order = self._load(parameters)
        figures, is_of_result = self._measure(self._holdout or self._data), False
        if self._is_convex and plan.index > 1 and not self._pooled().has_run(parameters):
            # The node does not tell the job's keys to a trainer that has restarted.
            raise self._not_pooled("the solver's tensors were not averaged exactly", "remove job keys such as compress")
        if self._is_convex:
            trained = {**parameters, **self._pooled().train(parameters, plan, order, decay)}
            self._load(trained)
            # After the first round, all parties return the same model.
            if is_of_result := self._holdout is None and plan.index > 1:
                figures = self._measure(self._data)
        else:
            trained = {**parameters, **self._train_locally(parameters, plan), **local.reordered(local.model_of(self.estimator), order)}
        return Update(
            trained, len(self._data), figures.loss_sum, figures.correct, figures.evaluated, has_accuracy=figures.has_accuracy,
            held_out=True if self._holdout else False if is_of_result else None, as_received=not (self._holdout or is_of_result))

    def evaluate(self, parameters: Parameters, plan: Plan) -> Evaluation:
        """Loss and accuracy of ``parameters`` on ``holdout``. A regressor's loss is the squared error."""
        if self._holdout is None:
            raise ValueError("this trainer has no validation data; pass holdout=")
        own = self.estimator
        try:
            if CallKind.of(plan) is CallKind.EVALUATE:
                self.estimator = copy.deepcopy(own)
            self._load(parameters)
            figures = self._measure(self._holdout)
            return dataclasses.replace(figures, scores=self._scores(self._holdout)) if plan.wants_scores else figures
        finally:
            self.estimator = own

    def save_start(self, path: str) -> None:
        """Writes a job's ``start:`` file: the initial model, the solver's empty state, the columns, and :meth:`job_defaults`."""
        state = {name: np.zeros(shape) for name, shape in {**self._state, **column_tensors(self._data.columns)}.items()}
        if self._is_balanced:
            state[_SHARES] += 1 / len(state[_SHARES])
        metadata = {f"job.{key}": str(value) for key, value in self.job_defaults().items()}
        metadata["frozen_fingerprint"] = fingerprint.text_of(self._original)
        metadata = _classes.with_classes(metadata, _classes.given(self._classes))
        safetensors.save(path, {**self._start, **state}, buffers=[*state, *(self._start if self._is_convex else ())], metadata=metadata)

    def job_defaults(self) -> Dict[str, Any]:
        """The estimator's own ``lr``, ``batch`` and ``momentum``, which apply unless the job sets these keys."""
        return {} if self._is_convex else local.job_defaults(self._original)

    def load_result(self, parameters: Parameters) -> None:
        """Puts the federation's model into the attribute ``estimator``. :func:`demofl.run` ends with this call.

        Issues a ``ConvergenceWarning`` if a convex estimator has not reached the pooled fit.
        """
        self._load(parameters)
        if TOTALS in parameters and self._pooled().has_run(parameters):
            self._set_alpha(self._pooled().weight_decay(parameters))
            model, shortfall = self._pooled().result(parameters)
            self._load({**parameters, **model})
            if shortfall:
                warn("estimator-not-converged", "", shortfall, ConvergenceWarning)
        if self._data.has_feature_names:
            self.estimator.feature_names_in_ = np.array(self._data.columns, dtype=object)

    def _start_metadata(self, arrays: Parameters) -> Dict[str, str]:
        """For a start file that is written from the user's arrays."""
        return _classes.with_classes({"frozen_fingerprint": fingerprint.text_of(self._original)}, _classes.given(self._classes))

    def _start_buffers(self, arrays: Parameters) -> Parameters:
        """The names of the columns, which the user's arrays have in this trainer's order, and the solver's empty state."""
        tensors = column_tensors(self._data.columns) if columns_of(arrays) is None else {}
        if not self._is_convex:
            return {name: np.zeros(shape) for name, shape in tensors.items()}
        # As in save_start(), the solver's model is no tensor for a server optimiser to step.
        return {**{name: np.zeros(shape) for name, shape in {**self._state, **tensors}.items()}, **arrays}

    def _take_keys(self, keys: Iterable[str]) -> None:
        """Gets the job keys that the caller of :func:`demofl.run` has named. A job file, such as a run's own copy, may list defaults."""
        self._names_decay = "weight-decay" in keys

    def _warn_of_kept_penalty(self) -> None:
        if getattr(self._original, "alpha", 0) and getattr(self._original, "penalty", True):
            warn(
                "weight-decay-kept", "weight-decay",
                "A weight-decay of 0 stands for the default here, so the estimator keeps its alpha. Leave the key out, and to train "
                "without a penalty, set alpha=0 in each party's estimator.")

    def _examples(self) -> Tuple[Any, ...]:
        return tuple((data.features, data.targets) for data in (self._data, self._holdout) if data is not None)

    def _sets(self, key: str) -> bool:
        return key in (self._keys or ())

    def _unused_keys(self) -> Sequence[str]:
        unused = ["lr", "batch", "epochs"] if self._is_convex else []
        if type(self) is SklearnTrainer:  # a subclass may read it
            unused.append("config")
        return unused

    def _warn_of_ignored(self) -> None:
        if ignored := list(filter(self._sets, self._unused_keys())):
            warn(
                "trainer-ignores-key", ", ".join(ignored),
                f"The job sets {', '.join(ignored)}, which scikit-learn's {type(self.estimator).__name__} does not use. Leave that out.")

    def _load_committed(self, parameters: Parameters, rounds: Optional[int]) -> None:
        """Replaces local training by the federation's model when a run ends without a result."""
        self._load(parameters)

    def _pooled(self) -> PooledFit:
        return PooledFit(self.estimator, self._data, self._classes)

    def _checked_holdout(self, features: np.ndarray, labels: np.ndarray) -> Optional[Examples]:
        features, labels = collected(features), collected(labels)
        if len(features) == len(labels) == 0:
            return None
        holdout = Examples("the holdout", features, labels, self._classes)
        if holdout.columns and self._data.columns:
            holdout.features = holdout.features[:, positions(self._data.columns, holdout.columns, "the holdout", "the training data")]
        if holdout.features.shape[1] != self._width:
            raise ValueError(f"the holdout has {holdout.features.shape[1]} columns, and the training data {self._width}")
        return holdout

    def _check_averaging(self, keys: Sequence[str]) -> None:
        inexact = [key for key in keys if key != "server-optimizer"]
        if self._is_convex and "server-optimizer" in keys:
            warn(
                "trainer-ignores-key", "server-optimizer",
                f"server-optimizer has no effect on a {type(self.estimator).__name__}; remove it from the job")
        if inexact and self._is_convex:
            other = "SGDRegressor()" if self._classes is None else "SGDClassifier(loss='log_loss')"
            cause = f"the job's '{inexact[0]}' rules out the exact mean over all parties"
            raise self._not_pooled(cause, f"remove that setting, or train an {other}")
        if inexact and self._is_balanced:
            raise JobRefused(
                f"class_weight='balanced' needs exact class counts of all parties, which the job's '{inexact[0]}' rules out; give the "
                "weights as a dict")

    def _not_pooled(self, cause: str, remedy: str) -> JobRefused:
        return JobRefused(f"a {type(self.estimator).__name__} cannot reach the pooled fit, because {cause}; {remedy}")

    def _set_alpha(self, weight_decay: Optional[float]) -> None:
        if hasattr(self._original, "alpha"):
            alpha = self._original.alpha if weight_decay is None else weight_decay
            if alpha is not self.estimator.alpha:  # set_params() inspects the class anew each time
                self.estimator.set_params(alpha=alpha)
            if getattr(self.estimator, "learning_rate", None) == "optimal":
                self.estimator.set_params(learning_rate="constant", eta0=1.0)  # that schedule divides by alpha; the job's lr replaces it
        elif weight_decay:
            warn(
                "trainer-ignores-key", "weight-decay",
                f"weight-decay has no effect on a {type(self.estimator).__name__}, which has no alpha; remove it from the job")

    def _order(self, tensors: Iterable[str]) -> np.ndarray:
        """This party's index of each of the federation's columns."""
        columns = columns_of(tensors)
        if columns and self._data.columns:
            return positions(columns, self._data.columns, "this party's data", "the start file")
        return np.arange(self._width)

    def _load(self, parameters: Parameters) -> np.ndarray:
        """Loads the model in this party's order of columns, and returns :meth:`_order`."""
        order = self._order(parameters)
        for name, values in self._start.items():
            if parameters[name].shape != values.shape:
                raise ValueError(f"tensor '{name}' has shape {parameters[name].shape}; here it is {values.shape}")
        model = local.reordered({name: parameters[name] for name in self._start}, np.argsort(order))
        local.load(self.estimator, model, self._classes, self._width)
        return order

    def _train_locally(self, parameters: Parameters, plan: Plan) -> Parameters:
        """Trains ``estimator``, and returns the tensors beside the model that change."""
        if self._is_balanced and self._classes is not None:
            weights = class_weights("balanced", self._classes, parameters[_SHARES])
            self.estimator.set_params(class_weight=dict(zip(self._classes.tolist(), weights)))
        local.descend(self.estimator, self._original, self._data, plan, self._keys)
        return {_SHARES: self._data.shares} if self._is_balanced else {}

    def _scores(self, data: Examples) -> Scores:
        if self._classes is None or not hasattr(self.estimator, "predict_proba"):
            raise ValueError(f"curves need probabilities, and this {type(self.estimator).__name__} has no predict_proba; leave curves out")
        return Scores(data.targets, probabilities=self.estimator.predict_proba(data.features))

    def _measure(self, data: Examples) -> Evaluation:
        predicted = self.estimator.predict(data.features)
        if self._classes is None:
            return Evaluation(float(((predicted - data.labels) ** 2).sum()), 0, len(data))
        if isinstance(self.estimator, estimators.MLP):
            scores = np.log(np.maximum(self.estimator.predict_proba(data.features), np.finfo(float).eps))
        else:
            scores = self.estimator.decision_function(data.features)
        if scores.ndim == 1:
            scores = np.stack([np.zeros_like(scores), scores], axis=1)
        # The softmax loss of the scores, whatever the estimator minimises: one measure for all.
        losses = np.logaddexp.reduce(scores, axis=1) - scores[np.arange(len(data)), data.targets]
        return Evaluation(float(losses.sum()), int((predicted == data.labels).sum()), len(data), has_accuracy=True)
