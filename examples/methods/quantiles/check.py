"""Compares the driver's results with NumPy on the pooled rows."""
import json
import sys
import time
from pathlib import Path

import numpy as np
import pandas as pd

ours = json.loads(Path("results/result.json").read_text())

began = time.perf_counter()
pooled = pd.concat(pd.read_csv(path) for path in Path("data").glob("*.csv"))[ours["columns"]].dropna().to_numpy()
quantiles = np.quantile(pooled, ours["probabilities"], axis=0).T
scales = np.where(np.ptp(pooled, axis=0) > 0, pooled.std(axis=0), np.inf)
_, singular_values, loadings = np.linalg.svd((pooled - pooled.mean(axis=0)) / scales, full_matrices=False)
loadings *= np.sign([max(row, key=abs) for row in loadings])[:, None]
seconds = time.perf_counter() - began


def compare(quantity: str, found: list, expected: np.ndarray, limit: float) -> dict:
    """The difference is absolute for numbers below 1, and relative for larger ones."""
    difference = np.max(np.abs(np.reshape(found, expected.shape) - expected) / np.maximum(1, np.abs(expected)))
    return {"quantity": quantity, "reference": "NumPy", "seconds": seconds, "difference": difference, "limit": limit}


checks = pd.DataFrame([
    compare("quantiles", ours["quantiles"], quantiles, 1e-15),
    compare("components' variances", [found["variance"] for found in ours["components"]], singular_values**2 / len(pooled), 1e-6),
    compare("loadings", [found["loadings"] for found in ours["components"]], loadings, 1e-6),
])
checks["passed"] = checks["difference"] <= checks["limit"]
checks.to_csv("results/check.csv", index=False)
print(checks.to_string(index=False, float_format="{:.2g}".format))
sys.exit(0 if checks["passed"].all() else 1)
