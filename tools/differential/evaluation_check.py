"""Runs evaluation jobs on drawn scores at unlike sites, and compares them with scikit-learn on the pooled rows."""

import argparse
import collections
import resource
import sys
import tempfile
import warnings

import numpy as np
from scipy import special, stats
from sklearn import metrics

import demofl

TOLERANCE = 0.002
MODELS_PER_JOB = 8
KINDS = ("logits", "probabilities", "rare events", "saturated", "rounded", "large logits", "several classes")
Case = collections.namedtuple("Case", "seed kind form labels scores")


class Site:
    """The model's one weight selects a case, so that a job covers several."""

    def __init__(self, cases, index):
        self._cases = cases
        self._index = index

    def describe(self, job):
        return None

    def evaluate(self, parameters, plan):
        case = self._cases[int(parameters["case"][0])]
        labels = case.labels[self._index]
        scores = case.scores[self._index]
        return demofl.Evaluation(1.0, 0, len(labels), scores=demofl.Scores(labels, **{case.form: scores}))


def drawn(seed, sites, examples=None):
    random = np.random.default_rng(seed)
    kind = KINDS[seed % len(KINDS)]
    least = 600 if kind == "rare events" else 60
    sizes = [examples] * sites if examples else (least * 10 ** random.uniform(0, 1) * random.uniform(1, 4, sites)).astype(int)
    distance = random.uniform(0.3, 3.5)
    if kind == "several classes":
        shares = random.dirichlet(np.full(random.integers(3, 6), 3), sites)
        labels = [random.choice(len(own), size, p=own) for size, own in zip(sizes, shares)]
        noise = [random.normal(size=(size, len(own))) + np.log(own) for size, own in zip(sizes, shares)]
        return Case(seed, kind, "logits", labels, [z + distance * np.eye(z.shape[1])[y] for z, y in zip(noise, labels)])
    shares = random.uniform(0.001, 0.015, sites) if kind == "rare events" else random.uniform(0.02, 0.9, sites)
    labels = [(random.random(size) < share).astype(int) for size, share in zip(sizes, shares)]
    logits = [distance * (random.normal(size=len(y)) + distance * (y - 0.5)) + special.logit(share) for y, share in zip(labels, shares)]
    form, score = {
        "logits": ("logits", lambda z: z),
        "large logits": ("logits", lambda z: 50 * z),
        "saturated": ("probabilities", lambda z: special.expit((25 * z).astype(np.float32))),
        "rounded": ("probabilities", lambda z: special.expit(z).round(2)),
    }.get(kind, ("probabilities", special.expit))
    return Case(seed, kind, form, labels, [score(z) for z in logits])


def run(cases, level, **keys):
    sites = [Site(cases, index) for index in range(len(cases[0].labels))]
    models = {f"seed {case.seed}": {"case": np.array([index])} for index, case in enumerate(cases)}
    with tempfile.TemporaryDirectory() as folder, warnings.catch_warnings():
        warnings.simplefilter("ignore", demofl.RunWarning)
        return demofl.run(
            sites, task="evaluate", models=models, curves=True, level=level, folder=f"{folder}/run", progress=False, election_window="0ms",
            heartbeat="9s", **keys).tables


def delong_error(truth, scores):
    ranks = stats.rankdata(scores)
    variances = [np.var((ranks[own] - stats.rankdata(scores[own])) / (~own).sum(), ddof=1) / own.sum() for own in (truth, ~truth)]
    return np.sqrt(sum(variances))


def compared(case, tables):
    """For each curve: the errors of the AUC and of DeLong's standard error, the bounds' width, and the names of failed checks."""
    labels = np.concatenate(case.labels)
    scores = np.concatenate(case.scores).astype(float)
    name = f"seed {case.seed}"
    if scores.ndim == 2:
        risks = dict(enumerate(special.softmax(scores, axis=1).T))
        predicted = scores.argmax(1)
    else:
        risks = {1: special.expit(scores) if case.form == "logits" else scores}
        predicted = risks[1] > 0.5
    cells = tables["confusion"][tables["confusion"].model == name]
    counts = metrics.confusion_matrix(labels, predicted).ravel()
    for label, risk in risks.items():
        truth = labels == label
        ranked = risk if scores.ndim == 2 else scores
        own = tables["measures"][(tables["measures"].model == name) & (tables["measures"]["class"] == str(label))].set_index("measure")
        if own.empty:
            yield np.nan, np.nan, np.nan, [] if truth.sum() < 10 else ["no curve"]
            continue
        error = abs(own.estimate["AUC"] - metrics.roc_auc_score(truth, ranked))
        bounds = own.loc["average precision"]
        checks = {
            "AUC": error <= TOLERANCE,
            "average precision": bounds.low - 1e-12 <= metrics.average_precision_score(truth, ranked) <= bounds.high + 1e-12,
            "Brier score": abs(own.estimate["Brier score"] - metrics.brier_score_loss(truth, risk)) < 1e-9,
            "confusion matrix": ((cells.low <= counts) & (counts <= cells.high)).all()}
        failed = [check for check, holds in checks.items() if not holds]
        yield error, abs(own["std. error"]["AUC"] - delong_error(truth, ranked)), bounds.high - bounds.low, failed


def check(seeds, level):
    figures = collections.defaultdict(list)
    failures = 0
    for first in seeds[::MODELS_PER_JOB]:
        cases = [drawn(seed, sites=3 + first % 3) for seed in range(first, min(seeds.stop, first + MODELS_PER_JOB))]
        tables = run(cases, level)
        for case in cases:
            for *numbers, failed in compared(case, tables):
                figures[case.kind].append(numbers)
                if failed:
                    failures += 1
                    print(f"FAILED seed {case.seed} ({case.kind}): {', '.join(failed)}; the AUC is off by {numbers[0]:.5f}", flush=True)
    for kind, rows in figures.items():
        errors, of_delong, widths = np.array(rows).T
        print(
            f"{level}, {kind}: {len(rows)} curves, {np.isnan(errors).sum()} withheld; AUC off by at most {np.nanmax(errors):.5f}; standard "
            f"error by {np.nanmax(of_delong):.5f}; median width of the bounds {np.nanmedian(widths):.3f}")
    return failures


def print_growth(examples):
    for size in (examples // 10, examples):
        run([drawn(0, sites=3, examples=size)], "audited")
        print(f"{size:,} examples per site: the largest process peaks at {resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss >> 10} MB")


def main():
    parser = argparse.ArgumentParser(prog="scripts/differential evaluation", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed")
    parser.add_argument("--draws", type=int, default=100)
    parser.add_argument("--level", choices=("audited", "strict"), help="by default both")
    parser.add_argument("--growth", type=int, metavar="EXAMPLES", help="instead print the memory with so many per site, and with a tenth")
    arguments = parser.parse_args()
    if arguments.growth:
        return print_growth(arguments.growth)
    seeds = range(arguments.first, arguments.first + arguments.draws)
    return sum(check(seeds, level) for level in ([arguments.level] if arguments.level else ["audited", "strict"])) > 0


if __name__ == "__main__":
    sys.exit(main())
