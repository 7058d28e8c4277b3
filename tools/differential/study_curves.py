"""Hazard ratios between curves and cumulative incidence, beside R: scripts/differential curves --help."""

import argparse
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import numpy as np
import pandas as pd

from harness.command_host import CommandHost
from study_published import deal, synthetic
from study_reference import TOLERANCE, flattened

CURVE = {"task": "survival", "formula": "Surv(time, event) ~ factor(arm)"}
KINDS = {"hazard ratio": {"hazard-ratio": "true"}, "incidence": {"competing": "other"}}
TIMES = {"rotterdam": "365,1825,3000", "mgus2": "12,120,240"}


def compare(host, folder):
    """Yields a line about each case, and whether it holds."""
    subprocess.run(["Rscript", "--vanilla", Path(__file__).with_suffix(".R"), folder], check=True)
    for (table, weighted, kind), expected in pd.read_csv(folder / "expected.csv").groupby(["table", "weighted", "kind"]):
        case = f"{table} {'weighted ' if weighted else ''}{kind}"
        keys = {**CURVE, **KINDS[kind], "times": TIMES[table], "propensity": "arm ~ age" if weighted else "none"}
        result = flattened(deal(pd.read_csv(folder / f"{table}.csv"), folder / case)(host, "run", keys))
        errors = [abs(result[path] - own.value) / own.value.abs().clip(1e-9) for path, own in expected.groupby("path")]
        worst = pd.concat(errors).max(skipna=False)
        yield f"{case}: {len(expected)} numbers, with relative differences up to {worst:.1e}", worst <= TOLERANCE


def measure(host, folder, size):
    """Times whole local runs. The first compiles the code."""
    rows = synthetic(size // 3).rename(columns={"days": "time", "died": "event"})
    ask = deal(rows[["owner", "arm", "time", "event"]].assign(other=np.where(rows.sex == "f", 1, 0)), folder / "sites")
    seconds = {}
    for name, keys in {"first": {}, "curve": {}, **KINDS}.items():
        start = time.monotonic()
        ask(host, name, {**CURVE, **keys})
        seconds[name] = time.monotonic() - start
    for kind in KINDS:
        yield f"{kind}: {seconds[kind]:.1f} s, and a curve {seconds['curve']:.1f} s", seconds[kind] <= 2 * seconds["curve"]


def main():
    parser = argparse.ArgumentParser(prog="scripts/differential curves", description=__doc__.split(":")[0] + ".")
    parser.add_argument("--host", required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument("--rows", type=int, help="instead, compare their time with a curve's on this many synthetic rows")
    options = parser.parse_args()
    has_failed = False
    with tempfile.TemporaryDirectory(prefix="demofl-") as folder, CommandHost(options.host) as host:
        for line, holds in measure(host, Path(folder), options.rows) if options.rows else compare(host, Path(folder)):
            print(f"{'holds ' if holds else 'FAILS '} {line}", flush=True)
            has_failed |= not holds
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
