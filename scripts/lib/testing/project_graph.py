"""The projects and their references, from which follows what a changed file can break."""

from __future__ import annotations

import posixpath
from dataclasses import dataclass
from fnmatch import fnmatch
from pathlib import Path
from xml.etree import ElementTree


@dataclass(frozen=True)
class Project:
    inputs: tuple[str, ...]
    """Patterns of the paths from which it is made."""

    references: tuple[str, ...]


BUILD_FILES = ("*.csproj", "*.props", "*.targets", "*/packages.lock.json", "global.json", "*pyproject.toml")

# The parts that have no project file.
WITHOUT_FILE = {
    "Python": Project(("src/python/demofl/*", "src/python/examples/*", "examples/*", "tools/differential/*"), ("Cli",)),
    "R": Project(("src/r/*",), ("Cli",)),
    "Manual": Project(("README.md", "docs/*", "mkdocs.yml", "tools/docs/*"), ("Cli", "Python", "R")),
    "Packaging": Project((*BUILD_FILES, "*.slnf", "scripts/publish", "src/python/backend/*", "tools/release/notices/*"), ("Cli",)),
    "Deployment": Project(("deploy/*",), ("Packaging",)),
    "Scripts": Project(("scripts/*", "tools/release/*"), ()),
    "Spin": Project(("tools/verify/Spin/*",), ()),
}


def name_of(project_file: str) -> str:
    return Path(project_file).stem.removeprefix("DemoFl.")


def read_project(root: Path, file: Path) -> Project:
    folder = file.parent.relative_to(root).as_posix()
    inputs = [f"{folder}/*"]
    references = []
    for item in ElementTree.parse(file).iterfind(".//*[@Include]"):
        included = item.attrib["Include"]
        if item.tag == "ProjectReference":
            references.append(name_of(included))
        elif included.startswith("../"):
            inputs.append(posixpath.normpath(f"{folder}/{included}"))
    return Project(tuple(inputs), tuple(references))


def read(root: Path) -> dict[str, Project]:
    files = [*root.glob("src/*/*/*.csproj"), *root.glob("tools/*/*/*.csproj")]
    return {**WITHOUT_FILE, **{name_of(file.name): read_project(root, file) for file in files}}


def distances_from(path: str, projects: dict[str, Project]) -> dict[str, int]:
    """For each project that depends on a file, the fewest references between them: 0 if the file is its own."""
    reached = {name for name, project in projects.items() if any(fnmatch(path, pattern) for pattern in project.inputs)}
    distances: dict[str, int] = {}
    distance = 0
    while reached:
        distances.update(dict.fromkeys(reached, distance))
        reached = {name for name, project in projects.items() if reached.intersection(project.references)} - distances.keys()
        distance += 1
    return distances
