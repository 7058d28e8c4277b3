"""The time of a round with many idle parties on a Ray cluster of two worker nodes, beside fewer parties and beside a reference.

The reference is Flower's simulation on the same cluster if DEMOFL_FLOWER names Flower's framework/py, and else DemoFl on two Dask workers.
In each large run on Ray, a worker is killed in the last round. The command fails if that run's model differs from a run without an
executor by more than rounding, or if its rounds take more than twice as long as those of the small run.
"""

from __future__ import annotations

import argparse
import os
import statistics
import sys
import warnings
from typing import Callable

import cluster_demofl
import numpy as np
from cluster_demofl import Run
from cluster_task import Size
from ray_cluster import cluster

from demofl.ray import RayExecutor

ROUNDING = 1e-5
MAX_SLOWDOWN = 2
PROTOBUF_WARNING = "Protobuf gencode version"
FLOWER_SETTINGS = {
    "FLWR_TELEMETRY_ENABLED": "0", "FLWR_DISABLE_UPDATE_CHECK": "1", "FLWR_LOG_LEVEL": "ERROR",
    "PYTHONWARNINGS": f"ignore:{PROTOBUF_WARNING}",
}


def round_seconds(name: str, size: Size, ends: list[float]) -> float:
    """Prints a run's times, and returns the median round. That leaves out the first, with the start, and the last, with the kill."""
    *timed, last = np.diff(ends)
    median = float(statistics.median(timed))
    print(
        f"{name}, {size.parties:,} parties: a round takes {median:.2f} s ({min(timed):.2f} to {max(timed):.2f}); "
        f"the first ends after {ends[0]:.0f} s, and the last takes {last:.2f} s.", flush=True)
    return median


def check_model(name: str, run: Run, expected: Run) -> None:
    if run.sampled != expected.sampled:
        sys.exit(f"{name} averaged other parties than the run without an executor.")
    difference = np.max([np.abs(run.model[tensor] - values).max() for tensor, values in expected.model.items()])
    print(f"{name}: the model differs from the run without an executor by at most {difference:.1e}.", flush=True)
    if not difference < ROUNDING:
        sys.exit(f"That is more than rounding, which is below {ROUNDING:.0e}.")


def time_ray(size: Size) -> float:
    with RayExecutor() as executor:
        return round_seconds("Ray", size, cluster_demofl.run(size, executor).ends)


def time_ray_with_kill(size: Size, expected: Run) -> float:
    with RayExecutor() as executor:
        run = cluster_demofl.run(size, executor, kills_worker=True)
    seconds = round_seconds("Ray", size, run.ends)
    check_model("Ray with a killed worker", run, expected)
    return seconds


def time_dask(size: Size) -> float:
    from distributed import Client

    with Client(n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None) as client:
        return round_seconds("Dask", size, cluster_demofl.run(size, client.get_executor(pure=False)).ends)


def load_flower(folder: str) -> Callable[[Size], float]:
    """Runs before the cluster starts, whose workers inherit the path and the settings."""
    if not os.path.isdir(os.path.join(folder, "flwr")):
        sys.exit(f"DEMOFL_FLOWER names no folder with Flower's package flwr: {folder}")
    os.environ.update(FLOWER_SETTINGS)
    sys.path.append(os.path.abspath(folder))
    warnings.filterwarnings("ignore", PROTOBUF_WARNING)
    import cluster_flower

    return lambda size: round_seconds("Flower", size, cluster_flower.run(size))


def alternate(sides: list[Callable[[], float]], pairs: int) -> list[list[float]]:
    """Each side's times. Every second pass runs in reverse order, so that a drift of the machine favours no side."""
    times: list[list[float]] = [[] for _ in sides]
    order = list(range(len(sides)))
    for _ in range(pairs):
        for side in order:
            times[side].append(sides[side]())
        order.reverse()
    return times


def median_ratio(name: str, ours: list[float], theirs: list[float]) -> float:
    """Prints and returns the median of the pairs' ratios."""
    ratios = np.divide(ours, theirs)
    median = float(np.median(ratios))
    each = ", ".join(f"{ratio:.2f}" for ratio in ratios)
    print(f"{name}: {median:.2f} times the time of a round, {np.median(ours):.2f} s beside {np.median(theirs):.2f} s (pairs: {each}).")
    return median


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/differential cluster", description=__doc__)
    parser.add_argument("--parties", type=int, nargs=2, default=[1_000, 10_000], metavar=("SMALL", "LARGE"))
    parser.add_argument("--sampled", type=int, default=100, help="parties in a round")
    parser.add_argument("--rounds", type=int, default=5, help="rounds of a run, of which the first and the last are not timed")
    parser.add_argument("--pairs", type=int, default=2, help="alternating pairs of runs behind each ratio")
    options = parser.parse_args()
    if options.rounds < 3 or options.pairs < 1:
        parser.error("--rounds must be at least 3, and --pairs at least 1")
    if not 0 < options.sampled < options.parties[0] < options.parties[1]:
        parser.error("--sampled, SMALL and LARGE must be positive and ascending")
    return options


def main() -> None:
    options = parse_options()
    small, large = (Size(parties, options.sampled, options.rounds) for parties in options.parties)
    flower = os.environ.get("DEMOFL_FLOWER")
    reference = "Flower" if flower else "Dask"
    time_reference = load_flower(flower) if flower else time_dask
    expected = cluster_demofl.run(large)
    round_seconds("No executor", large, expected.ends)
    # The large run on Ray is in the middle, so that one run forms a pair with each of the other two.
    sides = [lambda: time_ray(small), lambda: time_ray_with_kill(large, expected), lambda: time_reference(large)]
    with cluster(nodes=2, path=sys.path):
        small_times, large_times, reference_times = alternate(sides, options.pairs)
    median_ratio(f"Ray beside {reference}, {large.parties:,} parties", large_times, reference_times)
    slowdown = median_ratio(f"Ray, {large.parties:,} parties beside {small.parties:,}", large_times, small_times)
    if slowdown > MAX_SLOWDOWN:
        sys.exit(f"The idle parties cost more than {MAX_SLOWDOWN} times the time of a round.")


if __name__ == "__main__":
    main()
