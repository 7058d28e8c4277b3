"""Reads the sites' files, and trains on the pooled rows: speed_pooled.py TREES FILE... With 0 trees, the model is linear."""

import sys

import pandas as pd


def main(trees: int, files: list[str]) -> None:
    rows = pd.concat(map(pd.read_csv, files))
    inputs = rows.drop(columns=["days", "died"])
    # Each library is imported only where it is used, because that is part of the time.
    if trees > 0:
        import xgboost

        settings = {"objective": "binary:logistic", "tree_method": "hist", "max_depth": 6, "eta": 0.1}
        xgboost.train(settings, xgboost.DMatrix(inputs, rows["died"]), trees)
    else:
        from sklearn.linear_model import LogisticRegression
        from sklearn.preprocessing import scale

        LogisticRegression().fit(scale(inputs), rows["died"])


if __name__ == "__main__":
    main(int(sys.argv[1]), sys.argv[2:])
