"""Recognises the failures that the program gives only as text."""


def was_stopped(reason: str) -> bool:
    """Whether the reason of a ``finished`` event says that the server was asked to stop."""
    return reason == "stopped on request"


def rejects(option: str, message: str) -> bool:
    """Whether the program has failed because it does not know this option."""
    return option in message
