"""The time of a round with many idle parties on a Ray cluster of two worker nodes, beside Dask with two workers and beside no executor.

Each party has 20 generated images, and trains an MLP of 784-32-10. It fails if an executor changes the model by more than rounding.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import statistics
import sys
import tempfile
import time
from concurrent.futures import Executor
from typing import Any, Callable, Iterator, Optional

import numpy as np
import torch
from ray_cluster import cluster

import demofl
from demofl.pytorch import PyTorchTrainer
from demofl.ray import RayExecutor

IMAGES = 10_000
IMAGES_OF_PARTY = 20
ROUNDING = 1e-4


def maker() -> Callable[[int], Any]:
    """The function refers to all the data, as it does in a researcher's script."""
    generator = torch.Generator().manual_seed(0)
    images = torch.rand(IMAGES, 784, generator=generator)
    labels = images[:, :10].argmax(1)

    def make(index: int) -> Any:
        torch.manual_seed(0)
        model = torch.nn.Sequential(torch.nn.Linear(784, 32), torch.nn.ReLU(), torch.nn.Linear(32, 10))
        own = np.random.default_rng(index).choice(IMAGES, IMAGES_OF_PARTY, replace=False)
        return PyTorchTrainer(model, torch.utils.data.TensorDataset(images[own], labels[own]), torch.nn.functional.cross_entropy)

    return make


@contextlib.contextmanager
def executor_of(name: str) -> Iterator[Optional[Executor]]:
    if name == "Ray":
        with cluster(nodes=2, path=sys.path), RayExecutor() as executor:
            yield executor
    elif name == "Dask":
        from distributed import Client

        paths = {"PYTHONPATH": os.pathsep.join(sys.path)}
        with Client(n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None, env=paths) as client:
            yield client.get_executor(pure=False)
    else:
        yield None


def run(name: str, parties: int, options: argparse.Namespace) -> dict[str, Any]:
    """Prints the times, and returns the model. The first round includes the start, and is not in the median."""
    with executor_of(name) as executor, tempfile.TemporaryDirectory() as folder:
        ends = [time.monotonic()]
        result = demofl.run(
            parties, trainer=maker(), executor=executor, fraction=options.sampled / parties, rounds=options.rounds, seed=1, lr=0.1,
            folder=f"{folder}/run", progress=False, callbacks=[lambda *_: ends.append(time.monotonic())])
        first, *others = np.diff(ends)
        usual = statistics.median(others)
        print(f"{name}, {parties:,} parties: a round takes {usual:.2f} s; the first ends after {first:.0f} s.", flush=True)
        return dict(result.model)


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/differential cluster", description=__doc__)
    parser.add_argument("--parties", type=int, nargs="+", default=[1_000, 10_000])
    parser.add_argument("--sampled", type=int, default=100, help="parties in a round")
    parser.add_argument("--rounds", type=int, default=4)
    parser.add_argument("--executors", nargs="+", choices=["Ray", "Dask"], default=["Ray", "Dask"])
    options = parser.parse_args()
    for parties in options.parties:
        expected = run("No executor", parties, options)
        for name in options.executors:
            model = run(name, parties, options)
            difference = max(np.abs(model[tensor] - values).max() for tensor, values in expected.items())
            print(f"Its model differs by at most {difference:.1e}.", flush=True)
            if not difference < ROUNDING:
                sys.exit("That is more than rounding.")


if __name__ == "__main__":
    main()
