"""Measures the CPU time of ``demofl.simulate`` against a plain loop.

Each measurement has a process of its own. It lasts from making the model and the trainers to the result, and counts the CPU seconds of all
processes. Imports and the reading of the data are left out. The sides take turns, and each ratio is the median over those pairs.
"""

from __future__ import annotations

import argparse
import contextlib
import ctypes
import functools
import importlib
import json
import multiprocessing
import os
import statistics
import tempfile
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Any, Callable, Dict, List

import cases
import torch

import demofl
from demofl._torch.stacked import vmap

CALLS: Dict[str, Callable[..., demofl.Result]] = {
    "alone": functools.partial(demofl.simulate, together=False),
    "together": demofl.simulate,
    "run": demofl.run,
}
SIDES = [*CALLS, "app", "flower"]
"""The side ``app`` simulates a case as Flower's ``ClientApp``, which needs ``flwr``.
The side ``flower`` gives that app to Flower's own simulation, which also needs Ray."""

OTHER_CASES = ["scikit", "trees"]
SET_CHILD_SUBREAPER = 36


def player_of(case: Any, side: str) -> Callable[[Any, Path], Any]:
    if side == "plain":
        return case.plain
    if side in CALLS:
        return functools.partial(case.federated, CALLS[side])
    os.environ["RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER"] = "0"  # otherwise Ray replaces a loopback address, also on Linux
    app = importlib.import_module("flower_app")
    app.kept_parts(case)
    return functools.partial(app.under_flower if side == "flower" else app.under_demofl, case)


def measure(name: str, side: str) -> Dict[str, float]:
    """One experiment in this process."""
    case = (importlib.import_module("other_cases") if name in OTHER_CASES else cases).CASES[name]
    parts = case.parts()
    play = player_of(case, side)
    # Both import further modules at their first use.
    vmap()
    torch.optim.SGD(cases.mlp().parameters(), lr=1)
    torch.manual_seed(0)
    # Ray's workers outlive their parents. As orphans they come to this process, which gets their CPU time by waiting for them.
    ctypes.CDLL(None).prctl(SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    with tempfile.TemporaryDirectory() as folder:
        before = os.times()
        model = play(parts, Path(folder, "run"))
        with contextlib.suppress(ChildProcessError):
            while True:
                os.wait()
        user, system, children_user, children_system, seconds = (now - then for now, then in zip(os.times(), before))
    program = children_user + children_system
    return {"cpu": user + system + program, "program": program, "seconds": seconds, "accuracy": case.accuracy(model)}


def compare(name: str, sides: List[str], pairs: int) -> None:
    """Prints a line for the plain loop and for each side."""
    taken: Dict[str, List[Dict[str, float]]] = {side: [] for side in ["plain", *sides]}
    for _ in range(pairs):
        for side, results in taken.items():
            with ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as child:  # a fork need not import PyTorch again
                results.append(child.submit(measure, name, side).result())
    for side, results in taken.items():
        ratio = statistics.median(own["cpu"] / plain["cpu"] for own, plain in zip(results, taken["plain"]))
        median: Dict[str, Any] = {key: statistics.median(result[key] for result in results) for key in results[0]}
        figures = "{cpu:7.2f} {program:8.2f} {seconds:8.2f} {accuracy:9.3f}".format(**median)
        print(f"{name:12} {side:9} {figures} {ratio:6.2f}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/bench experiments", description=__doc__)
    names = [*cases.CASES, *OTHER_CASES]
    parser.add_argument("cases", nargs="*", default=["A", "B", "C"], help=f"some of {', '.join(names)}; by default A, B and C")
    parser.add_argument("--sides", nargs="+", choices=SIDES, default=["alone", "together"])
    parser.add_argument("--pairs", type=int, default=3)
    parser.add_argument("--one", choices=["plain", *SIDES], help="measure this side once, and print JSON")
    arguments = parser.parse_args()
    if unknown := set(arguments.cases) - set(names):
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
