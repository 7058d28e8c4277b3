"""Chooses the Python for a page whose blocks need optional frameworks."""
import functools
import os
import subprocess
import sys
from pathlib import Path

FRAMEWORKS = os.environ.get("DEMOFL_FRAMEWORKS") or Path(__file__).resolve().parents[3] / "artifacts/frameworks/bin/python"


@functools.cache
def has_module(python: str, module: str) -> bool:
    probe = "import importlib.util, sys; sys.exit(importlib.util.find_spec(sys.argv[1]) is None)"
    return subprocess.run([python, "-c", probe, module]).returncode == 0


def python_for(modules: list[str]) -> str:
    """This interpreter, unless that of `scripts/test-deps --frameworks` has more of the modules."""
    candidates = [sys.executable]
    if os.path.isfile(FRAMEWORKS):
        candidates.append(os.path.abspath(FRAMEWORKS))
    return max(candidates, key=lambda python: sum(has_module(python, module) for module in modules))
