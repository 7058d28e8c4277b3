"""Makes diagnostics from the declared codes, and converts them to and from the program's JSON."""

from __future__ import annotations

import dataclasses
import difflib
from typing import Any, Dict, FrozenSet, Iterable, List, Mapping, Tuple

from ._codes import CODES, RETIRED
from ._migration import is_interrupted_fit
from .diagnostics import Diagnostic
from .errors import Error

Key = Tuple[str, str]

FIT_INTERRUPTED = "fit-interrupted"
"""It no longer holds once the job has been resumed and has succeeded."""


def concerns_only_best(diagnostic: Diagnostic) -> bool:
    """Whether it is a note that matters only to a user of the best model."""
    return diagnostic.code in ("ranked-by-sample", "ranked-by-other-parties") and diagnostic.subject == "best"


def diagnostic_of(code: str, subject: str, text: str) -> Diagnostic:
    severity, audience = CODES[code]
    return Diagnostic(code, severity, audience, subject, text)


def key_of(diagnostic: Diagnostic) -> Key:
    """Equal for a diagnostic and its repeats."""
    return diagnostic.code, diagnostic.subject


def is_warning(diagnostic: Diagnostic) -> bool:
    """Neither a note nor ignored."""
    return diagnostic.severity != "note" and not diagnostic.ignored


def known_codes(names: Iterable[str]) -> FrozenSet[str]:
    """The value of ``ignore_warnings``, which may be a single code. Raises :class:`Error` for a misspelt one."""
    if not isinstance(names, Iterable):
        raise TypeError(f"ignore_warnings= takes a list of codes, such as ['seed-repeats'], not a {type(names).__name__}")
    codes = [names] if isinstance(names, str) else list(names)
    for code in codes:
        if code not in CODES and code not in RETIRED:
            nearest = difflib.get_close_matches(str(code).lower(), CODES, n=1, cutoff=0.5)
            advice = f" Did you mean '{nearest[0]}'?" if nearest else ""
            raise Error(f"No warning has the code {code!r}.{advice} See docs/reference/diagnostics.md.", 2)
    return frozenset(codes)


def from_json(fields: Mapping[str, Any]) -> Diagnostic:
    """The code need not be a declared one."""
    return Diagnostic(
        fields["code"], fields.get("severity", "warning"), fields.get("audience", "owner"), fields.get("subject", ""), fields["text"],
        fields.get("ignored", False))


def to_json(diagnostic: Diagnostic) -> Dict[str, Any]:
    """Without ``ignored``, which is the choice of one reader."""
    return {name: value for name, value in dataclasses.asdict(diagnostic).items() if name != "ignored"}


def listed_in(stored: Mapping[str, Any]) -> List[Diagnostic]:
    """The diagnostics of a report or a result. A stored one may have only texts."""
    if "diagnostics" in stored:
        return list(map(from_json, stored["diagnostics"]))
    return list(map(_of_text, stored.get("warnings", [])))


def _of_text(text: str) -> Diagnostic:
    return diagnostic_of("fit-interrupted", "", text) if is_interrupted_fit(text) else diagnostic_of("uncoded", text.rstrip("."), text)
