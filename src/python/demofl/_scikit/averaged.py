"""The mean of a ``LogisticRegression``'s local fits, for a job in which the pooled fit is impossible."""

from __future__ import annotations

import warnings
from typing import Any

from sklearn.exceptions import ConvergenceWarning
from sklearn.linear_model import LogisticRegression

from .._warnings import warn
from ..trainer import JobRefused, Plan
from .data import Examples
from .local import SEED_MASK


def check(estimator: Any, data: Examples, cause: str, remedy: str) -> None:
    """Warns that the result will not be the pooled fit, or refuses an estimator that has no other."""
    if not isinstance(estimator, LogisticRegression):
        raise JobRefused(f"a {type(estimator).__name__} cannot reach the pooled fit, because {cause}; {remedy}")
    if not data.shares.all():
        raise JobRefused(f"a LogisticRegression needs examples of every class when {cause}; {remedy}")
    warn(
        "estimator-not-pooled", "",
        f"the result is not the pooled fit, because {cause}. It is the mean of local fits, in which the penalty counts once for each "
        f"party and balanced class weights use local counts; {remedy}")


def solve(estimator: Any, data: Examples, plan: Plan) -> None:
    """Makes ``epochs`` iterations of the estimator's own solver."""
    estimator.set_params(warm_start=True, max_iter=plan.epochs, random_state=plan.seed & SEED_MASK)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", ConvergenceWarning)  # a round is a few iterations by intention
        estimator.fit(data.features, data.labels)
