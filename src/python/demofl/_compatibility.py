"""Recognises the texts of released programs, which give no field for these facts. No other module decides by a message."""

from typing import Iterable


def was_stopped(reason: str) -> bool:
    """Whether the reason of a ``finished`` event says that the server was asked to stop."""
    return reason == "stopped on request"


def rejects_any(options: Iterable[str], message: str) -> bool:
    """Whether an earlier program has failed because it does not know one of these options."""
    return any(option in message for option in options)
