"""Runs Python with these arguments where there is no sandbox, and ends all its descendants when it exits or the input closes."""

from __future__ import annotations

import contextlib
import ctypes
import os
import select
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import List, Set

_PR_SET_CHILD_SUBREAPER = 36
_POLL_SECONDS = 0.05
_GRACE_SECONDS = 3


def main(arguments: List[str]) -> int:
    os.setsid()  # a signal for the node's process group must not end this process first
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    child = subprocess.Popen([sys.executable, *arguments], stdin=subprocess.DEVNULL)
    while child.poll() is None:
        if select.select([0], [], [], _POLL_SECONDS)[0]:
            child.kill()
    _end_orphans()
    return child.returncode


def _end_orphans() -> None:
    """Orphans become this process's children. A launcher such as srun needs SIGTERM, to end its ranks on other machines."""
    deadline = time.monotonic() + _GRACE_SECONDS
    asked: Set[int] = set()
    while children := _children():
        for child in children:
            if time.monotonic() > deadline:
                os.kill(child, signal.SIGKILL)
            elif child not in asked:
                os.kill(child, signal.SIGTERM)
                asked.add(child)
            os.waitpid(child, os.WNOHANG)
        time.sleep(_POLL_SECONDS)


def _children() -> List[int]:
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            parent = (process / "stat").read_bytes().rpartition(b")")[2].split()[1]
            if int(parent) == os.getpid():
                found.append(int(process.name))
    return found


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
