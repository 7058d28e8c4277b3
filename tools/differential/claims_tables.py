"""The README's claims about studies, exact fits and trees, on its synthetic trial."""

import pathlib
import re
import threading

import numpy as np
import pandas as pd
from claims_sites import README, readme_block
from harness.service import FOUR_SITES, SITES, finish
from harness.waiting import wait_for
from scipy.special import expit
from sklearn.linear_model import LogisticRegression
from sklearn.metrics import brier_score_loss, roc_auc_score
from sklearn.preprocessing import scale
from table_formats import FORMATS, HAS_PARQUET

import demofl
from demofl._command.program import ask


def cox(federation):
    """The README's formula gives the README's table from three formats, once the owners allow that kind of query."""
    files = _export(_trial(), ["csv", "excel", "sqlite"])
    formula = re.search("\nformula: (.*)", README.read_text())[1]
    federation.start_server()
    for name in SITES:
        federation.start_node(name, f"--data={files[name]}")
    job = federation.analyst.submit(task="cox", schema="schema.json", formula=formula)
    try:
        finish(job)
    except demofl.Error as error:
        assert "has not allowed 'cox'" in str(error), f"the job ends for another reason: {error}"
    else:
        raise AssertionError("the sites answer without their owners' consent")

    for name in SITES:
        federation.kill(name)
        federation.start_node(name, f"--data={files[name]}", "--allow=cox")
    report = (finish(job).folder / "result.txt").read_text()
    assert readme_block("text") in report, report


def study(federation):
    """A plan is answered once every owner has approved it, and equals pandas and scikit-learn on the pooled rows."""
    tables = _trial()
    files = _export(tables, ["parquet", "excel", "sqlite"])
    if not HAS_PARQUET:
        print("  pyarrow is missing, so CSV stands in for Parquet")
    federation.start_server()
    for name in SITES:
        federation.start_node(name, f"--data={files[name]}")
    questions = {
        "baseline": {"task": "table-one", "by": "arm", "columns": ["age", "stage"]},
        "model": {"task": "regression", "formula": "died ~ arm + age"},
        "score": {"task": "validate", "outcome": "died", "score": "0.04 * age - 3", "score-type": "link"}}
    job = federation.analyst.submit(task="study", schema="schema.json", sites=SITES, questions=questions)
    for name in SITES[:-1]:
        federation.approve(name)
    federation.await_approval_of(job, SITES[-1])
    assert not federation.events(job, "round"), "a question is answered before the plan is approved"
    federation.approve(SITES[-1])
    answers = finish(job).questions

    rows = pd.concat(tables.values(), ignore_index=True)
    died = rows.died == "yes"
    ages = answers["baseline"]["numbers"].set_index("group").loc[["control", "drug"], ["n", "mean", "sd"]]
    np.testing.assert_allclose(ages, rows.groupby("arm").age.agg(["count", "mean", "std"]), rtol=1e-6)
    stages = answers["baseline"]["categories"].pivot(index="category", columns="group", values="n")
    np.testing.assert_array_equal(stages[["control", "drug"]], pd.crosstab(rows.stage, rows.arm))

    fit = LogisticRegression(C=1e12, solver="newton-cg", tol=1e-8).fit(np.column_stack([rows.arm == "drug", rows.age]), died)
    np.testing.assert_allclose(answers["model"]["coefficients"].coefficient, [*fit.intercept_, *fit.coef_[0]], rtol=1e-5)

    risk = expit(0.04 * rows.age - 3)
    measures = answers["score"]["measures"].set_index("measure").estimate
    np.testing.assert_allclose(measures["Brier score"], brier_score_loss(died, risk), rtol=1e-5)
    np.testing.assert_allclose(measures["AUC"], roc_auc_score(died, risk), atol=1e-3)  # it is computed from binned scores


def fit_waits(federation):
    """An exact fit waits for a lost site, although the other three would suffice for a sum. It equals scikit-learn's pooled fit."""
    tables = _four_tables()
    result = _lose_a_site(federation, tables, [], model="linear")
    rows = pd.concat(tables.values(), ignore_index=True)
    features = scale(rows[["age", "days"]])
    fit = LogisticRegression(tol=1e-10).fit(features, rows.died)
    np.testing.assert_allclose(result.predict(rows)["probability yes"], fit.predict_proba(features)[:, 1], atol=1e-4)


def trees_wait(federation):
    """Trees wait for a lost site, although the other three would suffice for a sum. They equal those of a job without the loss."""
    keys = {"task": "trees", "rounds": 3}
    result = _lose_a_site(federation, _four_tables(), ["--allow=trees"], **keys)
    undisturbed = finish(federation.analyst.submit(schema="schema.json", parties=len(FOUR_SITES), **keys))
    assert result.model_path.read_text() == undisturbed.model_path.read_text(), "the trees differ"


def _lose_a_site(federation, tables, options, **keys):
    """Kills a site that does not lead after the job's second round, and starts it again when the job says that it waits."""
    files = _export(tables, ["csv"] * len(tables))
    federation.start_server()
    links = {name: federation.new_link() for name in tables}
    stalled = set()
    killed = threading.Event()

    def stall(name):
        if not killed.is_set() and len(federation.events(job, "round")) >= 2 and name not in federation.leaders():
            stalled.add(name)
            killed.wait()

    job = federation.analyst.submit(schema="schema.json", parties=len(tables), **keys)
    for name, link in links.items():
        link.before_upload = lambda name=name: stall(name)
        federation.start_node(name, f"--data={files[name]},test=0", *options, link=link)
    (lost,) = wait_for(lambda: stalled, "a site in the third round")
    federation.kill(lost)
    killed.set()
    federation.await_event(job, "waitingForParties")
    assert job.state == "running"
    committed = len(federation.events(job, "round"))
    federation.restart(lost)
    result = finish(job)
    parties = [row["intersection"] for row in federation.events(job, "round")]
    assert len(parties) > committed and set(parties) == {len(tables)}, f"the rounds have {parties} sites"
    print(f"  it waits after {committed} of {len(parties)} rounds")
    return result


def _trial():
    """The sites' tables. The schema is drafted as in the README."""
    ask("data", "example", "trial", "--out=trial")
    ask("data", "describe", "trial/north.csv", "--target=died", "--out=schema.json")
    return {name: pd.read_csv(f"trial/{name}.csv") for name in SITES}


def _four_tables():
    """The trial's complete numeric columns, so that the reference needs no encoding, with North's rows dealt to two sites."""
    ask("data", "example", "trial", "--out=trial")
    tables = {name: pd.read_csv(f"trial/{name}.csv")[["age", "days", "died"]] for name in SITES}
    north = tables["north"]
    north.to_csv("draft.csv", index=False)
    ask("data", "describe", "draft.csv", "--target=died", "--out=schema.json")
    return {**tables, "north": north[:200], "west": north[200:]}


def _export(tables, formats):
    pathlib.Path("tables").mkdir()
    return {name: FORMATS[form](rows, pathlib.Path("tables", name)) for (name, rows), form in zip(tables.items(), formats)}
