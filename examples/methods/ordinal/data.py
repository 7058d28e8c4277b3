"""Writes synthetic patients of three hospitals. Sicker patients get drug A more often, so it looks worse than it is."""
from pathlib import Path

import numpy as np
import pandas as pd

ARMS = np.array(["usual care", "drug A", "drug B"])
OUTCOMES = np.array(["home", "ward", "intensive care", "dead"])
EFFECTS = np.array([0, -0.7, -0.3])
random = np.random.default_rng(1)


def write_hospital(name: str, size: int, mean_age: float, preference: list) -> None:
    age = random.normal(mean_age, 10, size).round()
    severity = random.normal(size=size).round(2)
    diabetes = random.binomial(1, 0.25, size)
    appeal = np.c_[np.zeros(size), 0.8 * severity + 0.4 * diabetes, -0.03 * (age - 60)] + preference
    arm = np.argmax(appeal + random.gumbel(size=(size, 3)), axis=1)
    illness = EFFECTS[arm] + 0.9 * severity + 0.03 * (age - 60) + 0.4 * diabetes + random.logistic(size=size)
    outcome = np.digitize(illness, [-0.5, 1, 2.2])
    table = pd.DataFrame({"arm": ARMS[arm], "outcome": OUTCOMES[outcome], "age": age, "severity": severity, "diabetes": diabetes})
    table.loc[random.random(size) < 0.04, "severity"] = np.nan
    table.to_csv(f"data/{name}.csv", index=False, float_format="%g")


Path("data").mkdir(exist_ok=True)
write_hospital("north", 1500, 66, [0, 0, 0.5])
write_hospital("east", 700, 58, [0, -0.5, 0])
# South never gives drug B.
write_hospital("south", 250, 52, [0, 0.5, -np.inf])
