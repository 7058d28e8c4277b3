"""The record of a warning or a note."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Diagnostic:
    """A warning or a note. Its code and its subject decide whether it repeats another one. It prints as the command prints it."""

    code: str
    """A stable name, such as ``trainer-ignores-key``. The manual's reference of diagnostics explains each."""

    severity: str
    """``warning``, or ``note`` for a fact about correct use."""

    audience: str
    """``analyst``, ``owner`` or ``operator``. An owner's diagnostic reaches neither the server nor a result's files."""

    subject: str
    """The site, file, column, tensor or key that it is about; empty for the whole job."""

    text: str
    """Sentences for people. The wording may change between releases."""

    ignored: bool = False
    """Whether its code is in ``ignore_warnings``."""

    def __str__(self) -> str:
        return f"{self.severity.capitalize()}: {self.text} [{self.code}]"
