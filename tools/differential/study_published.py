"""Site effects on published data sets, beside R's ordinary calls: scripts/differential site-effects --help."""

import argparse
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np
import pandas as pd

from harness.command_host import CommandHost
from study_reference import flattened, has_r
from study_sites import ask_sites

COX = "Surv(dtime, death) ~ hormon + age + nodes + strata(site, factor(meno))"
QUITTING = (
    "qsmk ~ sex + race + age + I(age^2) + factor(education) + smokeintensity + I(smokeintensity^2) + smokeyrs + I(smokeyrs^2)"
    " + factor(exercise) + factor(active) + wt71 + I(wt71^2)")

# Each case of study_published.R has a data set and job keys. sleepstudy has only 18 groups, and cbpp 15.
CASES = {
    "strata": ("rotterdam", {"task": "regression", "family": "binomial", "formula": "death ~ hormon + age + nodes + strata(site)"}),
    "cox.zph identity": ("rotterdam", {"task": "cox", "formula": COX, "ph-test": "identity"}),
    "cox.zph log": ("rotterdam", {"task": "cox", "formula": COX, "ph-test": "log"}),
    "sleepstudy": ("sleepstudy", {"task": "regression", "formula": "Reaction ~ Days + (1 | Subject)", "min-rows": 5}),
    "cbpp": ("cbpp", {"task": "regression", "family": "binomial", "formula": "ill ~ period + (1 | herd)", "min-rows": 5}),
    "nhefs": ("nhefs", {"task": "regression", "formula": "wt82_71 ~ qsmk", "propensity": QUITTING}),
}


def deal(rows, folder):
    """Writes a schema, and a file for each value of the column `owner`. Returns a function that asks those sites."""
    def field(name, values):
        if values.dtype == object:
            return {"name": name, "type": "string", "categories": sorted(set(values))}
        bounds = {"minimum": float(values.min()), "maximum": float(values.max())}
        return {"name": name, "type": "integer" if values.dtype == int else "number", "constraints": bounds}

    folder.mkdir()
    files = []
    for owner, own in rows.groupby("owner"):
        files.append(folder / f"{owner}.csv")
        own.drop(columns="owner").to_csv(files[-1], index=False)
    schema = folder / "schema.json"
    schema.write_text(json.dumps({"fields": [field(name, values) for name, values in rows.items() if name != "owner"]}))
    return lambda host, name, keys: ask_sites(host, folder / name, {**keys, "schema": schema}, files)


def stored_numbers(run):
    """Every number that a file of the run has as text, or as eight bytes of a double or an integer."""
    found = []
    for content in [path.read_bytes() for path in run.rglob("*") if path.is_file()]:
        found += map(float, re.findall(rb"(?<![\w.:+/-])-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?(?![\w.:+/-])|(?<=\":)-?[\d.]+(?=[,}])", content))
        for start in range(min(8, len(content))):
            words = (len(content) - start) // 8
            found += [number for kind in ("<f8", "<i8") for number in np.frombuffer(content, kind, words, start).tolist()]
    return np.array(found)


def compare(host, folder, nhefs):
    """Yields a line about each case, and whether it holds."""
    subprocess.run(["Rscript", "--vanilla", Path(__file__).with_suffix(".R"), folder, *filter(None, [nhefs])], check=True)
    for case, expected in pd.read_csv(folder / "expected.csv").groupby("case", sort=False):
        rows = pd.read_csv(folder / f"{CASES[case][0]}.csv")
        keys = CASES[case][1]
        result = flattened(deal(rows, folder / case)(host, "run", keys))
        for path, own in expected.groupby("path", sort=False):
            if path == "secret":
                stored = stored_numbers(folder / case / "run")
                shown = [value for value, tolerance in zip(own.value, own.tolerance) if np.isclose(stored, value, 0, tolerance).any()]
                line = f"the server's folder has {shown or 'none'} of {len(own)} intercepts and counts of single sites"
                yield f"{case}: {line}", not shown and len(rows) in stored
            else:
                used = (abs(result[path] - own.value) / own.tolerance).max(skipna=False)
                yield f"{case}: {path} {', '.join(f'{value:.6g}' for value in result[path])}; {used:.2g} of the tolerance", used <= 1


def main():
    parser = argparse.ArgumentParser(prog="scripts/differential site-effects", description=__doc__.split(":")[0] + ".")
    parser.add_argument("--host", required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument("--nhefs", metavar="FILE", help="R's causaldata::nhefs_complete as CSV, for the case of propensity weights")
    options = parser.parse_args()
    if not has_r("lme4"):
        parser.error("this needs Rscript with survival, sandwich and lme4; run scripts/test-deps --r-mixed")
    has_failed = False
    with tempfile.TemporaryDirectory(prefix="demofl-") as folder, CommandHost(options.host) as host:
        for line, holds in compare(host, Path(folder), options.nhefs):
            print(f"{'holds ' if holds else 'FAILS '} {line}", flush=True)
            has_failed |= not holds
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
