"""A genome-wide association scan: one logistic regression for each variant, all fitted together by Newton's method.

python3 driver.py [PROFILE]      rehearses on data/, or runs on the service of that profile
"""
import math
import sys
from pathlib import Path
from typing import Any, Dict, List

import numpy as np
import pandas as pd
from matplotlib.figure import Figure

import demofl

BIOBANKS = ["north", "east", "south"]
COVARIATES = ["asian"]
MAX_STEPS = 12
TERMS = len(COVARIATES) + 2


def open_biobanks(profile: List[str], variants: int) -> demofl.Sites:
    numbers = MAX_STEPS * (2 + variants * (1 + TERMS + TERMS * (TERMS + 1) // 2))
    job: Dict[str, Any] = {"sample": "data/sample", "purpose": "Variants of the disease", "max_calls": MAX_STEPS, "max_numbers": numbers}
    if profile:
        return demofl.connect(profile=profile[0]).open("sites", sites=BIOBANKS, **job)
    return demofl.open({name: f"data/{name}" for name in BIOBANKS}, "sites", folder="results/rehearsal", **job)


def symmetric(lower_triangles: np.ndarray) -> np.ndarray:
    rows, columns = np.tril_indices(TERMS)
    matrices = np.empty((len(lower_triangles), TERMS, TERMS))
    matrices[:, rows, columns] = lower_triangles
    matrices[:, columns, rows] = lower_triangles
    return matrices


def scan(sites: Any, variants: pd.DataFrame) -> pd.DataFrame:
    """Each call has only the variants that have not converged. One without a finite estimate gets missing values."""
    beta = np.zeros((len(variants), TERMS))
    errors = np.full(len(variants), np.nan)
    persons = np.zeros(len(variants), int)
    active = np.arange(len(variants))
    for steps in range(MAX_STEPS):
        asked = variants.iloc[active][["id", "effect", "other"]].reset_index(drop=True)
        total = sites.newton(variants=asked, covariates=COVARIATES, beta=beta[active])
        if total["sites_without_persons"] > 0:
            sys.exit("At a biobank, nobody has a status of 1 or 2 and covariates. Do its data.fam and data.cov have the same identifiers?")
        if steps == 0 and total["sites_without_variants"] > 0:
            sys.exit("A biobank has none of the listed variants. Does its data.bim name them and their alleles as the list does?")
        persons[active] = total["persons"][:, 0]
        information = symmetric(total["information"])
        eigenvalues = np.linalg.eigvalsh(information)
        is_regular = eigenvalues[:, 0] > 1e-12 * eigenvalues[:, -1]
        active = active[is_regular]
        covariance = np.linalg.inv(information[is_regular])
        step = np.einsum("vij,vj->vi", covariance, total["score"][is_regular])
        beta[active] += step
        has_converged = np.abs(step).max(axis=1) < 1e-7
        errors[active[has_converged]] = np.sqrt(covariance[has_converged, -1, -1])
        active = active[~has_converged]
        if len(active) == 0:
            break
    estimates = np.where(np.isnan(errors), np.nan, beta[:, -1])
    p = [math.erfc(abs(z) / math.sqrt(2)) for z in estimates / errors]
    return variants.assign(persons=persons, log_odds_ratio=estimates, error=errors, p=p)


def draw_manhattan(tests: pd.DataFrame, path: str) -> None:
    lengths = tests.groupby("chromosome", sort=False)["position"].max()
    megabases = (tests["position"] + tests["chromosome"].map(lengths.cumsum() - lengths)) / 1e6
    figure = Figure(figsize=(7.5, 3.5), layout="constrained")
    axes = figure.subplots()
    axes.plot(megabases, -np.log10(tests["p"]), ".", markersize=3)
    axes.axhline(-math.log10(5e-8), color="firebrick", linewidth=1)
    axes.set(xlabel="position (Mb)", ylabel="-log10 p", title="Variants above the line have p < 5e-8")
    figure.savefig(path, dpi=96)


def main() -> None:
    Path("results").mkdir(exist_ok=True)
    variants = pd.read_csv("data/variants.tsv", sep="\t", dtype={"id": str})
    with open_biobanks(sys.argv[1:], len(variants)) as sites:
        tests = scan(sites, variants)
    tests.to_csv("results/variants.csv", index=False)
    draw_manhattan(tests, "results/manhattan.png")
    print(tests.nsmallest(5, "p").to_string(index=False, float_format="{:.3g}".format))
    print(f"{tests['p'].count():,} of {len(tests):,} variants have an estimate.")


if __name__ == "__main__":
    main()
