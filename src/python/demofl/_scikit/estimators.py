"""Which estimators can be federated, and why others cannot."""

from __future__ import annotations

from typing import Any, Optional, Sequence

import numpy as np
from sklearn.base import is_classifier
from sklearn.linear_model import ElasticNet, LinearRegression, LogisticRegression, Ridge, SGDClassifier, SGDRegressor
from sklearn.neural_network import MLPClassifier, MLPRegressor
from sklearn.pipeline import Pipeline

CONVEX = (LogisticRegression, LinearRegression, Ridge, ElasticNet)  # a Lasso is an ElasticNet
SGD = (SGDClassifier, SGDRegressor)
MLP = (MLPClassifier, MLPRegressor)

_SUPPORTED = "LogisticRegression, LinearRegression, Ridge, Lasso, ElasticNet, SGDClassifier, SGDRegressor, MLPClassifier or MLPRegressor"
_STATELESS = ("Binarizer", "FunctionTransformer", "Normalizer", "PolynomialFeatures")


def check(estimator: Any, classes: Optional[Sequence]) -> Optional[np.ndarray]:
    """Raises unless the estimator can be federated. Returns the sorted classes, or None for a regressor."""
    name = type(estimator).__name__
    if isinstance(estimator, Pipeline):
        raise TypeError(f"a Pipeline cannot be federated as a whole: {'; '.join(_advice(estimator))}")
    if not _is_supported(estimator):
        raise TypeError(f"a {name} cannot be federated; use {_SUPPORTED}")
    if getattr(estimator, "average", False):
        raise ValueError(f"with average=, an {name} predicts from its own past and ignores the global model; set average=False")
    if getattr(estimator, "early_stopping", False):
        raise ValueError("early_stopping=True would stop each party alone; remove it, pass holdout=, and set patience in the job")
    if isinstance(estimator, MLP) and estimator.solver == "lbfgs":
        raise ValueError(f"an {name} with solver='lbfgs' cannot train in rounds; use 'adam' or 'sgd'")
    if is_classifier(estimator) != (classes is not None):
        raise TypeError(f"{name} " + ("needs classes=, the classes of all parties" if classes is None else "is a regressor; omit classes="))
    if classes is None:
        return None
    known = np.unique(classes)
    if len(known) < 2:
        raise ValueError("classes= has fewer than two classes; give those of all parties, not only this one's")
    weights = getattr(estimator, "class_weight", None)
    if weights not in (None, "balanced") and not (isinstance(weights, dict) and set(weights) <= set(known.tolist())):
        raise ValueError("class_weight must be None, 'balanced', or a dict whose keys are among the classes")
    return known


def _is_supported(estimator: Any) -> bool:
    # These subclasses minimise something else.
    others = ("LogisticRegressionCV", "MultiTaskElasticNet")
    return isinstance(estimator, CONVEX + SGD + MLP) and not any(base.__name__ in others for base in type(estimator).__mro__)


def _advice(pipeline: Any) -> Sequence[str]:
    advice = []
    for name, step in pipeline.steps:
        kind = type(step).__name__
        if step is None or isinstance(step, str):
            continue
        if _is_supported(step):
            text = "can be federated, so pass it alone"
        elif step is pipeline.steps[-1][1]:
            text = f"cannot be federated, so use {_SUPPORTED}"
        elif kind in _STATELESS:
            text = "learns nothing from the data, so each party can apply it first"
        else:
            text = "would be fitted differently at each party, so apply it first with values that all parties share"
        advice.append(f"step '{name}' ({kind}) {text}")
    return advice
