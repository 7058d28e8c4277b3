"""The slow tests, in the units in which CI chooses them: the tests of one tier in a C# class, or a file of pytest or testthat.

Run with a folder of scripts/test's results, it writes their CPU seconds into tests/costs.tsv: slow_tests.py FOLDER.
"""

from __future__ import annotations

import re
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Collection, Iterator

from cpu_seconds import read_parts

ROOT = Path(__file__).resolve().parents[3]
COSTS = "tests/costs.tsv"
UNMEASURED_SECONDS = {"Slow": 5, "Long": 60}
FOLDERS = ("tests/DemoFl.", "src/python/tests/", "src/r/tests/")

# The tests whose folder does not name their project.
PROJECT_OF_FILE = {
    "InstallationTests.cs": "Packaging",
    "PackageTests.cs": "Packaging",
    "PublishTests.cs": "Packaging",
    "test_build.py": "Packaging",
    "test_dependencies.py": "Scripts",
    "test_choice_of_tests.py": "Scripts",
    "test_lint_rules.py": "Scripts",
    "test_plain_code.py": "Scripts",
    "test_release.py": "Scripts",
}


@dataclass(frozen=True)
class Unit:
    name: str
    """A class's full name with its tier, such as `DemoFl.Node.Tests.LeaderTests Slow`, or a file's path."""

    path: str
    project: str
    """The project that it tests, as project_graph names it."""

    seconds: int
    is_long: bool = False


def read_costs(root: Path) -> dict[str, int]:
    rows = [line.split("\t") for line in (root / COSTS).read_text().splitlines() if not line.startswith("#")]
    return {name: int(seconds) for seconds, name in rows}


def tiers_in(source: str) -> Iterator[tuple[str, str]]:
    """The full name of each class with the trait, or with a method that has it, and the tier."""
    classes = list(re.finditer(r"(?m)^public [\w ]*class (\w+)", source))
    for trait in re.finditer(r"(?m)^( *)\[(Slow|Long)\]", source):
        namespace = re.findall(r"(?m)^namespace ([\w.]+)", source)[0]
        before = [found[1] for found in classes if found.start() < trait.start()]
        after = [found[1] for found in classes if found.start() > trait.start()]
        is_of_method = bool(trait[1])
        yield f"{namespace}.{before[-1] if is_of_method else after[0]}", trait[2]


def project_of(path: str, projects: Collection[str]) -> str:
    """A test project has a folder for each project that it tests. Other folders test the command, and through it everything."""
    if Path(path).name in PROJECT_OF_FILE:
        return PROJECT_OF_FILE[Path(path).name]
    if path.startswith("src/"):
        return "R" if path.startswith("src/r/") else "Python"
    folders = path.split("/")[2:-1]
    if folders[:1] == ["Cli"]:
        folders = folders[1:]
    return folders[0] if folders and folders[0] in projects else "Cli"


def find(root: Path, projects: Collection[str]) -> list[Unit]:
    costs = read_costs(root)
    units = {}

    def add(name: str, path: str, tier: str) -> None:
        seconds = costs.get(name, UNMEASURED_SECONDS[tier])
        units[name] = Unit(name, path, project_of(path, projects), seconds, is_long=tier == "Long")

    for file in sorted(root.glob("tests/*.Tests/**/*.cs")):
        path = file.relative_to(root).as_posix()
        for test_class, tier in tiers_in(file.read_text(encoding="utf-8")):
            add(f"{test_class} {tier}", path, tier)
    for file in root.glob("src/python/tests/**/test_*.py"):
        path = file.relative_to(root).as_posix()
        tier = "Long" if "pytest.mark.long" in file.read_text(encoding="utf-8") else "Slow"
        add(path, path, tier)
    for file in root.glob("src/r/tests/testthat/test-*.R"):
        path = file.relative_to(root).as_posix()
        add(path, path, "Slow")
    return list(units.values())


def record(results: Path) -> None:
    """Units that did not run keep their cost, and those that are gone lose it."""
    costs = read_costs(ROOT)
    for file in results.glob("cpu/*.tsv"):
        costs.update({name: max(1, round(cost.total)) for name, cost in read_parts(file).items()})
    names = sorted(unit.name for unit in find(ROOT, projects=()) if unit.name in costs)
    heading = "# The CPU seconds of the slow and long tests, by which CI chooses. scripts/test --record-costs writes this file.\n"
    (ROOT / COSTS).write_text(heading + "".join(f"{costs[name]}\t{name}\n" for name in names))


if __name__ == "__main__":
    record(Path(sys.argv[1]))
