"""Runs the examples of examples/methods, compares each with its reference on the pooled data, and prints what it cost."""

from __future__ import annotations

import argparse
import contextlib
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import List

from catalogue import METHODS, missing_packages
from harness.waiting import Violation
from trial import HEADER, Failure, Trial


def parse() -> argparse.Namespace:
    names = list(METHODS)
    parser = argparse.ArgumentParser("scripts/methods", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"any of {', '.join(names)}; default: all")
    parser.add_argument("--service", action="store_true", help="use a server, and a node for each site whose owner approves the job")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep the data, results, pictures and logs in this new folder")
    parser.add_argument("--requirements", action="store_true", help="only name the packages that are missing")
    options = parser.parse_args()
    if unknown := set(options.names) - set(names):
        parser.error(f"there is no method {min(unknown)}. Choose from {', '.join(names)}.")
    if options.keep is not None and options.keep.exists():
        parser.error(f"{options.keep} exists. Name a new folder.")
    options.names = list(dict.fromkeys(options.names or METHODS))
    return options


def run(name: str, folder: Path, options: argparse.Namespace) -> str:
    """The method's row of the table."""
    trial = Trial(METHODS[name], folder, options.service)
    trial.step("data")
    cost = trial.drive()
    return trial.row(name, cost)


def main() -> int:
    # A terminated run ends its server and nodes too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    options = parse()
    if missing := missing_packages([METHODS[name] for name in options.names], options.service):
        print(f"Packages are missing. On Debian, run: apt-get install --no-install-recommends {' '.join(missing)}", file=sys.stderr)
        return 2
    if options.requirements:
        return 0

    rows: List[str] = []
    failed: List[str] = []
    with contextlib.ExitStack() as stack:
        root = (options.keep or Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="methods-")))).absolute()
        for name in options.names:
            print(f"\n== {name}", flush=True)
            try:
                rows.append(run(name, root / name, options))
            except (Failure, Violation, subprocess.CalledProcessError) as failure:
                print(f"{name} failed: {failure}", file=sys.stderr)
                failed.append(name)
    print("", *HEADER, *rows, sep="\n")
    place = "On a service" if options.service else "Rehearsed"
    print(f"\n{place}, with {len(os.sched_getaffinity(0))} cores and a load average of {os.getloadavg()[1]:.1f}.")
    if failed:
        print(f"Failed: {', '.join(failed)}. To keep the logs, add --keep FOLDER.", file=sys.stderr)
    return 1 if failed else 0


sys.exit(main())
