"""Draws ordinary tables, split over unequal sites, from a seed. It knows nothing of the product.

Each column is a function of a latent normal variable, whose mean differs by site. The target depends on the columns' values.
"""

from __future__ import annotations

import dataclasses

import numpy as np
import pandas as pd


def _rank(z):
    """Nearly uniform on (0, 1)."""
    return 1 / (1 + np.exp(-1.7 * z))


def _labels(z, count, skew):
    codes = np.minimum((_rank(z) ** skew * count).astype(int), count - 1)
    return pd.Categorical.from_codes(codes, [f"ward {chr(97 + code)}" for code in range(count)])


COLUMNS = {
    "normal": lambda z: (60 + 12 * z).round(2),
    "tenths": lambda z: _rank(z).round(1),
    "narrow": lambda z: (151.19 + 0.04 * _rank(z)).round(5),
    "timestamp": lambda z: (1.7e9 + 3 * 86400 * _rank(z)).round(),
    "heavy": lambda z: np.exp(5 + 1.8 * z).round(2),
    "zeros": lambda z: np.where(z > 0.5, np.exp(2 + z).round(1), 0),
    "tiny": lambda z: (2e-6 * z).round(10),
    "date": lambda z: pd.Timestamp("2024-01-01") + pd.to_timedelta((700 * _rank(z)).astype(int), unit="D"),
    "many": lambda z: _labels(z, 24, 1.3),
    "grade": lambda z: np.clip((3 + z).round(), 1, 5),
    "flag": lambda z: (z > 0.2).astype(float),
    "yes_no": lambda z: pd.Categorical.from_codes((z > -0.2).astype(int), ["no", "yes"]),
    "tick": lambda z: pd.Categorical.from_codes(np.where(z > 0.3, 0, -1), ["yes"]),
    "one_or_blank": lambda z: np.where(z > 0.3, 1.0, np.nan),
    "category": lambda z: _labels(z, 4, 1),
    "constant": lambda z: np.full(len(z), 7.0),
}
FEW_VALUES = ("grade", "flag", "yes_no", "tick", "one_or_blank", "category")
PERSON = "customer_id"
ONE_VALUE = ("tick", "one_or_blank")
CONTINUOUS = ("normal", "tenths", "narrow", "timestamp", "heavy", "zeros", "tiny")


def _event(random, signal, odds):
    return pd.Categorical.from_codes((random.logistic(size=len(signal)) < odds + 1.5 * signal).astype(int), ["no", "yes"])


def _classes(random, signal):
    utility = np.outer(signal, [-1.3, 0, 1.3]) + random.gumbel(size=(len(signal), 3))
    return pd.Categorical.from_codes(utility.argmax(axis=1), ["mild", "moderate", "severe"])


def _noisy(random, signal):
    return signal + random.normal(0, 0.4, len(signal))


TARGETS = {
    "binary": lambda random, signal: _event(random, signal, 0),
    "rare": lambda random, signal: _event(random, signal, -4.2),
    "classes": _classes,
    "number": lambda random, signal: (600 + 150 * _noisy(random, signal)).round(1),
    "tiny": lambda random, signal: (1e-5 * _noisy(random, signal)).round(10),
    "offset": lambda random, signal: (50 + 0.01 * _noisy(random, signal)).round(5),
    "counts": lambda random, signal: random.poisson(np.exp(1.5 + 0.5 * signal)).astype(float),
}


@dataclasses.dataclass(frozen=True)
class Table:
    """`rows` are the pooled rows, `site` is each one's owner, and `fresh` has further rows of the same population.

    Numbers are floats, categories are pandas' categoricals, and a blank is NaN. `kinds` names each column's entry in COLUMNS, and for the
    last column, `target`, that in TARGETS.
    """

    rows: pd.DataFrame
    site: np.ndarray
    fresh: pd.DataFrame
    kinds: dict
    target: str = "outcome"

    @property
    def person(self):
        """Each row's person, numbered from 0."""
        return pd.factorize(self.rows[PERSON])[0] if PERSON in self.rows else np.arange(len(self.rows))

    @property
    def inputs(self):
        return [name for name in self.kinds if name != self.target]

    @property
    def sites(self):
        return [self.rows[self.site == site] for site in np.unique(self.site)]

    def changed(self, name, change):
        """The same table with a function applied to one column."""
        rows, fresh = (frame.assign(**{name: change(frame[name])}) for frame in (self.rows, self.fresh))
        return dataclasses.replace(self, rows=rows, fresh=fresh)

    def __str__(self):
        return f"{'+'.join(map(str, np.bincount(self.site)))} rows of {', '.join(self.kinds[name] for name in self.inputs)}" \
            f" -> {self.kinds[self.target]}"


def draw_table(seed, columns=None, target=None, rows=None, fresh=2000):
    """The kinds of the columns and the number of rows are drawn unless they are given. The kinds of targets take turns."""
    random = np.random.default_rng([seed, 0])
    target = target or list(TARGETS)[seed % len(TARGETS)]
    # With only few-valued columns, most rows have many equals.
    pool = FEW_VALUES if random.random() < 0.2 else list(COLUMNS)
    columns = columns or [str(kind) for kind in random.choice(pool, random.integers(2, 7))]
    rows = rows or int(random.integers(900, 2400)) * (2 if target == "rare" else 1)
    shares = 0.3 + random.exponential(size=random.integers(3, 5))
    site = random.choice(len(shares), rows + fresh, p=shares / shares.sum())
    difference = random.choice([0, 0.3, 1])

    frame = {}
    signal = np.zeros(len(site))
    for i, kind in enumerate(columns):
        z = random.normal(size=len(site)) + difference * random.uniform(-1, 1, len(shares))[site]
        values = pd.Series(COLUMNS[kind](z))
        if kind not in ONE_VALUE and random.random() < 0.25:
            values = values.mask(random.random(len(site)) < random.choice([0.002, 0.05, 0.3]))
        frame[f"{kind}_{'abcdefghijklmnopqrstuvwxyz'[i]}"] = values
        signal += _effect(random, values) * (1 if i < 2 else random.choice([0, 0.5, 1]))
    kinds = {**dict(zip(frame, columns)), "outcome": target}
    frame = pd.DataFrame({**frame, "outcome": TARGETS[target](random, _standardised(signal))})
    return Table(frame[:rows], site[:rows], frame[rows:].reset_index(drop=True), kinds)


def draw_visits(seed):
    """A table in which persons have several rows, in any order, that differ in one column. Each fresh row is a new person."""
    random = np.random.default_rng([seed, 9])
    table = draw_table(seed, rows=int(random.integers(700, 1000)))
    visits = random.integers(1, random.choice([4, 12, 20]), len(table.rows))
    person = random.permutation(np.repeat(np.arange(len(visits)), visits))
    rows = table.rows.iloc[person].reset_index(drop=True).assign(**{PERSON: [f"C{number:04}" for number in person]})
    rows, fresh = (frame.assign(amount=COLUMNS["normal"](random.normal(size=len(frame)))) for frame in (rows, table.fresh))
    return Table(rows, table.site[person], fresh, {**table.kinds, "amount": "normal"})


def write_csv(frame, path):
    """Writes integers without a decimal point, as most exports do."""
    numbers = frame.select_dtypes(float)
    frame.astype({name: "Int64" for name in numbers if (numbers[name].dropna() % 1 == 0).all()}).to_csv(path, index=False)
    return path


def _effect(random, values):
    """A blank has an effect of its own."""
    if values.dtype == "category":
        effect = random.normal(size=len(values.cat.categories))[values.cat.codes]
    elif values.dtype.kind == "M":
        effect = (values.dt.weekday >= 5).to_numpy(float)
    else:
        rank = values.rank(pct=True).to_numpy()
        edge = random.uniform(0.25, 0.65)
        effect = [rank, rank > edge, (rank > edge) & (rank < edge + 0.2), -rank][random.integers(4)].astype(float)
    is_blank = values.isna().to_numpy()
    full = np.full(len(values), random.choice([-1.0, 1.0]))
    full[~is_blank] = _standardised(effect[~is_blank])
    return _standardised(full)


def _standardised(values):
    return (values - values.mean()) / values.std() if values.std() > 1e-9 else np.zeros(len(values))
