"""The runner's part in finding mistakes that give a wrong total without an error. It must hold with pandas 1, 2 and 3."""

import random
import sys

import numpy as np
import pandas as pd
import pytest

from demofl import functions
from demofl._site_functions import values
from demofl._site_functions.arrays import array_of
from demofl._site_functions.comparisons import Comparisons
from demofl._site_functions.runner import Runner
from demofl._site_functions.tables import frame_of
from demofl._site_functions.value_file import Column, Kind, Table

ROWS = 300
STAGES = ["I", "II", "III"]
SAMPLE = Table(ROWS, [
    Column("age", Kind.NUMBER, np.linspace(20, 90, ROWS)),
    Column("died", Kind.BOOLEAN, np.arange(ROWS) % 2.0),
    Column("arm", Kind.CATEGORY, np.arange(ROWS) // 2 % 2.0, ["control", "drug"]),
    Column("stage", Kind.CATEGORY, np.arange(ROWS) % 3.0, STAGES)])
IGNORES_CHAINS = int(pd.__version__.split(".")[0]) >= 3


def codes_of(function, **arguments):
    comparisons = Comparisons(SAMPLE)
    with comparisons.watching(function):
        function(frame_of(SAMPLE).copy(), **arguments)
    return ["never-equal" for _ in comparisons.found]


@pytest.fixture
def load(tmp_path, monkeypatch):
    """Loads a function f with this body in a runner of this process, and gives a function that calls it."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setattr(functions, "_site_key", 0)

    def load(body, start="", is_sample=True):
        (tmp_path / "helper.py").write_text("seen = []")
        imports = "import demofl, helper, os, random, tempfile, numpy as np, pandas as pd"
        (tmp_path / "sites.py").write_text(f"{imports}\n{start}\n@demofl.summed\ndef f(t):\n    {body}\n")
        runner = Runner()
        assert "functions" in runner.answer(
            {"op": "load", "siteKey": array_of(1), "table": SAMPLE, "path": None, "isSample": array_of(is_sample)})

        def call(op="call", salt=None, key=1, salted=None):
            request = {"op": op, "function": "f", "kind": "summed", "arguments": {}, "layout": None, "saltedSeeds": salted}
            numbers = {"salt": salt, "siteKey": key}
            reply = runner.answer({**request, **{name: None if number is None else array_of(number) for name, number in numbers.items()}})
            return values.python_of({**reply, "result": reply.get("result", {}).get("")})

        return call

    yield load
    for name in ("sites", "helper"):
        sys.modules.pop(name, None)


def evaluate(table, expression):
    return eval(expression, {"t": table, "np": np, "pd": pd})


@pytest.mark.parametrize("expression", [
    "(t['died'] == 'yes').sum()", "t.died.ne('no').sum()", "t.died.isin(['yes', 'y']).sum()", "t.died.map({'yes': 1, 'no': 0}).sum()",
    "len(t.query('died == \"yes\"'))", "t.died.value_counts().get('yes', 0)", "(t[['died']] == 'yes').sum()", "(t.arm == 'Drug').sum()",
    "(t.stage == 2).sum()", "t.groupby('died').size().reindex(['no', 'yes'], fill_value=0)"])
def test_a_comparison_that_no_row_can_meet_is_found(expression):
    assert codes_of(evaluate, expression=expression) == ["never-equal"]
    assert not hasattr(pd.Series.isin, "__wrapped__")


@pytest.mark.filterwarnings("ignore::FutureWarning")  # only older versions of NumPy say anything
def test_a_comparison_outside_pandas_is_found_unless_the_column_is_converted():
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
    assert codes_of(variable) == ["never-equal"]


def test_an_event_coded_as_two_and_a_category_outside_pandas_are_found():
    def event(table):
        return (table["died"] == 2).sum()

    def category(table):
        return np.sum(table["arm"].values == "Drug")

    assert codes_of(event) == codes_of(category) == ["never-equal"]


def test_a_comparison_of_recoded_columns_is_silent():
    def shifted(table):
        status = table["died"].to_numpy().copy()
        status += 1
        return np.sum(status == 2)

    def in_a_loop(table):
        for name in ["died"]:
            table[name] = table[name] + 1
        return np.sum(table["died"] == 2)

    def in_place(table):
        table.replace({"died": {1: 2}}, inplace=True)
        return np.sum(table["died"] == 2)

    assert codes_of(shifted) == codes_of(in_a_loop) == codes_of(in_place) == []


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


@pytest.mark.parametrize("expression", [
    "[(t.died == 1).sum(), t.stage.isin(['III', 'IV']).sum(), (t.died.map({0: 'no', 1: 'yes'}) == 'yes').sum(), (t.arm == 'drug').sum()]",
    "(t.arm.cat.add_categories('none').fillna('none') == 'none').sum() + (t[['arm', 'age']] == 'drug').values.sum()"])
def test_a_comparison_that_a_row_can_meet_is_silent(expression):
    assert codes_of(evaluate, expression=expression) == []


@pytest.mark.parametrize("body", [
    "helper.seen.append(1); return len(helper.seen)",
    "f.calls = getattr(f, 'calls', 0) + 1; return f.calls",
    "os.environ['CALLS'] = os.environ.get('CALLS', '') + '.'; return len(os.environ['CALLS'])",
    "tempfile.mkdtemp(); return len(os.listdir(tempfile.gettempdir()))"])
def test_a_trial_neither_sees_nor_changes_the_state_of_the_calls(load, body, monkeypatch, tmp_path_factory):
    monkeypatch.setenv("CALLS", "")
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path_factory.mktemp("empty")))
    call = load(body)

    assert [call(op)["result"] for op in ("call", "call", "try", "try", "call")] == [1, 2, 1, 1, 3]


def test_a_trial_has_an_empty_workspace(load, monkeypatch, tmp_path_factory):
    monkeypatch.setenv("DEMOFL_WORKSPACE", str(tmp_path_factory.mktemp("workspace")))
    call = load("tempfile.mkdtemp(dir=demofl.workspace()); return len(os.listdir(demofl.workspace()))")

    assert [call(op)["result"] for op in ("call", "call", "try", "try", "call")] == [1, 2, 1, 1, 3]


def test_trials_draw_afresh_from_the_global_generators(load):
    call = load("return [np.random.rand(), random.random()]")

    first, second = (call("try")["result"] for _ in range(2))

    assert (first != second).all() and call()["result"].tolist() == [np.random.RandomState(0).rand(), random.Random(0).random()]


@pytest.mark.parametrize("draw", [
    "np.random.default_rng(seed=7).random()", "np.random.Generator(np.random.PCG64(7)).random()", "np.random.seed(7) or np.random.rand()",
    "t.age.sample(9, random_state=7).sum()", "random.Random(7).random()", "random.seed(7) or random.random()"])
def test_a_trial_finds_a_seed_and_can_replace_it(load, draw):
    call = load(f"return {draw}")

    watched = call("try", salt=0)

    assert watched["seeds"] == ["7"] and list(watched["ownSeeds"]) == ([] if "random_state" in draw else ["7"])
    assert call()["result"] == watched["result"] != call("try", salt=1)["result"]
    assert call("try", salt=1, salted=["8"])["result"] == watched["result"] != call("try", salt=1, salted=["7"])["result"]


def test_watched_generators_keep_their_classes(load):
    call = load("return isinstance(np.random.mtrand._rand, np.random.RandomState) and Own(3).own", "class Own(random.Random): own = 5")

    assert call("try", salt=0)["result"] == 5


def test_a_sites_generator_follows_from_the_seed_and_the_site(load):
    call = load("return demofl.rng(7.0).random()", is_sample=False)

    assert call(key=1)["result"] == np.random.default_rng(np.random.SeedSequence(7, spawn_key=[1])).random() != call(key=2)["result"]
    for seed in (None, -1, 0.5, "7", float("nan")):
        with pytest.raises(ValueError, match="not negative"):
            functions.rng(seed)


@pytest.mark.parametrize("is_sample", [True, False])
@pytest.mark.parametrize("statement", [
    "t[t.age > 50]['age'] = 0", "t.loc[t.age > 50]['age'] += 1", "t[['age', 'died']].fillna(0, inplace=True)"])
def test_a_chained_assignment_without_effect_is_a_fault(load, statement, is_sample):
    call = load(f"warnings.simplefilter('ignore'); {statement}; return 1", "import warnings", is_sample)

    for _ in range(2):
        reply = call()
        assert reply["fault"] == "chained-assignment" and "sites.py:5, `" in reply["detail"] and statement in reply["detail"]


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("statement", ["t['age'].clip(upper=0, inplace=True)", "t.age[t.age > 0] = 0", "t['age'].loc[t.age > 0] = 0"])
def test_a_chained_assignment_that_only_earlier_pandas_applies_warns_there(load, statement):
    reply = load(f"{statement}; return t.age.sum()")()

    if IGNORES_CHAINS:
        assert reply["fault"] == "chained-assignment"
    else:
        assert reply["result"] == 0 and [warning["code"] for warning in reply["warnings"]] == ["chained-assignment"]


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("statement", [
    "t['age'] = t['age'].fillna(0); t.loc[t.age > 50, 'age'] += 1; t['age'] *= 2",
    "t.fillna({'age': 0}, inplace=True); t.replace({'died': {1: 2}}, inplace=True); t.dropna(inplace=True)",
    "old = t[t.age > 50]; old['z'] = 1; old.sort_values('age', inplace=True)", "parts = {'old': t[t.age > 50]}; parts['old']['z'] = 1",
    "ages = t['age']; ages.fillna(0, inplace=True)", "t[['age']].dropna().clip(0, 1).mask(lambda x: x > 0).reset_index()"])
def test_an_assignment_in_one_step_is_silent(load, statement):
    reply = load(f"{statement}; return 1")()

    assert reply["result"] == 1 and reply["warnings"] == []
