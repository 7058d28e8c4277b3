"""Reads the results and runs that earlier releases stored."""

from __future__ import annotations

from typing import Any, Dict, Mapping

_DEFAULT_LR = "0.05"
_INTERRUPTED_FIT = "the fit was interrupted, so its last model may be a poor trial step of L-BFGS."


def is_interrupted_fit(warning: str) -> bool:
    """Up to release 5, a result had only its warnings' texts. One needs its code, because a run that resumes and succeeds withdraws it."""
    return warning.startswith(_INTERRUPTED_FIT)


def without_unused_rate(keys: Dict[str, Any], report: Mapping[str, Any]) -> Dict[str, Any]:
    """Release 4 did not take an SGDClassifier's own ``lr``, so its stored run keeps the default one. The trainer then warns."""
    has_default = report.get("job", {}).get("lr") == _DEFAULT_LR
    return {key: value for key, value in keys.items() if key != "lr" or not has_default}
