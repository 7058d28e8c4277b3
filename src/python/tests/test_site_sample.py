"""The trial on the analyst's sample warns of mistakes that give a wrong total without an error, and of nothing else."""

import collections
import types

import numpy as np
import pandas as pd
import pytest

from demofl._site_functions import cell_order
from demofl._site_functions.sample_checks import SampleChecks
from demofl._site_functions.value_file import Column, Kind, Table

ROWS = 300
STAGES = ["I", "II", "III"]


def codes_of(function, **arguments):
    """Like the rows drawn from a schema, these have every category equally often."""
    random = np.random.default_rng(1)
    checks = SampleChecks(Table(ROWS, [
        Column("age", Kind.NUMBER, random.uniform(20, 90, ROWS)),
        Column("died", Kind.BOOLEAN, random.permutation(ROWS) % 2.0),
        Column("arm", Kind.CATEGORY, random.permutation(ROWS) % 2.0, ["control", "drug"]),
        Column("stage", Kind.CATEGORY, random.permutation(ROWS) % 3.0, STAGES)]))
    checks.run("f", function, arguments, is_summed=True)
    return [warning["code"] for warning in checks.warnings]


@pytest.fixture(autouse=True)
def same_draws_on_every_machine(monkeypatch):
    monkeypatch.setattr(cell_order, "_CPU_SECONDS", 60)
    monkeypatch.setattr(cell_order, "_DRAWS", 8)


def evaluate(table, expression):
    return eval(expression, {"t": table, "np": np, "pd": pd, "collections": collections, "STAGES": STAGES})


@pytest.mark.parametrize("expression", [
    "(t['died'] == 'yes').sum()", "t.died.ne('no').sum()", "t.died.isin(['yes', 'y']).sum()", "t.died.map({'yes': 1, 'no': 0}).sum()",
    "len(t.query('died == \"yes\"'))", "t.died.value_counts().get('yes', 0)", "(t[['died']] == 'yes').sum()", "(t.arm == 'Drug').sum()",
    "(t.stage == 2).sum()", "t.groupby('died').size().reindex(['no', 'yes'], fill_value=0)"])
def test_a_comparison_that_no_row_can_meet_warns(expression):
    assert codes_of(evaluate, expression=expression) == ["never-equal"]
    assert not hasattr(pd.Series.isin, "__wrapped__")


def test_a_comparison_outside_pandas_warns_unless_the_column_is_converted():
    def array(table):
        died = table["died"].to_numpy().astype(object)
        return np.sum(died == 1) + sum(row.died == "yes" for row in table.itertuples())

    def variable(table):
        died = table["died"].values
        return np.sum(died == "yes")

    def converted(table):
        table["died"] = np.where(table["died"], "yes", "no")
        return np.sum(table["died"].values == "yes")

    assert codes_of(array) == ["never-equal"] and codes_of(converted) == []
    with np.testing.suppress_warnings() as quiet:
        quiet.filter(FutureWarning)  # only older versions of NumPy say anything
        assert codes_of(variable) == ["never-equal"]


def test_a_comparison_of_another_table_or_an_argument_is_silent():
    def recoded(table):
        return table.assign(died=np.where(table["died"], "yes", "no"))

    def other_name(table):
        labelled = table.replace({"died": {0: "no", 1: "yes"}})
        return np.sum(labelled["died"].values == "yes")

    def replaced(table):
        table = recoded(table)
        return np.sum(table["died"].values == "yes")

    def argument(table, profile):
        return len(table) if profile["died"] == "yes" else 0

    assert codes_of(other_name) == codes_of(replaced) == codes_of(argument, profile={"died": "yes"}) == []


def test_a_function_that_waits_long_is_not_run_again(monkeypatch):
    runs = []
    monkeypatch.setattr(cell_order, "time", types.SimpleNamespace(process_time=lambda: 0, monotonic=lambda: 20 * len(runs)))

    codes_of(lambda table: runs.append(1) or len(table))

    assert len(runs) == 1


@pytest.mark.parametrize("expression", [
    "t.stage.value_counts().values", "t.died.value_counts().to_numpy()", "t.stage[t.age > 50].value_counts().tolist()",
    "pd.Series(t.stage.value_counts().values, STAGES)", "dict(zip(['alive', 'dead'], t.died.value_counts()))",
    "t.groupby('died', sort=False).age.sum().values", "list(collections.Counter(t.stage).values())",
    "{'n': len(t), 'bins': pd.cut(t.age, [0, 45, 65, 99]).value_counts().values}", "np.sort(t.groupby('arm', observed=False).age.sum())"])
def test_an_order_that_depends_on_the_rows_warns(expression):
    assert codes_of(evaluate, expression=expression) == ["order-by-site"]


@pytest.mark.parametrize("expression", [
    "{'stages': t.stage.value_counts(), 'died': t.died.value_counts(), 'fixed': t.stage.value_counts().sort_index().values}",
    "[(t.died == 1).sum(), t.stage.isin(['III', 'IV']).sum(), (t.died.map({0: 'no', 1: 'yes'}) == 'yes').sum(), (t.arm == 'drug').sum()]",
    "(t.arm.cat.add_categories('none').fillna('none') == 'none').sum() + (t[['arm', 'age']] == 'drug').values.sum()",
    "np.bincount(np.random.default_rng(len(t)).choice(t.died.astype(int), len(t)))",
    "np.bincount(np.random.default_rng(3).choice(t.died.astype(int), len(t)))",
    "{'folds': np.bincount(np.arange(len(t)) % 2), 'halves': np.bincount(t.age > t.age.median()), 'sites': 1, 'n': len(t)}",
    "np.linalg.eigvalsh(np.cov(t[['age', 'died']].T))", "t.set_index('age', verify_integrity=True).died.sum()"])
def test_correct_use_is_silent(expression):
    assert codes_of(evaluate, expression=expression) == []


def test_a_function_is_tried_again_only_for_other_texts():
    checks = SampleChecks(Table(2, [Column("x", Kind.NUMBER, np.array([1.0, 2.0]))]))
    runs = []
    counts = []
    for column, beta in [("x", 1.0), ("x", 2.0), ("y", 2.0)]:
        runs.clear()
        checks.run("f", lambda table, **_: runs.append(1) or len(table), {"column": column, "beta": beta}, is_summed=True)
        counts.append(len(runs))

    assert counts[0] == counts[2] > 1 and counts[1] == 1
