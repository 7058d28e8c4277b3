"""demofl.open and service.open with the real program: totals beside pandas, and every mistake that a driver can meet."""

import _thread
import shutil
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import demofl
from demofl._command.history import Watcher
from harness.service import Service

NAMES = ["north", "east", "south"]
ARMS = ["control", "drug", "unused"]
SCHEMA = {
    "fields": [
        {"name": "id", "type": "string"}, {"name": "place", "type": "integer"}, {"name": "x", "type": "number"},
        {"name": "arm", "type": "string", "categories": ARMS}],
    "primaryKey": "id", "target": "x"}
JOB = {"schema": SCHEMA, "text_columns": ["id"], "heartbeat": "9s", "progress": False}


def table_of(place):
    rows = np.arange(20)
    return pd.DataFrame({
        "id": [f"CANARY-{place}-{row}" for row in rows], "place": place, "x": rows * place / 4,
        "arm": pd.Categorical.from_codes((rows % 4 < place).astype(int), ARMS)})


TABLES = {name: table_of(place) for place, name in enumerate(NAMES, 1)}


def faults_of(function, **arguments):
    with pytest.raises(demofl.SiteFunctionError) as caught:
        function(**arguments)
    return caught.value.faults


@pytest.fixture(scope="module")
def code(tmp_path_factory, command_host):
    """A driver talks to the program through its input, which the command host does not pass on."""
    folder = tmp_path_factory.mktemp("code")
    shutil.copy(Path(__file__).with_name("site_mistakes.py"), folder / "sites.py")
    with pytest.MonkeyPatch.context() as patch:
        if command_host:
            patch.setenv("DEMOFL", command_host.program)
        yield folder


@pytest.fixture(scope="module")
def sites(code):
    with demofl.open(TABLES, code, sample=table_of(0), **JOB) as opened:
        yield opened


def test_totals_equal_those_of_the_pooled_table(sites):
    pooled = pd.concat(TABLES.values()).groupby("arm", observed=False)["x"].agg(["size", "sum"])

    for _ in range(2):
        assert sites.by(column="arm").to_dict() == (pooled * [1, 2]).to_dict()


@pytest.mark.parametrize("mistake", ["none", "float", "integers", "order"])
def test_a_harmless_difference_at_one_site_gives_the_right_total(sites, mistake):
    total = sites.slip(mistake=mistake)

    assert type(total["n"]) is int and total["n"] == 3 and total["x"].to_dict() == {"a": 3, "b": 6}


@pytest.mark.parametrize("mistake, kind", [
    ("shape", "layout"), ("labels", "layout"), ("names", "layout"), ("nan", "not-finite"), ("infinity", "not-finite"),
    ("large", "overflow"), ("large integer", "overflow"), ("fraction", "not-integer"), ("text", "bad-result"), ("too many", "bad-result"),
    ("exception", "exception"), ("crash", "crashed")])
def test_a_mistake_at_one_site_fails_only_that_call(sites, mistake, kind):
    assert faults_of(sites.slip, mistake=mistake) == [("east", kind)]
    assert sites.slip(mistake="none")["n"] == 3


def test_a_groupby_on_identifiers_fails(sites):
    with pytest.raises(demofl.SiteFunctionError, match="taken from the sample: the value has 20 x 2 numbers labelled CANARY-0") as caught:
        sites.by(column="id")

    assert dict(caught.value.faults) == dict.fromkeys(NAMES, "layout")


def test_a_result_has_each_sites_versions(sites):
    sites.noise()

    python = ".".join(map(str, sys.version_info[:3]))
    assert sites.site_versions == dict.fromkeys(NAMES, {"Python": python, "numpy": np.__version__, "pandas": pd.__version__})


def test_sites_without_matching_rows_add_to_a_sum_but_fail_a_mean(sites):
    assert sites.older(statistic="sum") == TABLES["south"]["x"].sum()
    assert faults_of(sites.older, statistic="mean") == [("east", "not-finite"), ("north", "not-finite")]


def test_the_analysts_own_mistakes_reach_no_site(sites):
    with pytest.raises(demofl.SiteFunctionError, match=r"(?s)Traceback.*sites\.py.*KeyError"):
        sites.slip(mistake="exception", at=0)
    with pytest.raises(demofl.SiteFunctionError, match="missing a required argument: 'mistake'"):
        sites.slip()
    with pytest.raises(demofl.SiteFunctionError, match="32 MiB"):
        sites.slip(mistake=np.zeros(2**22 + 1))
    with pytest.raises(demofl.Error, match="The argument 'mistake' cannot be sent. A set"):
        sites.slip(mistake={1})
    with pytest.raises(TypeError, match="by name"):
        sites.slip("none")
    with pytest.raises(AttributeError, match="no site function '?slop.*slip, by"):
        sites.slop()


def test_a_stated_layout_replaces_the_sample(sites):
    example = {"n": 0.0, "x": pd.Series(0.0, ["b", "a"])}

    total = sites.call("slip", {"mistake": "fraction"}, returns=example)

    assert total["n"] == 3.5 and list(total["x"].items()) == [("b", 6), ("a", 3)]


def test_tiny_numbers_of_a_large_result_warn_until_they_are_scaled(sites):
    assert (sites.scaled(numbers=20_000, factor=1e-3) == 3 * (1e-3 / 3)).all()
    assert {found.severity for found in sites.diagnostics} <= {"note"}
    with pytest.warns(demofl.RunWarning) as caught:
        sites.scaled(numbers=20_000, factor=1e-20)

    assert [warning.message.code for warning in caught] == ["total-imprecise"]


def test_released_tables_have_each_sites_rows(sites):
    rows = {"north": {"rows": 2}, "east": {"rows": 0}, "south": {"rows": 1}}

    assert sites.call("first", by_site=rows).values.tolist() == [["north", "drug", 0], ["north", "control", 0.25], ["south", "drug", 0]]
    assert faults_of(sites.call, name="first", by_site={**rows, "north": {"rows": 3}}) == [("north", "too-many-rows")]
    del rows["south"]
    assert faults_of(sites.call, name="first", by_site=rows) == [("south", "no-site-arguments")]


def test_ctrl_c_cancels_a_call_that_hangs_and_leaves_the_job_open(sites, monkeypatch):
    monkeypatch.setattr(Watcher, "message", lambda line: _thread.interrupt_main() if "hanging" in line else None)

    with pytest.raises(KeyboardInterrupt):
        sites.slip(mistake="hang")

    assert sites.slip(mistake="none")["n"] == 3


def test_a_rehearsal_refuses_a_site_without_rows(code):
    with pytest.raises(demofl.Error, match="(?s)east.*persons") as caught, demofl.open(TABLES, code, where="place != 2", **JOB) as sites:
        sites.noise()
    assert not isinstance(caught.value, demofl.SiteFunctionError)
    with pytest.raises(TypeError, match="schema="):
        demofl.open(TABLES, code)


@pytest.fixture
def service(code, tmp_path, monkeypatch):
    """A service with three nodes, whose files are in the working folder."""
    monkeypatch.chdir(tmp_path)
    with Service() as service:
        service.start_server()
        for name, table in TABLES.items():
            table.to_csv(f"{name}.csv", index=False)
            node = demofl.join(service.address, f"{name}.csv", name=name, keys=name, code_python=sys.executable, stay=True, wait=False)
            service.enter_context(node)
        yield service


@pytest.mark.filterwarnings("ignore:.*the details are on the owner's page:demofl.RunWarning")
def test_a_job_on_a_service_keeps_its_limits_and_its_sites_secrets(service, code, capsys):
    job = {**JOB, "sites": NAMES, "sample": table_of(0), "max_calls": 7, "call_deadline": "2s"}
    with pytest.raises(ZeroDivisionError), service.analyst.open(code, **job) as sites:
        with ThreadPoolExecutor() as owners:
            list(owners.map(service.approve, NAMES))
        drawn = sites.noise()
        with pytest.raises(demofl.SiteFunctionError) as caught:
            sites.slip(mistake="exception")
        assert caught.value.faults == [("east", "exception")]
        assert faults_of(sites.slip, mistake="labels") == [("east", "layout")]
        assert faults_of(sites.slip, mistake="hang") == [("east", "timeout")]
        raise ZeroDivisionError
    printed = capsys.readouterr().err
    assert "add job=1." in printed and "CANARY" not in printed + str(caught.value)

    with pytest.raises(demofl.Error, match="(?i)another driver"), service.analyst.open(code, job=1, **job) as first:
        assert first.noise() == drawn and first.noise() != drawn
        second = service.analyst.open(code, job=1, **job)
        assert second.slip(mistake="none")["n"] == 3
        first.noise()
    with second:
        TABLES["east"].assign(x=1).to_csv("east.csv", index=False)
        assert faults_of(second.noise) == [("east", "data-changed")]
        TABLES["east"].to_csv("east.csv", index=False)
        second.noise()  # the failed call again, for which no site is charged twice
        assert dict(faults_of(second.noise)) == dict.fromkeys(NAMES, "limit")

    assert service.analyst.job(1).state == "succeeded"
    holders = [file for file in service.server_folder.rglob("*") if file.is_file() and b"CANARY-2" in file.read_bytes()]
    assert holders == []
