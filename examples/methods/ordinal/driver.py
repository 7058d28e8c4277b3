"""Compares three arms on an ordinal outcome, by a proportional odds model with inverse probability of treatment weights.

python3 driver.py [PROFILE]      rehearses on data/, or runs on the service of that profile
"""
import json
import sys
from pathlib import Path
from typing import Any, Callable, Dict, List, Tuple

import numpy as np
import pandas as pd
from matplotlib.figure import Figure

import demofl

HOSPITALS = ["north", "east", "south"]
COVARIATES = ["age", "severity", "diabetes"]
FIELDS = {field["name"]: field for field in json.loads(Path("schema.json").read_text())["fields"]}
ARMS = FIELDS["arm"]["categories"]
OUTCOMES = FIELDS["outcome"]["categories"]
MAX_STEPS = 10


def open_hospitals(profile: List[str]) -> demofl.Sites:
    job: Dict[str, Any] = {"schema": "schema.json", "purpose": "Two drugs against usual care", "max_calls": 20, "max_numbers": 1200}
    if profile:
        return demofl.connect(profile=profile[0]).open("sites", sites=HOSPITALS, **job)
    return demofl.open({name: f"data/{name}.csv" for name in HOSPITALS}, "sites", folder="results/rehearsal", **job)


def newton(totals_at: Callable[[np.ndarray], dict], start: np.ndarray) -> Tuple[np.ndarray, dict]:
    """The maximum likelihood estimate, and the last call's totals."""
    estimate = start
    for _ in range(MAX_STEPS):
        total = totals_at(estimate)
        step = np.linalg.solve(total["information"], total["score"])
        estimate = estimate + step.reshape(start.shape)
        if np.abs(step).max() < 1e-8:
            return estimate, total
    raise RuntimeError(f"The fit has not converged in {MAX_STEPS} steps. Check that every arm and every outcome occurs at some site.")


def draw_outcomes(thresholds: np.ndarray, effects: np.ndarray, path: str) -> None:
    cumulative = 1 / (1 + np.exp(np.r_[0, effects][:, None] - thresholds))
    shares = pd.DataFrame(100 * np.diff(cumulative, prepend=0, append=1), ARMS, OUTCOMES)
    figure = Figure(figsize=(7.5, 2.8), layout="constrained")
    axes = shares[::-1].plot.barh(stacked=True, colormap="RdYlBu_r", width=0.7, ax=figure.subplots())
    axes.set(xlabel="% of patients", xlim=(0, 100), title="Fitted outcomes if all patients had been in one arm")
    axes.legend(loc="center left", bbox_to_anchor=(1, 0.5), frameon=False)
    figure.savefig(path, dpi=96)


def main() -> None:
    Path("results").mkdir(exist_ok=True)
    with open_hospitals(sys.argv[1:]) as sites:
        no_effects = np.zeros((len(ARMS) - 1, 1 + len(COVARIATES)))
        alpha, total = newton(lambda alpha: sites.multinomial(covariates=COVARIATES, alpha=alpha), no_effects)
        shares = total["counts"][OUTCOMES].cumsum().to_numpy()[:-1] / total["counts"].sum()
        start = np.r_[np.log(shares / (1 - shares)), np.zeros(len(ARMS) - 1)]
        theta, total = newton(lambda theta: sites.proportional_odds(covariates=COVARIATES, alpha=alpha, theta=theta), start)

    bread = np.linalg.inv(total["information"])
    terms = [f"{better}|{worse}" for better, worse in zip(OUTCOMES, OUTCOMES[1:])] + ARMS[1:]
    fit = pd.DataFrame({"estimate": theta, "error": np.sqrt(np.diag(bread @ total["meat"] @ bread))}, terms)
    fit.to_csv("results/outcome.csv")
    pd.DataFrame(alpha, ARMS[1:], ["intercept", *COVARIATES]).to_csv("results/propensity.csv")
    effects = fit.loc[ARMS[1:]]
    draw_outcomes(theta[:len(OUTCOMES) - 1], effects["estimate"].to_numpy(), "results/outcomes.png")
    for arm, estimate, error in effects.itertuples():
        ratio, lower, upper = np.exp(estimate + np.array([0, -1.96, 1.96]) * error)
        print(f"{arm}: odds ratio of a worse outcome {ratio:.3f} (95 % CI {lower:.3f} to {upper:.3f})")


if __name__ == "__main__":
    main()
