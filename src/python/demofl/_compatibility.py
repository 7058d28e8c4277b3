"""Recognises the texts of released programs, which give no field for these facts. No other module decides by a message."""

from typing import Iterable


def was_stopped(reason: str) -> bool:
    """Whether the reason of a ``finished`` event says that the server was asked to stop."""
    return reason == "stopped on request"


def is_interrupted_fit(warning: str) -> bool:
    """The one warning of release 5 that needs its code: a run that resumes and succeeds withdraws it."""
    return warning.startswith("the fit was interrupted, so its last model may be a poor trial step of L-BFGS.")


def rejects_any(options: Iterable[str], message: str) -> bool:
    """Whether an earlier program has failed because it does not know one of these options."""
    return any(option in message for option in options)
