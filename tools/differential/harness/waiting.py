"""Checks that may hold only after a delay."""

from __future__ import annotations

import os
import time
from typing import Callable, TypeVar

PATIENCE_SECONDS = int(os.environ.get("DEMOFL_PATIENCE", 60))
"""The limit for a change to show at a running process."""

JOB_SECONDS = 3 * PATIENCE_SECONDS
"""The limit for a job, or for anything else that starts processes."""

T = TypeVar("T")


class Violation(RuntimeError):
    """An expectation of a check does not hold."""


class NotYet(Violation):
    """A difference that may be the delay of a change."""


def require(holds: object, complaint: str) -> None:
    if not holds:
        raise Violation(complaint)


def expect(subject: str, seen: object, expected: object) -> None:
    if seen != expected:
        raise NotYet(f"{subject}: {seen}, expected {expected}")


def eventually(check: Callable[[], T], seconds: float = PATIENCE_SECONDS) -> T:
    """Repeats ``check`` while it raises NotYet, and returns its result."""
    began = time.monotonic()
    while True:
        try:
            return check()
        except NotYet:
            waited = time.monotonic() - began
            if waited > seconds:
                raise
            time.sleep(0.1 + waited / 10)


def wait_for(find: Callable[[], T], subject: str) -> T:
    """Polls until ``find`` returns a true value, and returns that."""
    def check() -> T:
        found = find()
        if not found:
            raise NotYet(f"still waiting for {subject}")
        return found
    return eventually(check, JOB_SECONDS)
