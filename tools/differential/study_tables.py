"""Draws the table of a clinical study from a seed: the generator's columns, and those of a trial. It knows nothing of the product."""

import dataclasses

import numpy as np
import pandas as pd

from table_generator import COLUMNS, ONE_VALUE, TARGETS, draw_table

STAGES = ["I", "II", "III", "IV"]
AMOUNTS = ["5 mg", "10 mg", "20 mg", "100 mg"]
HISTOLOGIES = ["adenoid", "ductal", "lobular", "mucinous", "tubular"]
STATUSES = [(0.0, 1.0), (0.0, 1.0), ("no", "yes"), ("alive", "dead"), ("LIVING", "DECEASED"), ("censored", "event")]

# Survival times from exact days. Only those that are "continuous" lie on no grid.
TIMES = {
    "days": np.floor,
    "visits": lambda days: 84 * np.ceil(days / 84),
    "months": lambda days: np.round(days / 30.4),
    "years": lambda days: np.ceil(days) / 365.25,
    "continuous": lambda days: (days / 30.4).round(6),
}


@dataclasses.dataclass(frozen=True)
class StudyTable:
    """`kinds` names the generator's kind of each of its columns. `event` is the value of `status` that marks an event."""

    rows: pd.DataFrame
    site: np.ndarray
    kinds: dict
    times: str
    event: object

    @property
    def sites(self):
        """The largest comes first."""
        return sorted((self.rows[self.site == site] for site in np.unique(self.site)), key=len, reverse=True)

    def __str__(self):
        return f"{'+'.join(str(len(rows)) for rows in self.sites)} rows, times in {self.times}, event {self.event}"


def draw_study_table(seed):
    random = np.random.default_rng([seed, 10])
    kinds = [kind for kind in COLUMNS if kind not in (*ONE_VALUE, "constant", "many")]
    columns = [str(kind) for kind in random.choice(kinds, 3, replace=False)] + (["many"] if random.random() < 0.15 else [])
    size = int(random.integers(300, 1200))
    base = draw_table(seed, columns, str(random.choice(["number", "tiny", "offset"])), size, fresh=0)
    site = base.site.copy()
    if random.random() < 0.4:
        site[:random.integers(12, 40)] = site.max() + 1
    is_last = site == site.max()

    rows = base.rows.assign(**_baseline(random, size, is_last))
    outcome = (rows.outcome - rows.outcome.mean()) / rows.outcome.std()
    risk = (0.3 * outcome - 0.5 * (rows.arm != "control") + 0.2 * rows.stage.cat.codes + 0.02 * (rows.age - 60)).to_numpy()
    rows["response"] = TARGETS[str(random.choice(["binary", "binary", "rare"]))](random, 0.5 * risk + 0.3)
    rows["visits"] = random.poisson(rows.exposure * np.exp(0.5 * risk)).astype(float)

    times = list(TIMES)[seed % len(TIMES)]
    words = STATUSES[random.integers(len(STATUSES))]
    days, is_event = _follow_up(random, risk, is_last)
    rows["time"] = TIMES[times](days)
    rows["status"] = is_event.astype(float) if words[0] == 0 else pd.Categorical.from_codes(is_event.astype(int), words)
    if times == "days":
        rows["entered"] = pd.Timestamp("2018-01-01") + pd.to_timedelta(random.integers(0, 700, size), unit="D")
        rows["left"] = rows.entered + pd.to_timedelta(rows.time, unit="D")
    if random.random() < 0.25:
        rows["stay"] = pd.to_timedelta(random.integers(1, 60, size), unit="D")
    rows = rows.assign(**_repeated(np.random.default_rng([seed, 13]), rows, site, outcome))
    for name in ("age", "stage", "outcome", "time", "status", "weight"):
        if random.random() < 0.15:
            rows[name] = rows[name].mask(random.random(size) < random.choice([0.004, 0.08]))
    return StudyTable(rows, site, {name: base.kinds[name] for name in base.inputs}, times, words[1])


def _baseline(random, size, is_last):
    def category(labels, shares, is_ordered=False):
        codes = random.choice(len(labels), size, p=np.divide(shares, sum(shares)))
        if random.random() < 0.3:
            codes[is_last & (codes == 1)] = 0
        return pd.Categorical.from_codes(codes, labels, ordered=is_ordered)

    def maybe_rare():
        return random.choice([0.3, 0.3, 6 / size])

    arms = ["control", "drug", "surgery"][:random.choice([2, 2, 3])]
    arm = category(arms, [1, 1, random.choice([1, 0.1])][:len(arms)])
    is_treated = np.asarray(arm != "control")
    return {
        "arm": arm,
        "regimen": pd.Categorical.from_codes(np.where(is_treated, random.integers(0, 2, size), 2), ["infusion", "injection", "tablet"]),
        "stage": category(STAGES, [0.2, maybe_rare(), 0.4, maybe_rare()], is_ordered=True),
        "strength": category(AMOUNTS, [0.3, 0.4, 0.3, maybe_rare()], is_ordered=True),
        "histology": category(HISTOLOGIES, [maybe_rare(), 0.5, 0.3, maybe_rare(), maybe_rare()]),
        "age": np.clip(random.normal(60, 11, size).round(), 18, 95),
        "year": random.integers(2008, 2024, size).astype(float),
        "dose": np.where(random.random(size) < 0.35, 0, random.normal(60, 4, size).round(1)),
        "children": np.minimum(random.poisson(1.3, size), 6).astype(float),
        "weight": random.integers(1, 5, size).astype(float) if random.random() < 0.5 else random.lognormal(0, 0.6, size).round(4),
        "exposure": random.uniform(0.5, 6, size).round(2),
    }


def _repeated(random, rows, site, outcome):
    """Patients have up to seven rows with similar outcomes, and each site counts them from 0. A row may enter at another's time."""
    likeness = outcome + 2 * (rows.response == "yes") + np.log1p(rows.visits) + random.normal(0, random.choice([1, 2, 30]), len(rows))
    rank = likeness.groupby(site).rank(method="first")
    patient = np.searchsorted(np.cumsum(random.integers(1, 8, len(rows))), rank)
    other = random.permutation(rows.time)
    return {"patient": [f"P{number:04}" for number in patient], "start": np.where(other < rows.time, other, 0)}


def _follow_up(random, risk, is_last):
    """Follow-up often has a fixed end. The last site may have one event or none, and a few times may be 0."""
    size = len(risk)
    end = random.choice([365, 730, 1825])
    onset = random.exponential(end * random.choice([0.4, 1, 4]) * np.exp(-risk))
    if random.random() < 0.3:
        onset[np.flatnonzero(is_last)[random.integers(2):]] = np.inf
    if random.random() < 0.3:
        onset[~is_last & (random.random(size) < 0.02)] = 0
    censoring = np.minimum(end, random.uniform(0, end * random.choice([1, 3, 50]), size))
    return np.minimum(onset, censoring), onset <= censoring
