"""Writes synthetic laboratory values of three clinics, which differ in size and in their patients."""
from pathlib import Path

import numpy as np
import pandas as pd

random = np.random.default_rng(1)


def write_clinic(name: str, size: int, mean_age: float, mean_risk: float) -> None:
    age = random.normal(mean_age, 12, size).round()
    risk = random.normal(mean_risk, 1, size)
    noise = random.normal(size=(5, size))
    table = pd.DataFrame({
        "age": age,
        "bmi": (27 + 3 * risk + 2.5 * noise[0]).round(1),
        "glucose": np.exp(1.7 + 0.1 * risk + 0.003 * (age - 55) + 0.12 * noise[1]).round(3),
        "triglycerides": np.exp(0.3 + 0.35 * risk + 0.35 * noise[2]).round(4),
        "hdl": np.exp(0.3 - 0.15 * risk + 0.2 * noise[3]).round(4),
        "systolic": (130 + 0.7 * (age - 55) + 3 * risk + 11 * noise[4]).round(),
    })
    table.loc[random.random(size) < 0.05, "hdl"] = np.nan
    table.to_csv(f"data/{name}.csv", index=False, float_format="%g")


Path("data").mkdir(exist_ok=True)
write_clinic("north", 4000, 62, 0.3)
write_clinic("east", 900, 48, -0.4)
write_clinic("south", 120, 70, 1)
