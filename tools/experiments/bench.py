"""Measures the CPU time of ``demofl.simulate`` against a plain PyTorch loop. ``scripts/bench-experiments`` builds the program and calls it.

Each measurement has a process of its own. It lasts from making the model and the trainers to the result, and counts the CPU seconds of all
processes. Imports and the reading of the data are left out. The sides take turns, and each ratio is the median over those pairs.
"""

from __future__ import annotations

import argparse
import functools
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, Callable, Dict, List

import torch

import demofl
from cases import CASES, accuracy_of

SIDES: Dict[str, Callable[..., demofl.Result]] = {
    "simulate": demofl.simulate,
    "run": demofl.run,
}


def measure(name: str, side: str) -> Dict[str, float]:
    """One experiment in this process."""
    case = CASES[name]
    parts = case.parts()
    play = case.plain if side == "plain" else functools.partial(case.federated, SIDES[side])
    torch.manual_seed(0)
    with tempfile.TemporaryDirectory() as folder:
        before, began = os.times(), time.perf_counter()
        model = play(parts, Path(folder, "run"))
        after, seconds = os.times(), time.perf_counter() - began
    python, program = (sum(after[part]) - sum(before[part]) for part in (slice(0, 2), slice(2, 4)))
    return {"cpu": python + program, "program": program, "seconds": seconds, "accuracy": accuracy_of(model)}


def compare(name: str, sides: List[str], pairs: int) -> None:
    """Prints a line for the plain loop and for each side."""
    taken: Dict[str, List[Dict[str, float]]] = {side: [] for side in ["plain", *sides]}
    for _ in range(pairs):
        for side, results in taken.items():
            command = [sys.executable, __file__, name, "--one", side]
            results.append(json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout))
    for side, results in taken.items():
        ratio = statistics.median(own["cpu"] / plain["cpu"] for own, plain in zip(results, taken["plain"]))
        median: Dict[str, Any] = {key: statistics.median(result[key] for result in results) for key in results[0]}
        figures = "{cpu:7.2f} {program:8.2f} {seconds:8.2f} {accuracy:9.3f}".format(**median)
        print(f"{name:12} {side:9} {figures} {ratio:6.2f}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", nargs="*", default=["A", "B", "C"], help=f"some of {', '.join(CASES)}; by default A, B and C")
    parser.add_argument("--sides", nargs="+", choices=list(SIDES), default=[side for side in SIDES if side != "run"])
    parser.add_argument("--pairs", type=int, default=3)
    parser.add_argument("--one", choices=["plain", *SIDES], help="measure this side once, and print JSON")
    arguments = parser.parse_args()
    if unknown := set(arguments.cases) - set(CASES):
        parser.error(f"there is no case {unknown.pop()}")
    torch.set_num_threads(1)
    if arguments.one:
        print(json.dumps(measure(arguments.cases[0], arguments.one)))
        return
    print(f"{'case':12} {'side':9} {'CPU s':>7} {'program':>8} {'clock s':>8} {'accuracy':>9} {'ratio':>6}")
    for name in arguments.cases:
        compare(name, arguments.sides, arguments.pairs)


if __name__ == "__main__":
    main()
