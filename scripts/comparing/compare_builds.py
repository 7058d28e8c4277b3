"""The program and the Python package of a commit. Each is made once, and kept in a cache."""

import compileall
import os
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from time_install import CHECKOUT, RELEASE_8, commit_of, fresh_clone, seconds_of

READY_TO_RUN = b"RTR\0"
"""The signature in an assembly that is compiled ahead of time."""


@dataclass(frozen=True)
class Build:
    """A commit as its users have it. The folder ``package`` contains the Python package."""

    commit: str
    program: Path
    package: Path

    @property
    def command(self) -> list[str]:
        host = ["dotnet"] if self.program.suffix == ".dll" else []
        return [*host, str(self.program)]

    @property
    def environment(self) -> dict[str, str]:
        return {**os.environ, "DEMOFL": str(self.program), "PYTHONPATH": str(self.package)}

    @property
    def form(self) -> str:
        """The form affects start-up and memory as much as most changes do."""
        kind = "a portable program" if self.program.suffix == ".dll" else "an executable"
        compiled = "compiled" if READY_TO_RUN in self.program.read_bytes() else "not compiled"
        return f"{kind}, {compiled} ahead of time"


def last_release(candidate: str) -> str:
    """The nearest version tag before the candidate. The releases up to 0.8.0 have no tags."""
    describe = ["git", "describe", "--tags", "--abbrev=0", "--match=v[0-9]*", f"{candidate}^"]
    return subprocess.run(describe, cwd=CHECKOUT, capture_output=True, text=True).stdout.strip() or RELEASE_8


def build_of(name: str, program: Path | None, cache: Path) -> Build:
    """Builds the commit's program, unless one is given."""
    commit = commit_of(name)
    folder = cache.resolve() / commit
    folder.mkdir(parents=True, exist_ok=True)
    if program is None:
        program = _program_of(commit, folder / "program")
    return Build(commit, program.resolve(), _package_of(commit, folder / "python"))


def _program_of(commit: str, folder: Path) -> Path:
    if not folder.exists():
        print(f"Building {commit[:8]} as for a release, which takes about eight minutes on two cores ...", file=sys.stderr, flush=True)
        runtime = subprocess.check_output([sys.executable, CHECKOUT / "src/python/backend/demofl_build.py"], text=True).strip()
        # The folder gets its name last, so that an interrupted build leaves nothing in the cache.
        with fresh_clone(commit) as clone, tempfile.TemporaryDirectory(dir=folder.parent) as out:
            seconds_of(clone, clone / "scripts" / "publish", "--runtime", runtime, "--out", out)
            Path(out, runtime).rename(folder)
    return folder / "demofl"


def _package_of(commit: str, folder: Path) -> Path:
    if not folder.exists():
        archive = subprocess.check_output(["git", "archive", commit, "src/python/demofl"], cwd=CHECKOUT)
        with tempfile.TemporaryDirectory(dir=folder.parent) as out:
            subprocess.run(["tar", "--extract", "--directory", out], input=archive, check=True)
            Path(out, "src", "python").rename(folder)
    # pip compiles the modules that it installs, too.
    compileall.compile_dir(folder, quiet=1)
    return folder
