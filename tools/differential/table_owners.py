"""What drawn ledgers and sales share: an owner whose table is unlike the others', and the meaning of "close".

A model's skill is the share of a constant prediction's loss that it removes on the fresh rows: log loss for classes, squared error for
numbers. Its shortfall is the skill of scikit-learn on the pooled rows, minus its own. Where scikit-learn is worse than a constant
prediction, that prediction is the reference.
"""

import collections
import dataclasses

import numpy as np
import pandas as pd

from table_generator import CONTINUOUS
from table_references import labels_of

OWNERS = ("alike", "other units", "duplicated rows")
CLOSE = 0.03  # A larger shortfall must be warned of.
GOOD = 0.01  # A smaller one must not be, unless the draw has a mistake.
FAILURES = ("silently short", "needlessly warned", "faulty")


def with_owner(table, kind, seed):
    """The table as its owners hold it, and the odd owner's site. The site is None if all are alike, or no column has a unit."""
    random = np.random.default_rng([seed, 10])
    site = int(random.choice(np.unique(table.site)))
    is_own = table.site == site
    measured = [name for name in table.inputs if table.kinds[name] in CONTINUOUS]
    if kind == "other units" and measured:
        factors = np.where(is_own, random.choice([0.01, 2.54, 18, 1000]), 1)
        return dataclasses.replace(table, rows=table.rows.assign(**{measured[0]: table.rows[measured[0]] * factors})), site
    if kind == "duplicated rows":
        rows = np.repeat(np.arange(len(is_own)), np.where(is_own, random.choice([2, 5]), 1))
        return dataclasses.replace(table, rows=table.rows.iloc[rows].reset_index(drop=True), site=table.site[rows]), site
    return table, None


def skill(table, predictions):
    labels = labels_of(table, table.fresh)
    if predictions.ndim == 1:
        return 1 - np.mean((labels - predictions) ** 2) / labels.var()
    shares = pd.Series(labels).value_counts(normalize=True)
    loss = -np.log(np.maximum(predictions[np.arange(len(labels)), labels], 1e-15)).mean()
    return 1 - loss / -(shares * np.log(shares)).sum()


def shortfall_of(score, reference):
    return max(reference, 0) - score


def verdict_of(shortfall, is_warned, has_mistake):
    """A silent shortfall fails, and so does a warning about a good model of correct tables."""
    if is_warned:
        return "needlessly warned" if shortfall < GOOD and not has_mistake else "warned"
    return "close" if shortfall <= CLOSE else "silently short"


def tally(outcomes, passes=("close", "warned")):
    counts = collections.Counter(outcome.verdict for outcome in outcomes)
    passed, failed = (", ".join(f"{counts[verdict]} {verdict}" for verdict in verdicts) for verdicts in (passes, FAILURES))
    return f"{passed}; failed: {failed}"
