"""Site functions for test_site_functions.py. The column `place` is 0 in the sample, so a mistake can show at one site alone."""

import os
import threading

import numpy as np
import pandas as pd

import demofl


def _mistakes(table):
    good = {"n": 1, "x": pd.Series([1.0, 2.0], ["a", "b"])}
    return {
        "none": lambda: good,
        "shape": lambda: {**good, "x": pd.Series([1.0], ["a"])},
        "labels": lambda: {**good, "x": pd.Series([1.0, 2.0], ["a", "CANARY"])},
        "names": lambda: {**good, "CANARY": 1},
        "nan": lambda: {**good, "x": good["x"] * np.nan},
        "infinity": lambda: {**good, "x": good["x"] * np.inf},
        "large": lambda: {**good, "x": good["x"] * 1e300},
        "large integer": lambda: {**good, "n": 2**62},
        "fraction": lambda: {**good, "n": 1.5},
        "float": lambda: {**good, "n": 1.0},
        "integers": lambda: {**good, "x": good["x"].astype(int)},
        "order": lambda: {"x": good["x"][::-1], "n": 1},
        "text": lambda: {**good, "n": "CANARY"},
        "too many": lambda: {**good, "n": np.broadcast_to(0, 10**11)},
        "exception": lambda: {}[table["id"].iloc[0]],
        "crash": lambda: os._exit(9),
        "hang": _hang,
    }


def _hang():
    print("hanging")
    threading.Event().wait()


@demofl.summed
def slip(table, mistake, at=2):
    return _mistakes(table)[mistake if table["place"].iloc[0] == at else "none"]()


@demofl.summed
def by(table, column):
    table["x"] *= 2  # no later call sees this
    return table.groupby(column, observed=False)["x"].agg(["size", "sum"])


@demofl.summed(by_site=True)
def older(table, statistic):
    """Only the sample and the third site have such rows."""
    return table.loc[table["place"].isin([0, 3]), "x"].agg(statistic)


@demofl.summed
def scaled(table, numbers, factor):
    return np.full(numbers, factor / 3)


@demofl.summed
def noise(table):
    return np.random.default_rng().random()


@demofl.released(max_rows=2)
def first(table, rows):
    return table[["arm", "x"]].head(rows)
