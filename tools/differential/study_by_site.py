"""Each site's released figures, beside R on that site's rows: scripts/differential by-site --help."""

import argparse
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np
import pandas as pd

from harness.command_host import CommandHost
from study_published import deal
from study_reference import TOLERANCE

# Every table has the numbers x and z, a factor g and a binary outcome y. study_by_site.R has the same questions.
QUESTIONS = {
    "table": {"task": "table-one", "columns": "x,z,g"},
    "linear": {"task": "regression", "formula": "x ~ z + g"},
    "logistic": {"task": "regression", "formula": "y ~ x + z + g + strata(site)"},
    "robust": {"task": "regression", "formula": "y ~ x + g", "robust": "true"},
    "score": {"task": "validate", "score": "1 / (1 + exp(3 - x / 20))", "outcome": "y"},
    "cox": {"task": "cox", "formula": "Surv(time, y) ~ x + z + g"},
    "crude": {"task": "cox", "formula": "Surv(time, y) ~ x"},
    "concordance": {"task": "validate", "score": "x", "score-type": "points", "outcome": "Surv(time, y)"},
}
HOSPITALS = {"cleveland.csv": ",", "hungarian.csv": ";", "long-beach.csv": ",", "switzerland.txt": "\t"}


def drawn(seed):
    """The first site lacks the reference category of g, and at the second a category has no events."""
    random = np.random.default_rng(seed)
    owner = np.repeat(range(4), random.integers(90, 250, 4))
    rows = pd.DataFrame({"owner": owner, "x": random.normal(55 + 3 * owner, 9).round(1), "z": random.normal(owner).round(2)})
    rows["g"] = [random.choice(["b", "c"] if site == 0 else ["a", "b", "c"]) for site in owner]
    rows["y"] = ((random.logistic((rows.x - 60) / 12) > 0) & ~((owner == 1) & (rows.g == "abc"[seed % 3]))).astype(int)
    return rows.assign(time=random.integers(1, 400, len(owner)))


def heart(folder):
    rows = pd.concat(
        pd.read_csv(folder / name, sep=separator, na_values=["?", "-9"]).assign(owner=owner)
        for owner, (name, separator) in enumerate(HOSPITALS.items()))
    rows = rows.assign(x=rows.age, z=rows.thalach, g=rows.sex.map({0: "f", 1: "m"}), y=rows.disease)
    return rows[["owner", "x", "z", "g", "y"]]


def brca(folder):
    rows = pd.read_csv(folder / "brca.csv").merge(pd.read_csv(folder / "train_test_split.csv"))
    return pd.DataFrame({
        "owner": rows.fold2.str[-1].astype(int), "x": rows.age_at_index, "z": rows.ajcc_pathologic_t_T2.astype(float),
        "g": rows.treatment_or_therapy_yes.map({0: "none", 1: "treated"}), "y": rows.E.astype(int), "time": rows["T"]})


def compare(host, folder, rows, min_rows):
    """Yields a line about each question, and whether it holds."""
    ask = deal(rows, folder)
    subprocess.run(["Rscript", "--vanilla", Path(__file__).with_suffix(".R"), folder], check=True)
    for question, expected in pd.read_csv(folder / "expected.csv").groupby("question"):
        result = ask(host, question, {**QUESTIONS[question], "by-site": "true", "min-rows": min_rows})
        table = next(table for table in result["tables"] if table["name"] == "by-site")
        released = pd.DataFrame(table["rows"], columns=table["columns"]).set_index(["site", "measure"])
        values = np.array([released.at[(row.site, row.measure), row.column] for row in expected.itertuples()], float)
        undefined = np.isnan(values) & expected.value.isna()
        worst = (abs(values - expected.value) / expected.value.abs().clip(1e-9))[~undefined].max(skipna=False)
        counts = f"{len(expected)} numbers, {undefined.sum()} undefined, {released.withheld.sum()} withheld"
        yield f"{folder.name} {question}: {counts}; relative differences up to {worst:.1e}", worst <= TOLERANCE


def main():
    parser = argparse.ArgumentParser(prog="scripts/differential by-site", description=__doc__.split(":")[0] + ".")
    parser.add_argument("--host", required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument("--draws", type=int, default=3, help="the number of drawn tables")
    parser.add_argument("--heart", type=Path, help=f"a folder with the UCI heart tables {', '.join(HOSPITALS)}")
    parser.add_argument("--brca", type=Path, help="a folder with brca.csv and train_test_split.csv of FLamby's Fed-TCGA-BRCA")
    options = parser.parse_args()
    tables = [(f"drawn-{seed}", drawn(seed), 10) for seed in range(options.draws)]
    # The smallest public sites have only a few events or women.
    tables += [(read.__name__, read(path), 2) for read, path in ((heart, options.heart), (brca, options.brca)) if path]
    has_failed = False
    with tempfile.TemporaryDirectory(prefix="demofl-") as folder, CommandHost(options.host) as host:
        for name, rows, min_rows in tables:
            for line, holds in compare(host, Path(folder) / name, rows, min_rows):
                print(f"{'holds ' if holds else 'FAILS '} {line}", flush=True)
                has_failed |= not holds
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
