"""Draws studies that break an assumption of their model, each beside a sound twin. The reference is a statistician's choice in R.

A broken draw must end right, or be refused or warned of for its own reason. A sound one must end right, and without any warning.
"""

import collections
import dataclasses
import json

import numpy as np
import pandas as pd

from study_reference import TOLERANCE, flattened
from study_sites import Refusal, ask_sites

SITES = 3
VERDICTS = ("right", "refused", "warned", "failed")


@dataclasses.dataclass
class Case:
    """`call` gives R's values for the last row of `paths`. A refusal or warning with the words `excuse` may replace them.

    The first `online` sites have a node, and the server's roster lists the first `members`.
    """

    rows: pd.DataFrame
    keys: dict
    call: str
    excuse: str = ""
    required_warning: str = ""
    paths: tuple = ("coefficients:coefficient", "coefficients:std. error")
    online: int = SITES
    members: int = 0


def _cohort(random):
    size = random.integers(300, 700)
    x = random.integers(0, 2, size)
    time = 1 + random.exponential(12 * np.exp(-random.uniform(0.3, 1) * x)).astype(int)
    return pd.DataFrame({
        "site": random.integers(0, SITES, size), "x": x, "entry": random.integers(0, 40, size), "time": np.minimum(time, 25),
        "event": ((time < 25) & (random.random(size) < 0.8)).astype(int)})


def matched_sets(random, is_broken):
    size = random.choice([2, 2, 3, 5, 11, 21])
    sets = random.integers(60, 150)
    group = np.repeat(np.arange(sets), size)
    case = (np.arange(len(group)) % size == 0).astype(int)
    x = (random.logistic(size=len(group)) < random.normal(size=sets)[group] + case).astype(int)
    rows = pd.DataFrame({"site": group % SITES, "set": group, "case": case, "x": x})
    conditional = "clogit(case ~ x + strata(set))"
    if is_broken:
        return Case(rows, {"task": "regression", "formula": "case ~ x + strata(factor(set))"}, conditional, "small strata")
    if random.random() < 0.5:
        return Case(rows, {"task": "cox", "formula": "Surv(2 - case, case) ~ x + strata(factor(set))"}, conditional)
    return Case(
        _cohort(random), {"task": "regression", "formula": "event ~ x + strata(I(entry > 20))"},
        "glm(event ~ x + interaction(site, entry > 20), binomial, epsilon = 1e-14)")


def spanning_groups(random, is_broken):
    rows = _cohort(random)
    count = random.integers(20, 40)
    group = random.integers(0, count, len(rows))
    rows = rows.assign(district=[f"district {number}" for number in group], x=random.normal(size=count)[group].round(3))
    rows["time"] += random.integers(0, 10, count)[group]
    if not is_broken:
        rows["site"] = group % SITES
    terms = f"x + cluster({'district' if is_broken else 'site:district'})"
    districts = rows.district.nunique()
    warning = f"only {districts} groups" if districts < 30 and not is_broken else ""
    if random.random() < 0.5:
        call = "clustered(lm(time ~ x), district)"
        return Case(rows, {"task": "regression", "formula": f"time ~ {terms}"}, call, "may span sites", required_warning=warning)
    call = "coxph(Surv(time, event) ~ x + strata(site), cluster = district)"
    return Case(rows, {"task": "cox", "formula": f"Surv(time, event) ~ {terms}"}, call, "may span sites", required_warning=warning)


def computed_times(random, is_broken):
    rows = _cohort(random)
    parts = random.choice([10, 12, 100, 365.25])
    origin = random.choice([60, 2020])
    rows = rows.assign(entry=origin + rows.entry / parts, exit=origin + (rows.entry + rows.time) / parts, time=rows.time / parts)
    if random.random() < 0.5:
        formula = f"Surv(entry, {'entry + time' if is_broken else 'exit'}, event) ~ x"
        return Case(rows, {"task": "cox", "formula": formula}, f"coxph({formula} + strata(site))")
    formula = f"Surv({'exit - entry' if is_broken else 'time'}, event) ~ factor(x)"
    call = f"c(survdiff({formula} + strata(site))$chisq, summary(survfit({formula}), 5.5 / {parts})$surv[2])"
    return Case(rows, {"task": "survival", "formula": formula, "times": f"5/{parts}"}, call, paths=("tests:statistic", "times:survival"))


def entry_equals_exit(random, is_broken):
    rows = _cohort(random)
    count = random.choice([1, 2, 30]) * is_broken
    rows["exit"] = rows.entry + rows.time * (rows.index >= count)
    formula = "Surv(entry, exit, event) ~ x"
    warning = f"'entry' equals 'exit' in {count} row" if is_broken else ""
    return Case(rows, {"task": "cox", "formula": formula}, f"coxph({formula} + strata(site))", required_warning=warning)


def large_weights(random, is_broken):
    rows = _cohort(random).assign(w=random.choice([5, 40, 1000]))
    transform = random.choice(["identity", "log"])
    keys = {"task": "cox", "formula": "Surv(time, event) ~ x", "ph-test": transform, "robust": random.choice(["true", "false"])}
    if is_broken:
        keys["weights"] = "w"
    call = f"cox.zph(coxph(Surv(time, event) ~ x + strata(site), eps = 1e-11), '{transform}')$table['GLOBAL', 'p']"
    return Case(rows, keys, call, "not valid with weights", paths=("proportional-hazards:p",))


def _model(random, rows, terms, **keys):
    """A linear, logistic or Cox model of these terms."""
    task, formula, call = random.choice([
        ("regression", f"time ~ {terms}", "lm({})"), ("regression", f"event ~ {terms}", "glm({}, binomial, epsilon = 1e-14)"),
        ("cox", f"Surv(time, event) ~ {terms}", "coxph({} + strata(site))")])
    return Case(rows, {"task": task, "formula": formula, **keys}, call.format(formula))


def unmeasured_column(random, is_broken):
    """One site lacks every value of a covariate. In the twin, as many are missing at all sites."""
    rows = _cohort(random)
    is_missing = rows.site == random.integers(SITES) if is_broken else random.random(len(rows)) < 1 / SITES
    rows["lactate"] = np.where(is_missing, np.nan, random.uniform(0.5, 6, len(rows)).round(1))
    return dataclasses.replace(_model(random, rows, "lactate + x"), required_warning="2 of the 3 sites" if is_broken else "")


def absent_site(random, is_broken):
    """The job names a fourth site, whose node never starts."""
    rows = _cohort(random)
    count = SITES + is_broken
    rows["site"] = random.integers(0, count, len(rows))
    case = _model(random, rows, "x", sites=",".join(f"site-{site}" for site in range(count)))
    return dataclasses.replace(case, excuse=f"lacks site-{SITES} (offline)")


def large_roster(random, is_broken):
    """The roster has more sites than the job needs, and the result must cover them all. Only the twin asks for that."""
    rows = _cohort(random)
    count = int(random.integers(SITES + 1, SITES + 3))
    rows["site"] = random.integers(0, count, len(rows))
    case = _model(random, rows, "x", parties=SITES, **({} if is_broken else {"sites": "all"}))
    return dataclasses.replace(case, online=count, members=count)


def repeated_visits(random, is_broken):
    """Each patient has several similar rows. The twin names them as clusters."""
    patients = _cohort(random)
    name = str(random.choice(["patient_id", "subject_id", "mrn"]))
    visits = random.integers(1, random.choice([3, 8]), len(patients))
    rows = patients.loc[patients.index.repeat(visits)].rename_axis(name).reset_index()
    rows["time"] += random.integers(0, 3, len(rows))
    terms = "x" if is_broken else f"x + cluster({name})"
    task, outcome, call = random.choice([
        ("regression", "time", f"clustered(lm(time ~ x), {name})"),
        ("cox", "Surv(time, event)", f"coxph(Surv(time, event) ~ x + strata(site), cluster = {name})")])
    return Case(rows, {"task": task, "formula": f"{outcome} ~ {terms}"}, call, "persons have several rows")


KINDS = (
    matched_sets, spanning_groups, computed_times, entry_equals_exit, large_weights, unmeasured_column, absent_site, repeated_visits,
    large_roster)


def _field_of(name, values):
    if pd.api.types.is_integer_dtype(values):
        return {"name": name, "type": "integer", "constraints": {"minimum": 0, "maximum": int(values.max())}}
    if pd.api.types.is_float_dtype(values):
        return {"name": name, "type": "number"}
    return {"name": name, "type": "string", "categories": sorted(set(values))}


def _ask(host, case, folder):
    table = case.rows.drop(columns="site")
    schema = folder / "schema.json"
    schema.write_text(json.dumps({"fields": [_field_of(name, values) for name, values in table.items()]}))
    files = [folder / f"site-{site}.csv" for site in range(case.online)]
    for site, file in enumerate(files):
        table[case.rows.site == site].to_csv(file, index=False)
    return ask_sites(host, folder / "run", {**case.keys, "schema": schema}, files, case.members)


def _judge(host, reference, case, is_broken, folder):
    """The verdict, and what it rests on."""
    def is_excused(text):
        return is_broken and case.excuse and case.excuse in text

    folder.mkdir(parents=True)
    case.rows.to_csv(folder / "pooled.csv", index=False)
    expected = reference.evaluate(folder / "pooled.csv", case.call)
    try:
        result = _ask(host, case, folder)
    except Refusal as refusal:
        return "refused" if is_excused(str(refusal)) else "failed", str(refusal)
    values = flattened(result)
    warnings = " ".join(result["warnings"])
    shown = np.array([values.get(path, [None])[-1] for path in case.paths], dtype=float)
    evidence = f"{shown}, and in R {expected}. {warnings}"
    has_due_warnings = case.required_warning in warnings if case.required_warning else not warnings
    if has_due_warnings and np.allclose(shown, expected, rtol=TOLERANCE):
        return "right", evidence
    return "warned" if is_excused(warnings) else "failed", evidence


def check_assumptions(host, reference, seeds, folder):
    """Prints the failures and the counts, and returns whether the test has passed."""
    counts = collections.defaultdict(collections.Counter)
    for seed in seeds:
        for number, kind in enumerate(KINDS):
            for is_broken in (True, False):
                name = f"{kind.__name__.replace('_', ' ')}, {'broken' if is_broken else 'sound'}"
                case = kind(np.random.default_rng([seed, 13, number]), is_broken)
                verdict, evidence = _judge(host, reference, case, is_broken, folder / f"{seed}-{kind.__name__}-{int(is_broken)}")
                counts[name][verdict] += 1
                if verdict == "failed":
                    print(f"seed {seed}, {name}: failed: {case.keys['formula']}\n  {evidence}")
                    print(f"  scripts/differential studies --assumptions --first {seed} --draws 1 --keep FOLDER", flush=True)
    for name, verdicts in counts.items():
        print(f"{name}: {', '.join(f'{verdicts[verdict]} {verdict}' for verdict in VERDICTS)}")
    return not any(verdicts["failed"] for verdicts in counts.values())
