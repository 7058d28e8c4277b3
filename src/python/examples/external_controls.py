"""A trial with external controls, after FedECA (Ogier du Terrail et al., arXiv:2311.16984).

A sponsor holds all treated patients, and three hospitals hold the controls, who are older and sicker. The plan external_controls.yaml
weighs each patient by the inverse probability of their treatment, and estimates the hazard ratio with a robust standard error. Fails
unless both equal those of the pooled rows, and the interval holds the true hazard ratio.

FedECA fits its Cox model in federated steps. DemoFl computes it from the two weighted curves, so the treatment is its only term. The
patients here are synthetic, with three covariates and no unmeasured confounder, and there is no bootstrap.
"""

import argparse
import shutil
import tempfile
from pathlib import Path
from typing import Dict, NamedTuple

try:
    import numpy as np
    import pandas as pd

    import demofl
except ModuleNotFoundError as error:
    raise SystemExit(f"{error}. Activate your venv, or run in DemoFl's clone: pip install . pandas")

PLAN = Path(__file__).with_name("external_controls.yaml")
HOSPITALS = ["north", "east", "south"]
PATIENTS = 1500
FOLLOW_UP_DAYS = 730
TRUE_HAZARD_RATIO = 0.7
MIN_ROWS = 10  # the job's default
NEWTON_STEPS = 10
TOLERANCE = 1e-6


class Estimate(NamedTuple):
    """A log hazard ratio and its robust standard error."""

    coefficient: float
    error: float


def patients() -> pd.DataFrame:
    """Patients at low risk get the drug more often. Had all or none got it, survival would be exponential with the true hazard ratio."""
    random = np.random.default_rng(1)
    age = random.normal(62, 9, PATIENTS).round()
    marker = random.normal(5, 1, PATIENTS).round(2)
    advanced = random.random(PATIENTS) < 0.4
    risk = 0.04 * (age - 62) + 0.3 * (marker - 5) + 0.6 * (advanced - 0.4)
    propensity = 1 / (1 + np.exp(0.6 + 1.2 * risk))
    treated = random.random(PATIENTS) < propensity
    # Ranks are uniform whatever the covariates' distribution, so the true ratio is the marginal one, which weighting estimates.
    frailty = pd.Series(risk + random.normal(0, 1, PATIENTS))
    quantile = frailty.rank().to_numpy() / (PATIENTS + 1)
    hazard = np.where(treated, TRUE_HAZARD_RATIO, 1) / 600
    death = -np.log(quantile) / hazard
    censoring = np.minimum(random.exponential(3000, PATIENTS), FOLLOW_UP_DAYS)
    return pd.DataFrame({
        "arm": np.where(treated, "drug", "control"), "age": age, "marker": marker, "advanced": advanced,
        "days": np.ceil(np.minimum(death, censoring)).astype(int), "died": death <= censoring})


def split_among_sites(rows: pd.DataFrame) -> Dict[str, pd.DataFrame]:
    """The sponsor comes last, because a drafted schema takes the first category that it sees as the reference."""
    sites = {}
    controls = rows[rows.arm == "control"]
    for index, hospital in enumerate(HOSPITALS):
        sites[hospital] = controls.iloc[index::len(HOSPITALS)]
    sites["sponsor"] = rows[rows.arm == "drug"]
    return sites


def pooled_weights(rows: pd.DataFrame) -> np.ndarray:
    """Inverse probabilities of each row's treatment, from a logistic regression."""
    treated = (rows.arm == "drug").to_numpy()
    design = np.column_stack([np.ones(len(rows)), rows.age, rows.marker, rows.advanced])
    coefficients = np.zeros(design.shape[1])
    for _ in range(NEWTON_STEPS):
        propensity = 1 / (1 + np.exp(-design @ coefficients))
        information = (design.T * propensity * (1 - propensity)) @ design
        coefficients += np.linalg.solve(information, design.T @ (treated - propensity))
    return np.where(treated, 1 / propensity, 1 / (1 - propensity))


def censor_at_shortest_curve(rows: pd.DataFrame) -> pd.DataFrame:
    """DemoFl's follow-up ends on the last day on which each arm has MIN_ROWS patients at risk."""
    end = min(arm.days.nlargest(MIN_ROWS).min() for _, arm in rows.groupby("arm"))
    return rows.assign(days=rows.days.clip(upper=end), died=rows.died & (rows.days <= end))


def pooled_cox(rows: pd.DataFrame, weights: np.ndarray) -> Estimate:
    """A weighted Cox model of the treatment, with Efron's ties and Lin and Wei's variance, as R's coxph(robust = TRUE)."""
    treated = (rows.arm == "drug").to_numpy(float)
    days = rows.days.to_numpy()
    died = rows.died.to_numpy()
    coefficient = 0.0
    for _ in range(NEWTON_STEPS):
        risk = weights * np.exp(coefficient * treated)
        residuals = np.zeros(len(rows))  # each row's weighted part of the score
        information = 0.0
        for day in np.unique(days[died]):
            dying = died & (days == day)
            ties = dying.sum()
            mean_weight = weights[dying].mean()
            for tie in range(ties):
                at_risk = risk * ((days >= day) - dying * tie / ties)
                shares = at_risk / at_risk.sum()
                mean = shares @ treated
                residuals += (treated - mean) * (weights * dying / ties - mean_weight * shares)
                information += mean_weight * mean * (1 - mean)
        coefficient += residuals.sum() / information
    return Estimate(coefficient, float(np.linalg.norm(residuals) / information))


def estimate_of(result: demofl.Result, question: str) -> Estimate:
    row = result[question]["coefficients"].iloc[0]
    return Estimate(row["coefficient"], row["std. error"])


def interval_of(estimate: Estimate) -> np.ndarray:
    """The hazard ratio's 95 % confidence interval."""
    return np.exp(estimate.coefficient + np.array([-1.96, 1.96]) * estimate.error)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--out", type=Path, default="runs/examples", help="the folder of the picture and the report (default: %(default)s)")
    out = parser.parse_args().out
    out.mkdir(parents=True, exist_ok=True)
    picture = out / "external-controls.svg"
    report = out / "external-controls.html"

    rows = patients()
    sites = split_among_sites(rows)
    schema = demofl.describe(sites, target="died")
    with tempfile.TemporaryDirectory() as folder:
        result = demofl.run(sites, PLAN, schema=schema, folder=folder, progress=False, fail_on_warning=True)
        shutil.copy(result.folder / "result-weighted-figure.svg", picture)
        shutil.copy(result.folder / "result.html", report)

    weighted = estimate_of(result, "weighted")
    pooled = pooled_cox(censor_at_shortest_curve(rows), pooled_weights(rows))
    estimates = {"unweighted": estimate_of(result, "unweighted"), "weighted": weighted, "weighted, pooled rows": pooled}
    print(f"{'':22} hazard ratio  95 % CI")
    for name, estimate in estimates.items():
        low, high = interval_of(estimate)
        print(f"{name:22} {np.exp(estimate.coefficient):12.4f}  {low:.4f} to {high:.4f}")
    print(f"{'truth':22} {TRUE_HAZARD_RATIO:12.4f}")

    if not np.allclose(weighted, pooled, rtol=0, atol=TOLERANCE):
        raise SystemExit(f"The weighted log hazard ratio or its error differs from that of the pooled rows by more than {TOLERANCE}.")
    low, high = interval_of(weighted)
    if not low <= TRUE_HAZARD_RATIO <= high:
        raise SystemExit("The weighted interval misses the true hazard ratio.")
    print(f"picture: {picture}, report: {report}")


if __name__ == "__main__":
    main()
