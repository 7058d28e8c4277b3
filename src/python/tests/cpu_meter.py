"""A plugin of pytest that writes the CPU time of each test file, child processes included, for scripts/lib/testing/cpu_seconds.py."""

import collections
import os
from pathlib import Path

import numpy as np
import pytest


class CpuMeter:
    def __init__(self, file):
        self._file = file
        self._times = collections.defaultdict(lambda: np.zeros(2))
        self._charged = np.zeros(2)

    def pytest_collection_finish(self):
        self._charge("(start and collection)")

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_protocol(self, item):
        yield
        self._charge(f"src/python/{item.nodeid.partition('::')[0]}")

    def pytest_unconfigure(self):
        self._file.write_text("".join(f"{name}\t{user:.3f}\t{system:.3f}\n" for name, (user, system) in self._times.items()))

    def _charge(self, name):
        spent = _seconds_of_tree(os.getpid())
        self._times[name] += spent - self._charged
        self._charged = spent


def _seconds_of_tree(root):
    """User and system seconds. Running descendants count too, because the command host ends only with the session."""
    children = collections.defaultdict(list)
    ticks = {}
    for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
        try:
            after_name = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
        except OSError:
            continue  # The process has ended.
        children[int(after_name[1])].append(pid)
        user, system, children_user, children_system = map(int, after_name[11:15])
        ticks[pid] = np.array([user + children_user, system + children_system])
    tree = [root]
    for pid in tree:
        tree.extend(children[pid])
    return sum(ticks[pid] for pid in tree) / os.sysconf("SC_CLK_TCK")
