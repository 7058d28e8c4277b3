"""Sums for a multinomial propensity model of the arm, and for a proportional odds model of the outcome with its weights."""
import numpy as np
import pandas as pd

import demofl


def propensities(table: pd.DataFrame, covariates: list, alpha: np.ndarray) -> tuple:
    """The complete rows, their covariates, their arm as indicators, and their probability of each arm."""
    rows = table.dropna(subset=["arm", "outcome", *covariates])
    x = np.c_[np.ones(len(rows)), rows[covariates]]
    odds = np.exp(np.c_[np.zeros(len(rows)), x @ alpha.T])
    return rows, x, pd.get_dummies(rows["arm"]).to_numpy(float), odds / odds.sum(axis=1, keepdims=True)


@demofl.summed
def multinomial(table: pd.DataFrame, covariates: list, alpha: np.ndarray) -> dict:
    rows, x, arm, p = propensities(table, covariates, alpha)
    variance = p[:, 1:, None] * (np.eye(len(alpha)) - p[:, None, 1:])
    information = np.einsum("nab,ni,nj->aibj", variance, x, x)
    score = ((arm - p)[:, 1:].T @ x).ravel()
    return {"score": score, "information": information.reshape(alpha.size, alpha.size), "counts": rows["outcome"].value_counts()}


@demofl.summed
def proportional_odds(table: pd.DataFrame, covariates: list, alpha: np.ndarray, theta: np.ndarray) -> dict:
    """``theta`` has the thresholds, and then the log odds ratio of each arm against the first."""
    rows, _, arm, p = propensities(table, covariates, alpha)
    weight = 1 / (arm * p).sum(axis=1)
    outcome = pd.get_dummies(rows["outcome"]).to_numpy(float)
    # A person's likelihood is the difference of two cumulative probabilities, at the thresholds above and below their outcome.
    above = np.c_[outcome[:, :-1], -arm[:, 1:]]
    below = np.c_[outcome[:, 1:], -arm[:, 1:]]
    upper = np.where(outcome[:, -1], 1, 1 / (1 + np.exp(-above @ theta)))
    lower = np.where(outcome[:, 0], 0, 1 / (1 + np.exp(-below @ theta)))
    upper_slope = above.T * upper * (1 - upper) / (upper - lower)
    lower_slope = below.T * lower * (1 - lower) / (upper - lower)
    scores = upper_slope - lower_slope
    curvature = upper_slope * weight * (1 - 2 * upper) @ above - lower_slope * weight * (1 - 2 * lower) @ below
    return {"score": scores @ weight, "information": scores * weight @ scores.T - curvature, "meat": scores * weight**2 @ scores.T}
