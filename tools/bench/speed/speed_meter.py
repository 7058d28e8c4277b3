"""The CPU time and peak memory of all processes that this one starts, and of theirs. Linux only."""

import contextlib
import ctypes
import os
import resource
import signal
import threading
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36
SAMPLE_SECONDS = 0.025
SAMPLES_PER_LISTING = 8
"""Listing the processes reads a file for each of their threads, so it is done less often."""

ROLES = ("server", "node")


def descendants(process: int) -> list[int]:
    found: list[int] = []
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        for thread in os.listdir(f"/proc/{process}/task"):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                for child in map(int, Path(f"/proc/{process}/task/{thread}/children").read_text().split()):
                    found += [child, *descendants(child)]
    return found


def megabytes(process: int, *fields: str) -> float:
    """The sum of some fields of the process's status, or 0 once it has ended."""
    try:
        lines = Path(f"/proc/{process}/status").read_text().splitlines()
    except (FileNotFoundError, ProcessLookupError):
        return 0
    return sum(int(line.split()[1]) for line in lines if line.partition(":")[0] in fields) * 1024 / 1e6


def role_of(process: int) -> str | None:
    """The command of `demofl server` or `dotnet demofl.dll node`."""
    try:
        words = Path(f"/proc/{process}/cmdline").read_text(errors="replace").split("\0")
    except (FileNotFoundError, ProcessLookupError):
        return None
    return next((word for word in words[1:3] if word in ROLES), None)


def cpu_seconds_of_ended() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def end_descendants() -> None:
    while running := descendants(os.getpid()):
        for process in running:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)
        with contextlib.suppress(ChildProcessError):
            os.wait()


class Meter:
    """Measures a ``with`` block, and then ends the processes that it has left.

    Memory is anonymous or shared, in MB. It excludes the program's own pages and other files, which the kernel can drop.
    """

    def __init__(self) -> None:
        self.cpu_seconds = 0.0
        self.peak = 0.0
        """Of all processes together."""
        self.role_peaks = dict.fromkeys(ROLES, 0.0)
        """Of the largest server and the largest node."""
        self._ended = threading.Event()
        self._sampler = threading.Thread(target=self._sample, daemon=True)

    def __enter__(self) -> "Meter":
        # A process that outlives its parent becomes a child of this one, so that it still counts.
        if ctypes.CDLL(None, use_errno=True).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
            raise OSError(ctypes.get_errno(), "This process cannot adopt orphans")
        self._cpu_before = cpu_seconds_of_ended()
        self._sampler.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._ended.set()
        self._sampler.join()
        end_descendants()
        self.cpu_seconds = cpu_seconds_of_ended() - self._cpu_before

    def _sample(self) -> None:
        roles: dict[int, str | None] = {}
        samples = 0
        while not self._ended.wait(SAMPLE_SECONDS):
            if samples % SAMPLES_PER_LISTING == 0:
                roles = {process: role_of(process) for process in descendants(os.getpid())}
            samples += 1
            sizes = {process: megabytes(process, "RssAnon", "RssShmem") for process in roles}
            self.peak = max(self.peak, sum(sizes.values()))
            for process, role in roles.items():
                if role is not None:
                    self.role_peaks[role] = max(self.role_peaks[role], sizes[process])
