"""Prints the slow tests that CI runs for the latest changes, one unit on a line, and says on standard error what it leaves out.

The budget is fixed. It goes first to the tests of the changed projects, then to a share of all tests, which rotates from commit to commit,
and then to the tests of the projects that depend on a changed one, the nearest first. CI_BASE names the commit before the changes.
"""

from __future__ import annotations

import os
import subprocess
import sys
import zlib
from dataclasses import dataclass

import project_graph
import slow_tests
from project_graph import Project
from slow_tests import ROOT, Unit

# In the seconds of tests/costs.tsv.
BUDGET = 460
ROTATING_SHARE = 60

SUBMISSION_HOURS = 12


@dataclass(frozen=True, order=True)
class Nearness:
    """Of a test to a change. The smaller one runs first."""

    distance: int
    """The references between the changed project and the tested one."""

    age: int
    """0 for the latest change."""

    is_other_file: bool = True
    """Whether the test's own file is not the changed one."""


def git(*arguments: str) -> list[str]:
    """The lines of the output, or none for a revision that git does not know."""
    done = subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True)
    return done.stdout.splitlines() if done.returncode == 0 else []


def changed_commits() -> list[str]:
    """The commits after CI_BASE, or else those that the upstream branch lacks, the latest first.

    A fresh clone lacks none, and nothing in it tells where its last submission began. It takes the commits of the hours before its last.
    """
    base = os.environ.get("CI_BASE", "")
    # For a new branch, GitHub names a commit of zeros.
    if base.strip("0"):
        if not git("rev-parse", "--verify", f"{base}^{{commit}}"):
            sys.exit(f"CI_BASE names {base}, which is no commit of this clone. Fetch it, or unset the variable.")
        return git("rev-list", f"{base}..HEAD")
    last_time = int(git("log", "-1", "--format=%ct")[0])
    return git("rev-list", "@{upstream}..HEAD") or git("rev-list", f"--max-age={last_time - 3600 * SUBMISSION_HOURS}", "HEAD")


def changed_paths() -> list[list[str]]:
    """The paths of each change, the latest first."""
    uncommitted = git("diff", "--name-only", "HEAD") + git("ls-files", "--others", "--exclude-standard")
    return [uncommitted, *(git("diff-tree", "-r", "--name-only", "--no-commit-id", commit) for commit in changed_commits())]


def reach_of(path: str, projects: dict[str, Project]) -> dict[str, int]:
    """The projects whose tests a file can break, with their distances. No other project depends on a test's helper or data."""
    if path.startswith("tests/DemoFl.Tests.Support/"):
        return dict.fromkeys(projects, 1)
    if path.startswith(slow_tests.FOLDERS) and path.count("/") > 2:
        return {slow_tests.project_of(path, projects): 0}
    return project_graph.distances_from(path, projects)


def nearness_of(units: list[Unit], changes: list[list[str]], projects: dict[str, Project]) -> dict[Unit, Nearness]:
    """Only of the units that a change can break."""
    ages: dict[str, int] = {}
    for age, paths in enumerate(changes):
        for path in paths:
            ages.setdefault(path, age)

    of_project: dict[str, Nearness] = {}
    for path, age in ages.items():
        for project, distance in reach_of(path, projects).items():
            found = Nearness(distance, age)
            of_project[project] = min(found, of_project.get(project, found))

    nearness = {unit: of_project[unit.project] for unit in units if unit.project in of_project}
    for unit in nearness:
        if unit.path in ages:
            nearness[unit] = min(nearness[unit], Nearness(0, ages[unit.path], is_other_file=False))
    return nearness


def rotate(units: list[Unit], turn: int) -> tuple[list[Unit], list[Unit]]:
    """This turn's share, and the others. The units stand in a ring, and each turn takes the next ROTATING_SHARE seconds of it."""
    ring = sorted(units, key=lambda unit: (zlib.crc32(unit.name.encode()), unit.name))
    total = sum(unit.seconds for unit in ring)
    ahead = {}
    start = 0
    for unit in ring:
        ahead[unit] = (start - turn * ROTATING_SHARE) % total
        start += unit.seconds
    ring.sort(key=ahead.__getitem__)
    share = [unit for unit in ring if ahead[unit] < ROTATING_SHARE]
    return share, ring[len(share):]


def fill(candidates: list[Unit], seconds: int) -> list[Unit]:
    """The candidates in their order, without those that no longer fit."""
    taken = []
    for unit in candidates:
        if unit.seconds <= seconds:
            taken.append(unit)
            seconds -= unit.seconds
    return taken


def choose(units: list[Unit], nearness: dict[Unit, Nearness], turn: int) -> list[Unit]:
    share, others = rotate(units, turn)
    affected = sorted((unit for unit in share + others if unit in nearness), key=lambda unit: (nearness[unit], unit.is_long))
    own = fill([unit for unit in affected if nearness[unit].distance == 0], BUDGET - ROTATING_SHARE)
    further = [unit for unit in dict.fromkeys(share + affected) if unit not in own]
    return own + fill(further, BUDGET - sum(unit.seconds for unit in own))


def describe(title: str, units: list[Unit], chosen: list[Unit]) -> str:
    taken = [unit for unit in units if unit in chosen]
    seconds = f"{sum(unit.seconds for unit in taken)} of {sum(unit.seconds for unit in units)} CPU seconds"
    return f"{title}: {len(taken)} of {len(units)} classes and files, with {seconds}."


def main() -> None:
    projects = project_graph.read(ROOT)
    units = slow_tests.find(ROOT, projects)
    nearness = nearness_of(units, changed_paths(), projects)
    chosen = choose(units, nearness, turn=int(git("rev-list", "--count", "--first-parent", "HEAD")[0]))
    groups = {
        "Slow tests of the changed projects": [unit for unit in nearness if nearness[unit].distance == 0],
        "Of the projects that depend on them": [unit for unit in nearness if nearness[unit].distance > 0],
        "Of the others": [unit for unit in units if unit not in nearness],
    }
    for title, group in groups.items():
        print(describe(title, group, chosen), file=sys.stderr)
    for unit in chosen:
        print(unit.name)


if __name__ == "__main__":
    main()
