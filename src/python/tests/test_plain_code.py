"""The flake8 plugin of scripts/lint."""

import subprocess
import sys
from pathlib import Path

import pytest

CONFIG = Path(__file__).resolve().parents[3] / "scripts/lib/lint/flake8.ini"
REFUSED = {
    "a, b = x, y": "DFL001",
    "[a, b] = [x, y]": "DFL001",
    "a, b = a + 1, b + 1": "DFL001",
    "x.a, x.b = a, x.c": "DFL001",
    "a, x.a = x.a, None": "DFL001",
    "a, b, c = x, *y": "DFL001",
    "a = b = x": "DFL002",
    "print(a if x else b if y else c)": "DFL003",
    "print((a if x else b) if y else c)": "DFL003",
    "print(a if (x if b else y) else c)": "DFL003",
}
ALLOWED = [
    "a, b = b, a",
    "a, b = b, a + b",
    "x[a], x[b] = x[b], x[a]",
    "(a, b), c = x, a",
    "a, b = divmod(x, y)",
    "a, *b = x",
    "a = x, y",
    "print(a if x else b, b if y else c)",
]


def test_flake8_refuses_only_the_compressed_statements():
    pytest.importorskip("flake8")
    lines = [*REFUSED, *ALLOWED]
    command = [sys.executable, "-m", "flake8", f"--config={CONFIG}", "--builtins=x,y", "--format=%(row)d %(code)s", "-"]

    printed = subprocess.run(command, input="\n".join(lines) + "\n", stdout=subprocess.PIPE, text=True).stdout

    assert {lines[int(row) - 1]: code for row, code in map(str.split, printed.splitlines())} == REFUSED
