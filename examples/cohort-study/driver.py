"""A new-user cohort study of two drugs: a logistic regression of the outcome within a year, fitted by Newton's method.

python3 driver.py PROFILE SAMPLE      runs on the service of that profile; SAMPLE is service:FILE, for a database of your own
"""
import sys
from pathlib import Path
from typing import Any, Dict

import numpy as np
import pandas as pd
from matplotlib.figure import Figure

import demofl

HOSPITALS = ["north", "east", "south"]
CONCEPTS = {"target": 1308216, "comparator": 974166, "outcome": 432791, "confounder": 201826}
TERMS = ["intercept", "target drug", "ten years older", "female", "diabetes"]
MAX_STEPS = 15
JOB: Dict[str, Any] = {
    "purpose": "The risk of angioedema with two drugs", "max_calls": MAX_STEPS, "max_numbers": MAX_STEPS * len(TERMS) * (len(TERMS) + 1)}


def fit(sites: Any) -> pd.DataFrame:
    beta = np.zeros(len(TERMS))
    for _ in range(MAX_STEPS):
        total = sites.newton(concepts=np.array(list(CONCEPTS.values())), beta=beta)
        covariance = np.linalg.inv(total["information"])
        step = covariance @ total["score"]
        beta += step
        if np.abs(step).max() < 1e-8:
            return pd.DataFrame({"term": TERMS, "estimate": beta, "error": np.sqrt(np.diag(covariance))})
    sys.exit(f"The fit has not converged in {MAX_STEPS} steps. Does the outcome occur with both drugs, and in both sexes?")


def report(model: pd.DataFrame) -> None:
    Path("results").mkdir(exist_ok=True)
    model.to_csv("results/model.csv", index=False)
    terms = model[1:]
    margin = 1.959964 * terms["error"]
    ratios = pd.DataFrame({"ratio": terms["estimate"], "lower": terms["estimate"] - margin, "upper": terms["estimate"] + margin})
    ratios = ratios.apply(np.exp).set_index(terms["term"])
    print(ratios.round(3).to_string(index_names=False))

    figure = Figure(figsize=(7.5, 2.8), layout="constrained")
    axes = figure.subplots()
    axes.hlines(ratios.index, ratios["lower"], ratios["upper"], color="black")
    axes.plot(ratios["ratio"], ratios.index, "s", color="firebrick")
    axes.axvline(1, color="grey", linestyle="--")
    axes.invert_yaxis()
    axes.set(xlabel="odds ratio, 95 % CI", title="The outcome within a year of the first prescription")
    figure.savefig("results/ratios.png", dpi=96)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    with demofl.connect(profile=sys.argv[1]).open("sites", sites=HOSPITALS, sample=sys.argv[2], **JOB) as opened:
        report(fit(opened))
