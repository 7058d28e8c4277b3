"""The synthetic sites that several timings share, and the cost of a command."""

import json
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pandas as pd

from speed_meter import Meter

SITES = 3
MEASUREMENTS = [f"x{i}" for i in range(1, 7)]
TERMS = " + ".join(["arm", "age", *MEASUREMENTS])
MODELS = {
    "cox": {"task": "cox", "formula": f"Surv(days, died) ~ {TERMS}"},
    "logistic": {"task": "regression", "family": "binomial", "formula": f"died ~ {TERMS}"},
}


class Cost(NamedTuple):
    """The wall time of a command, and the CPU time and peak memory of all its processes."""

    seconds: float
    cpu_seconds: float
    megabytes: float


def write_sites(folder: Path, rows: int) -> list[Path]:
    """Writes a schema, and a file of synthetic patients for each site."""
    random = np.random.default_rng(rows)
    fields = [{"name": name, "type": "integer"} for name in ("days", "died", "arm", "age")]
    fields += [{"name": name, "type": "number"} for name in MEASUREMENTS]
    (folder / "schema.json").write_text(json.dumps({"fields": fields}))
    files = [folder / f"site-{site}.csv" for site in range(SITES)]
    for file in files:
        arm = random.integers(0, 2, rows)
        age = random.integers(30, 90, rows)
        measured = random.normal(size=(rows, len(MEASUREMENTS))).round(3)
        risk = 0.02 * (age - 60) - 0.4 * arm + measured @ np.linspace(-0.3, 0.3, len(MEASUREMENTS))
        death = 1 + random.exponential(1500 / np.exp(risk)).astype(int)
        follow_up = random.integers(1, 3000, rows)
        columns = {"days": np.minimum(death, follow_up), "died": (death < follow_up).astype(int), "arm": arm, "age": age}
        pd.DataFrame({**columns, **dict(zip(MEASUREMENTS, measured.T))}).to_csv(file, index=False)
    return files


def cost_of(command: list[str]) -> Cost:
    """Runs the command. This process must have no other children, because the meter ends them."""
    with Meter() as meter:
        start = time.monotonic()
        done = subprocess.run(command, capture_output=True, text=True)
        seconds = time.monotonic() - start
    if done.returncode != 0:
        sys.exit(f"{command[0]} ended with {done.returncode}: {done.stderr}")
    return Cost(seconds, meter.cpu_seconds, meter.peak)


def median_cost(costs: list[Cost]) -> Cost:
    return Cost(*map(statistics.median, zip(*costs)))


def median_text(costs: list[Cost]) -> str:
    median = median_cost(costs)
    return f"{median.seconds:.1f} s and {median.cpu_seconds:.1f} CPU-s"
