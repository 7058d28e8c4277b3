"""Draws the source of site functions in Python and R for function_slips.py. Every other one has a slip, of each kind in turn."""

from __future__ import annotations

import random
from typing import Dict, List, NamedTuple, Optional

NUMBERS = ["age", "marker", "visits"]
GROUPS = ["arm", "stage"]
KINDS = ["no sum", "own rows", "one seed", "earlier call", "never equal"]

SCHEMA = {
    "fields": [
        {"name": "patient_id", "type": "integer"},
        {"name": "age", "type": "number", "constraints": {"minimum": 18, "maximum": 95}},
        {"name": "marker", "type": "number"},
        {"name": "visits", "type": "integer", "constraints": {"minimum": 0, "maximum": 12}},
        {"name": "died", "type": "boolean"},
        {"name": "arm", "type": "string", "categories": ["control", "drug"]},
        {"name": "stage", "type": "string", "categories": ["I", "II", "III", "IV"]}]}

# In a template, X and Y stand for two columns of numbers, G for one of categories, K for a threshold and ID for the function's number.
PYTHON = {
    "correct": [
        "len(t)", "t.X.sum()", "(t.X > K).sum()", "t.X.isna().sum()", "t[['X', 'Y']].dropna().T @ t[['X', 'Y']].dropna()",
        "t.groupby('G', observed=False).X.sum()", "t.G.value_counts()", "t.G.value_counts().sort_index().values",
        "pd.crosstab(t.arm, t.stage, dropna=False)", "t.pivot_table('X', 'G', aggfunc='sum', observed=False)",
        "np.histogram(t.X.dropna(), np.linspace(0, 100, 6))[0]", "((t.X - K) ** 2).sum()", "t.X.fillna(K).sum()",
        "(t.X * (t.died - 1 / (1 + np.exp(-beta * t.X)))).sum()", "(t.died - 0.5).sum()", "np.log1p(t.X.astype('float32')).sum()",
        "1", "np.array([1, len(t), t.X.sum()])", "int(len(t) >= 10)", "len(t.G.cat.categories)",
        "t.patient_id.nunique()", "t.groupby('patient_id').X.max().sum()", "(t.groupby('patient_id').X.sum() ** 2).sum()",
        "t.X.fillna(0) @ demofl.rng(seed).poisson(1, (len(t), 5))", "int((demofl.rng(seed).random(len(t)) < 0.1).sum())",
        "t.X.sample(frac=1, replace=True, random_state=demofl.rng(seed).integers(2**31)).sum()",
        "demofl.rng(seed).normal(K, 1, t.X.isna().sum()).sum() + t.X.sum()", "t.X.sum() + np.random.normal(0, 9)",
        "np.bincount(demofl.rng(seed).permutation(t.X.count()) % 5)",
        "t.X.fillna(0).sample(frac=1, random_state=0).sum() + demofl.rng(seed).normal()",
        "cached(ID, lambda: t.X.fillna(0).to_numpy()) @ t.Y.fillna(0).to_numpy()", "cached(ID, lambda: t.X.sum()) * (1 + beta)"],
    "by site": ["t.X.mean()", "np.log(np.exp(beta * t.X).sum()) * t.died.sum()", "((t.X - t.X.mean()) ** 2).sum()"],
    "no sum": [
        "t.X.mean()", "t.X.max()", "t.X.median()", "t.X.std()", "t.pivot_table('X', 'G', observed=False)", "t.X.quantile([0.25, 0.75])",
        "t.G.value_counts(normalize=True)", "t[['X', 'Y']].cov()", "t.G.nunique()", "t.X.sum() ** 2", "np.log(t.X.sum())",
        "t.groupby('G', observed=False).X.mean()", "t.died.sum() / len(t)", "t.G.value_counts().values",
        "t.X.sample(frac=1, replace=True, random_state=demofl.rng(seed).integers(2**31)).mean()", "t.died.max()", "t.X.count() - 1"],
    "own rows": [
        "((t.X - t.X.mean()) * t.Y).sum()", "((t.X - t.X.mean()) / t.X.std() * t.died).sum()", "np.histogram(t.X.dropna(), 5)[0]",
        "t.died.groupby(pd.qcut(t.X, 3, labels=['a', 'b', 'c']), observed=False).sum()", "t.X.fillna(t.X.mean()).sum()",
        "pd.cut(t.X, 4, labels=list('abcd')).value_counts()", "t.Y[t.X > t.X.median()].sum()", "(t.X.rank() * t.died).sum()",
        "(t.X / t.X.max()).sum()", "t.X.clip(upper=t.X.quantile(0.9)).sum()"],
    "one seed": [
        "t.X.fillna(0) @ np.random.default_rng(seed).poisson(1, (len(t), 5))", "t.X.sample(frac=1, replace=True, random_state=seed).sum()",
        "np.random.default_rng(seed).normal(K, 1, t.X.isna().sum()).sum() + t.X.sum()", "np.random.RandomState(seed + 1).normal(size=3)",
        "np.random.seed(seed) or int((np.random.rand(len(t)) < 0.5).sum())", "sum(random.Random(7).sample(list(t.X.fillna(0)), 1))"],
    "earlier call": [
        "(t.X > state.get(ID, 0)).sum()", "t.X.sum() * state.get(ID, 1)", "(t.X - state[ID]).sum() if ID in state else 0.0",
        "t.X.sum() * count(ID)"],
    "never equal": ["(t.died == 'yes').sum()", "t.X[t.G == 'Drug'].sum()", "t.stage.isin([3, 4]).sum()"],
}

R = {
    "correct": [
        "nrow(t)", "sum(t$X, na.rm = TRUE)", "sum(t$X > K, na.rm = TRUE)", "sum(is.na(t$X))", "crossprod(model.matrix(~ X + G, t))",
        "xtabs(X ~ G, t)", "table(t$G)", "table(t$arm, t$stage)", "table(cut(t$X, c(-1, 5, 50, 200)))", "sum((t$X - K)^2, na.rm = TRUE)",
        "colSums(model.matrix(~ poly(X, 2, raw = TRUE), t))", "colSums(model.matrix(~ scale(X, K, 10), t))",
        "sum(t$X * (t$died - plogis(beta * t$X)), na.rm = TRUE)", "1", "c(1, nrow(t))", "nlevels(t$G)", "length(unique(t$patient_id))",
        "sum(rowsum(t$X, t$patient_id, na.rm = TRUE)^2)", "{ set.seed(site_seed(seed)); sum(sample(t$X, replace = TRUE), na.rm = TRUE) }",
        "{ set.seed(site_seed(seed)); sum(runif(nrow(t)) < 0.1) }", "sum(t$X, na.rm = TRUE) + rnorm(1, 0, 9)",
        "sum(cached(ID, t$X) * t$Y, na.rm = TRUE)"],
    "by site": ["mean(t$X, na.rm = TRUE)", "sum(residuals(lm(X ~ Y, t))^2)"],
    "no sum": [
        "mean(t$X, na.rm = TRUE)", "max(t$X, na.rm = TRUE)", "sd(t$X, na.rm = TRUE)", "tapply(t$X, t$G, mean, na.rm = TRUE)",
        "proportions(table(t$G))", "coef(lm(X ~ Y, t))", "range(t$X, na.rm = TRUE)", "as.vector(sort(table(t$G)))"],
    "own rows": [
        "crossprod(model.matrix(~ scale(X) + Y, t))", "crossprod(model.matrix(~ splines::bs(X, 4), t))",
        "tabulate(cut(t$X, 4), 4)", "sum((t$X - mean(t$X, na.rm = TRUE)) * t$died, na.rm = TRUE)",
        "unname(crossprod(poly(na.omit(t)$X, 2), na.omit(t)$Y))", "sum(ifelse(is.na(t$X), mean(t$X, na.rm = TRUE), t$X))"],
    "one seed": [
        "{ set.seed(seed); sum(sample(t$X, replace = TRUE), na.rm = TRUE) }", "{ set.seed(42); rnorm(3) }",
        "{ base::set.seed(seed + 1); sum(t$X, rnorm(sum(is.na(t$X)), K), na.rm = TRUE) }"],
    "earlier call": ["sum(t$X > get0('vID', state, ifnotfound = 0), na.rm = TRUE)", "sum(t$X, na.rm = TRUE) * count(ID)"],
    "never equal": ["sum(t$died == 'yes', na.rm = TRUE)", "sum(t$X['Drug' == t$G], na.rm = TRUE)", "sum(t$stage %in% 3:4)"],
}

PYTHON_START = '''import random, demofl, numpy as np, pandas as pd
state, cache, counts = {}, {}, {}

def cached(key, compute):
    if key not in cache:
        cache[key] = compute()
    return cache[key]

def count(key):
    counts[key] = counts.get(key, 0) + 1
    return counts[key]

@demofl.summed
def choose(t, key, value):
    state[key] = value
    return len(t)
'''

R_START = '''state <- new.env()
cache <- list()
counts <- integer(1000)
cached <- function(key, value) {
  if (is.null(cache[[paste(key)]])) cache[[paste(key)]] <<- value
  cache[[paste(key)]]
}
count <- function(key) counts[key %% 1000 + 1] <<- counts[key %% 1000 + 1] + 1L
choose <- summed(function(t, key, value) {
  state[[paste0("v", key)]] <- value
  nrow(t)
})
'''


class Draw(NamedTuple):
    number: int
    kind: Optional[str]
    """That of its slip, which is in the entry ``slip``."""
    entries: Dict[str, str]
    """The expressions by their names. The entry ``own`` is declared to be by site."""

    @property
    def name(self) -> str:
        return f"f{self.number}"


def draw(number: int, language: str) -> Draw:
    chance = random.Random(number)
    templates = PYTHON if language == "python" else R
    kind = KINDS[number // 2 % len(KINDS)] if number % 2 else None
    sources = {f"sum{index}": "correct" for index in range(chance.randint(1, 3))}
    if chance.random() < 0.2:
        sources["own"] = "by site"
    if kind is not None:
        sources["slip"] = kind
    entries = {}
    for name, source in sources.items():
        first, second = chance.sample(NUMBERS, 2)
        key = number if name == "slip" else -(10 * number + len(entries) + 1)
        words = {"X": first, "Y": second, "G": chance.choice(GROUPS), "K": chance.choice([3, 8]), "ID": key}
        entries[name] = _filled(chance.choice(templates[source]), words)
    return Draw(number, kind, entries)


def source_of(draws: List[Draw], language: str) -> str:
    if language == "python":
        return PYTHON_START + "".join(map(_in_python, draws))
    return R_START + "".join(map(_in_r, draws))


def _filled(template: str, words: Dict[str, object]) -> str:
    for word, value in words.items():
        template = template.replace(word, str(value))
    return template


def _in_python(function: Draw) -> str:
    entries = ", ".join(f"{name!r}: {expression}" for name, expression in function.entries.items())
    return f"\n@demofl.summed(by_site=['own'])\ndef {function.name}(t, beta, seed):\n    return {{{entries}}}\n"


def _in_r(function: Draw) -> str:
    entries = ", ".join(f"{name} = {expression}" for name, expression in function.entries.items())
    return f"{function.name} <- summed(by_site = 'own', function(t, beta, seed) list({entries}))\n"
