"""Times a Cox model with 20 imputations at three sites from files to result, in turns with R's mice on the pooled rows.

The figures are medians: wall time, the CPU time of all processes, and their peak memory. The command fails if DemoFl takes more than half
of mice's time.
"""

import argparse
import json
import sys
import tempfile
from pathlib import Path

import numpy as np
import pandas as pd

from speed_interfaces import command_of
from speed_sites import SITES, Cost, cost_of, median_cost

IMPUTATIONS = 20
MISSING_SHARE = 0.2
INCOMPLETE_OF_TEN = (0, 1, 4)
"""Of every ten covariates, the first two numbers and the first yes-or-no column lack values."""


def is_binary(column: int) -> bool:
    return column % 5 == 4


def draw_site(random: np.random.Generator, rows: int, columns: int) -> pd.DataFrame:
    values = random.normal(size=(rows, columns)) + 0.5 * random.normal(size=(rows, 1))
    binary = [column for column in range(columns) if is_binary(column)]
    values[:, binary] = values[:, binary] > 0
    risk = values @ np.linspace(-1, 1, columns) / np.sqrt(columns)
    death = 1 + random.exponential(1500 / np.exp(risk)).astype(int)
    follow_up = random.integers(1, 3000, rows)
    for column in range(columns):
        if column % 10 in INCOMPLETE_OF_TEN:
            values[random.random(rows) < MISSING_SHARE, column] = np.nan
    table = pd.DataFrame(values.round(3), columns=[f"x{column}" for column in range(columns)])
    table = table.astype({f"x{column}": "Int64" for column in binary})
    return table.assign(days=np.minimum(death, follow_up), died=(death < follow_up).astype(int))


def write_job(folder: Path, rows: int, columns: int) -> list[Path]:
    """Writes the schema, the job and each site's file, and returns the last."""
    fields = [{"name": f"x{column}", "type": "boolean" if is_binary(column) else "number"} for column in range(columns)]
    terms = " + ".join(field["name"] for field in fields)
    fields += [{"name": "days", "type": "integer"}, {"name": "died", "type": "boolean"}]
    (folder / "schema.json").write_text(json.dumps({"fields": fields}))
    keys = {"task": "cox", "schema": str(folder / "schema.json"), "level": "audited", "imputations": IMPUTATIONS}
    (folder / "job.yaml").write_text(json.dumps({**keys, "formula": f"Surv(days, died) ~ {terms}"}))
    random = np.random.default_rng(rows)
    files = [folder / f"site-{site}.csv" for site in range(SITES)]
    for file in files:
        draw_site(random, rows // SITES, columns).to_csv(file, index=False)
    return files


def text_of(cost: Cost) -> str:
    return f"{cost.seconds:.1f} s, {cost.cpu_seconds:.1f} CPU-s and {cost.megabytes:.0f} MB"


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/bench imputation", description=__doc__)
    parser.add_argument("--rows", type=int, default=100_000, help="the rows of all sites (%(default)s)")
    parser.add_argument("--columns", type=int, default=10, help="the covariates, of which three in ten lack values (%(default)s)")
    parser.add_argument("--pairs", type=int, default=3, help="the runs of each program (%(default)s)")
    parser.add_argument("--alone", action="store_true", help="leave mice out")
    options = parser.parse_args()
    if options.rows < 100 * options.columns or options.columns < 1 or options.pairs < 1:
        parser.error("this needs a covariate, 100 rows for each, and one pair")

    ours = []
    theirs = []
    with tempfile.TemporaryDirectory(prefix="demofl-") as temporary:
        folder = Path(temporary)
        files = write_job(folder, options.rows, options.columns)
        mice = ["Rscript", "--vanilla", str(Path(__file__).with_name("imputation_pooled.R")), str(IMPUTATIONS), *map(str, files)]
        for pair in range(options.pairs):
            run = folder / f"run-{pair}"
            ours.append(cost_of(command_of("command", folder / "job.yaml", run, files, built=folder)))
            if not options.alone:
                theirs.append(cost_of(mice))
        rounds = len(json.loads((run / "report.json").read_text())["rounds"])

    print(f"DemoFl: {text_of(median_cost(ours))}, in {rounds} rounds")
    if options.alone:
        return 0
    ratio = median_cost(ours).seconds / median_cost(theirs).seconds
    print(f"mice: {text_of(median_cost(theirs))}; the ratio of the times is {ratio:.2f}")
    return int(ratio > 0.5)


if __name__ == "__main__":
    sys.exit(main())
