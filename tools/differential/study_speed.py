"""Times a Cox and a logistic model from files to result, in alternating pairs with R on the pooled files."""

import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pandas as pd

from study_reference import TOLERANCE, flattened, has_r

SITES = 3
MAX_RATIO = 0.35
MEASUREMENTS = [f"x{i}" for i in range(1, 7)]
TERMS = " + ".join(["arm", "age", *MEASUREMENTS])
MODELS = {
    "cox": {"task": "cox", "formula": f"Surv(days, died) ~ {TERMS}"},
    "logistic": {"task": "regression", "family": "binomial", "formula": f"died ~ {TERMS}"},
}


class Cost(NamedTuple):
    """The wall time of a command, and the CPU time of all its processes."""

    seconds: float
    cpu_seconds: float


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
    before = os.times()
    start = time.monotonic()
    done = subprocess.run(command, capture_output=True, text=True)
    seconds = time.monotonic() - start
    after = os.times()
    if done.returncode != 0:
        sys.exit(f"{command[0]} ended with {done.returncode}: {done.stderr}")
    return Cost(seconds, after.children_user + after.children_system - before.children_user - before.children_system)


def demofl_command(model: str, files: list[Path], run: Path, level: str) -> list[str]:
    program = os.environ["DEMOFL"]
    keys = {**MODELS[model], "schema": files[0].with_name("schema.json"), "level": level}
    command = ["dotnet", program] if program.endswith(".dll") else [program]
    command += ["run", f"--folder={run}"]
    command += [f"--set={key}={value}" for key, value in keys.items()]
    return command + [f"--party={file}" for file in files]


def largest_difference(run: Path, reference: Path) -> float:
    """The largest relative difference of a coefficient or standard error from R's."""
    result = flattened(json.loads((run / "result.json").read_text()))
    found = np.column_stack([result["coefficients:coefficient"], result["coefficients:std. error"]])
    return float(np.max(np.abs(found / pd.read_csv(reference).to_numpy() - 1)))


def median_text(costs: list[Cost]) -> str:
    seconds = statistics.median(cost.seconds for cost in costs)
    cpu_seconds = statistics.median(cost.cpu_seconds for cost in costs)
    return f"{seconds:.1f} s and {cpu_seconds:.1f} CPU-s"


def compare(model: str, files: list[Path], pairs: int, level: str) -> bool:
    """Prints the model's figures, and returns whether they hold."""
    folder = files[0].parent
    reference = folder / f"{model}.csv"
    r_command = ["Rscript", "--vanilla", Path(__file__).with_suffix(".R"), model, MODELS[model]["formula"], reference, *files]
    ours = []
    theirs = []
    differences = []
    for pair in range(pairs):
        print(f"{model}, pair {pair + 1} of {pairs} ...", file=sys.stderr, flush=True)
        run = folder / f"{model}-{pair}"
        ours.append(cost_of(demofl_command(model, files, run, level)))
        theirs.append(cost_of([str(word) for word in r_command]))
        differences.append(largest_difference(run, reference))

    ratio = statistics.median(own.seconds / other.seconds for own, other in zip(ours, theirs))
    difference = float(np.max(differences))
    is_fast = ratio <= MAX_RATIO
    is_equal = difference <= TOLERANCE
    times = f"{median_text(ours)}; R {median_text(theirs)}; ratio {ratio:.2f}, at most {MAX_RATIO}"
    print(f"{'holds ' if is_fast else 'FAILS '} {model}: {times}")
    print(f"{'holds ' if is_equal else 'FAILS '} {model}: coefficients and errors differ from R's by up to {difference:.1e}", flush=True)
    return is_fast and is_equal


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/differential speed", description=__doc__)
    parser.add_argument("--rows", type=int, default=500_000, help="the rows at each of three sites (default: %(default)s)")
    parser.add_argument("--pairs", type=int, default=3, help="the runs of each program (default: %(default)s)")
    parser.add_argument("--only", choices=MODELS, help="only this model")
    parser.add_argument("--level", choices=["strict", "audited"], default="strict", help="the protection level (default: %(default)s)")
    options = parser.parse_args()
    if options.rows < 100 or options.pairs < 1:
        parser.error("this needs at least 100 rows and one pair")
    if not has_r():
        parser.error("this needs Rscript with survival and sandwich; run scripts/test-deps --r")
    with tempfile.TemporaryDirectory(prefix="demofl-") as folder:
        files = write_sites(Path(folder), options.rows)
        verdicts = [compare(model, files, options.pairs, options.level) for model in MODELS if options.only in (None, model)]
    return int(not all(verdicts))


if __name__ == "__main__":
    sys.exit(main())
