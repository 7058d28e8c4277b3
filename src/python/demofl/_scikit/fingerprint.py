"""Compares the settings that define an estimator's objective with those of the start file, which no job key carries to a party."""

from __future__ import annotations

import json
import numbers
from typing import Any, Dict

from .._calls import CallKind
from ..trainer import Job, JobRefused

# Class weights are left out, because an owner may have computed them from its rows.
_SETTINGS = ("C", "alpha", "l1_ratio", "penalty", "loss", "epsilon", "activation", "fit_intercept", "positive")
_OF_PREDICTIONS = ("loss", "activation")
_FORMAT = "scikit-learn 1"


def text_of(estimator: Any) -> str:
    """Takes the place of the frozen weights' fingerprint. Other trainers skip a version that they do not know."""
    return json.dumps({"version": _FORMAT, "settings": _settings_of(estimator)})


def compare(estimator: Any, job: Job) -> None:
    """Raises JobRefused if a setting that both have differs. An evaluation compares only those that affect predictions."""
    try:
        expected = dict(json.loads(job.frozen_fingerprint)["settings"])
    except (ValueError, TypeError, KeyError):  # no estimator has written the start file
        return
    if "weight-decay" in (job.keys or ()):
        expected.pop("alpha", None)
    for name, value in _settings_of(estimator).items():
        matters = CallKind.of_job(job).trains or name in _OF_PREDICTIONS
        if matters and expected.get(name, value) != value:
            raise JobRefused(
                f"the start file was written with {name}={expected[name]!r}, and this party's estimator has {value!r}; give every party, "
                "and the trainer that writes the start file, the same estimator. To continue a model with other settings, pass its "
                "arrays as start=")


def _settings_of(estimator: Any) -> Dict[str, Any]:
    settings = {name: getattr(estimator, name) for name in _SETTINGS if hasattr(estimator, name)}
    if getattr(estimator, "penalty", "elasticnet") not in ("elasticnet", "deprecated"):
        settings.pop("l1_ratio", None)  # unused, and its default depends on scikit-learn's version
    plain = {name: float(value) if isinstance(value, numbers.Real) else str(value) for name, value in settings.items()}
    return {name: value for name, value in plain.items() if value != "deprecated"}
