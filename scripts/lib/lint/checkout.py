"""The checkout's files, as the rules on documents and sources see them."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import Dict, Iterable

ROOT = Path(__file__).resolve().parents[3]

Texts = Dict[str, str]
"""The text of each file, by its path from the root."""


def read(*patterns: str) -> Texts:
    """The files that match git's patterns and that it does not ignore, committed or not."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *patterns]
    paths = subprocess.check_output(command, cwd=ROOT, text=True).split("\0")
    return {path: (ROOT / path).read_text(encoding="utf-8") for path in paths if (ROOT / path).is_file()}


def report(findings: Iterable[str]) -> int:
    """Prints the findings, and returns the exit code."""
    status = 0
    for finding in findings:
        print(finding)
        status = 1
    return status
