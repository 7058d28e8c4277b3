"""Prints the CPU seconds of each test suite, from a folder that scripts/test has written on Linux: cpu_seconds.py FOLDER [COUNT].

Each suite writes FOLDER/cpu/SUITE.tsv when it ends, with a line for each of its parts: the name, user seconds and system seconds.
FOLDER/cpu/stage has the first lines of the script's /proc/PID/stat and of /proc/stat, from before and after the tests.
"""

from __future__ import annotations

import os
import sys
from dataclasses import dataclass
from pathlib import Path

TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")


@dataclass(frozen=True)
class Cost:
    user: float = 0
    system: float = 0

    @property
    def total(self) -> float:
        return self.user + self.system

    def __add__(self, other: Cost) -> Cost:
        return Cost(self.user + other.user, self.system + other.system)

    def __sub__(self, other: Cost) -> Cost:
        return Cost(self.user - other.user, self.system - other.system)


def read_parts(file: Path) -> dict[str, Cost]:
    parts = {}
    for line in file.read_text().splitlines():
        name, user, system = line.split("\t")
        parts[name] = Cost(float(user), float(system))
    return parts


def parse_process(line: str) -> Cost:
    """A process and the children that it has waited for."""
    after_name = line.rpartition(")")[2].split()
    user, system, children_user, children_system = map(int, after_name[11:15])
    return Cost((user + children_user) / TICKS_PER_SECOND, (system + children_system) / TICKS_PER_SECOND)


def parse_machine(line: str) -> Cost:
    user, nice, system = map(int, line.split()[1:4])
    return Cost((user + nice) / TICKS_PER_SECOND, system / TICKS_PER_SECOND)


def print_row(name: str, cost: Cost) -> None:
    print(f"{cost.total:7.1f} {cost.user:7.1f} {cost.system:7.1f}  {name}")


def print_costliest(title: str, costs: dict[str, Cost], count: int) -> None:
    print(f"{'CPU s':>7} {'user':>7} {'system':>7}  {title}")
    names = sorted(costs, key=lambda name: costs[name].total, reverse=True)
    for name in names[:count]:
        print_row(name, costs[name])


def main(folder: Path, count: int) -> None:
    suites: dict[str, Cost] = {}
    parts: dict[str, Cost] = {}
    for file in folder.glob("*.tsv"):
        own_parts = read_parts(file)
        suites[file.stem] = sum(own_parts.values(), Cost())
        for name, cost in own_parts.items():
            parts[f"{file.stem} {name}" if name.startswith("(") else name] = cost
    print_costliest("The costliest parts. C# classes that ran side by side share that time equally.", parts, count)
    print_costliest("The suites, with their child processes", suites, len(suites))

    script_before, machine_before, script_after, machine_after = (folder / "stage").read_text().splitlines()
    script = parse_process(script_after) - parse_process(script_before)
    machine = parse_machine(machine_after) - parse_machine(machine_before)
    attributed = sum(suites.values(), Cost())
    print_row("all suites", attributed)
    print_row("not attributed: the test runner, crashed suites, orphaned processes and the machine's other work", machine - attributed)
    print_row("the whole machine during the tests", machine)
    print_row("of that, scripts/test and the processes that were waited for", script)


if __name__ == "__main__":
    main(Path(sys.argv[1], "cpu"), int(sys.argv[2]) if sys.argv[2:] else 30)
