"""Times `pip install .` and scripts/demo in fresh clones of a baseline and of the last commit, and then the installed programs."""

import argparse
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
RELEASE_8 = "f039c97b"
REPEATS = 5
"""Runs of an installed program, of which the median counts."""

Figures = dict[str, float]


def seconds_of(folder: Path, *command: str | Path) -> float:
    # The builds in each folder have a compiler server of their own, so that none finds a warm one.
    # Its socket lies beside the folder, and so needs another name.
    environment = {**os.environ, "SharedCompilationId": f"{folder.name}-compiler", "MSBUILDDISABLENODEREUSE": "1"}
    environment.pop("DEMOFL_PYTHON_ONLY", None)
    with tempfile.TemporaryFile("w+", errors="replace") as log:
        began = time.monotonic()
        ended = subprocess.run(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        seconds = time.monotonic() - began
        if ended.returncode != 0:
            log.seek(0)
            sys.exit(f"{log.read()}\n`{' '.join(map(str, command))}` ended with the exit code {ended.returncode}.")
    return seconds


@contextmanager
def fresh_clone(commit: str) -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="demofl-") as name:
        folder = Path(name)
        seconds_of(folder, "git", "clone", "--no-checkout", CHECKOUT, ".")
        seconds_of(folder, "git", "checkout", commit)
        try:
            yield folder
        finally:
            seconds_of(folder, "dotnet", "msbuild", CHECKOUT / "scripts" / "lib" / "stop-compiler.proj")


def download_packages(commit: str) -> None:
    """Otherwise, the first measurement would include the download."""
    with fresh_clone(commit) as clone:
        runtime = subprocess.check_output([sys.executable, clone / "src/python/backend/demofl_build.py"], text=True).strip()
        seconds_of(clone, "dotnet", "restore", "src/Apps/DemoFl.Cli", "-p:Configuration=Release", f"-p:SingleFileRuntime={runtime}")


def time_demo(clone: Path) -> Figures:
    return {"scripts/demo (s)": seconds_of(clone, clone / "scripts" / "demo")}


def time_pip(clone: Path) -> Figures:
    commands = clone / "artifacts" / "venv" / "bin"
    seconds_of(clone, sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", commands.parent)
    install = seconds_of(clone, commands / "python", "-m", "pip", "install", "--no-index", "--no-deps", "--no-cache-dir", ".")

    def median_of(*arguments: str) -> float:
        return statistics.median(seconds_of(clone, commands / "demofl", *arguments) for _ in range(REPEATS))

    return {
        "pip install . (s)": install,
        "  demofl --version (s)": median_of("--version"),
        "  3 rounds of 3 parties (s)": median_of("run", "--set", "parties=3", "--set", "rounds=3"),
        "  the program (MB)": (commands / "demofl").stat().st_size / 1e6,
    }


def time_pair(measure: Callable[[Path], Figures], baseline: str, head: str, head_first: bool) -> None:
    def figures_of(commit: str) -> Figures:
        with fresh_clone(commit) as clone:
            return measure(clone)

    if head_first:
        after = figures_of(head)
        before = figures_of(baseline)
    else:
        before = figures_of(baseline)
        after = figures_of(head)
    for name in before:
        print(f"{name:30}{before[name]:10.2f}{after[name]:10.2f}{after[name] / before[name]:8.2f}", flush=True)


def commit_of(name: str) -> str:
    found = subprocess.run(["git", "rev-parse", "--quiet", "--verify", f"{name}^{{commit}}"], cwd=CHECKOUT, capture_output=True, text=True)
    if found.returncode != 0:
        sys.exit(f"This clone has no commit {name}. Name another one, or run: git fetch --unshallow")
    return found.stdout.strip()


def main() -> None:
    measures = {"pip": time_pip, "demo": time_demo}
    parser = argparse.ArgumentParser(prog="scripts/time-install", description=__doc__)
    parser.add_argument("--only", choices=measures, help="time only this one")
    parser.add_argument("--pairs", type=int, default=1, help="pairs of each; the commits take turns to go first (default: 1)")
    parser.add_argument("--baseline", default=RELEASE_8, metavar="COMMIT", help=f"(default: {RELEASE_8})")
    options = parser.parse_args()
    if options.pairs < 1:
        parser.error("--pairs needs 1 or more")

    baseline = commit_of(options.baseline)
    head = commit_of("HEAD")
    download_packages(baseline)
    download_packages(head)
    print(f"{'':30}{baseline[:8]:>10}{head[:8]:>10}{'ratio':>8}", flush=True)
    for name in [options.only] if options.only else measures:
        for pair in range(options.pairs):
            time_pair(measures[name], baseline, head, head_first=pair % 2 == 1)


if __name__ == "__main__":
    main()
