"""Declarations in Python, from the marks to a rehearsal's sites."""

import pandas as pd
import pytest

import demofl

SITES = """
import demofl

@demofl.released(
    max_rows=1, by=demofl.one_of("a b", "c"), model=demofl.formula, columns=demofl.column, arm=demofl.category, fold=demofl.one_of(1, 2),
    genes=demofl.plain_name("G[0-9]+"), beta=demofl.numbers(-1, 1, shape=(None, 2)), note=demofl.unchecked)
def echo(table, model="", free=0, **others):
    return {"model": model}
"""
SCHEMA = {"fields": [{"name": "x", "type": "number"}, {"name": "arm", "type": "string", "categories": ["drug", "q()"]}], "target": "x"}
TABLES = {name: pd.DataFrame({"x": range(20), "arm": "drug"}) for name in ["north", "east", "south"]}
ALLOWED = {
    "by": "a b", "model": "x~log(x)", "columns": ["x", "arm"], "arm": "drug", "fold": 2, "genes": ["G1"], "beta": [[0, 1]], "note": "q()",
    "free": pd.Series({"x": 1.5})}
REFUSED = {
    "by": "a", "model": "x ~ q()", "columns": ["x", "y"], "arm": "q()", "fold": 3, "genes": ["H1"], "beta": [[0, 2]], "free": "x",
    "other": 1}


def test_a_rehearsal_takes_only_the_declared_arguments(tmp_path, command_host, monkeypatch):
    if command_host:
        monkeypatch.setenv("DEMOFL", command_host.program)
    code = tmp_path / "code"
    code.mkdir()
    (code / "sites.py").write_text(SITES)
    job = {"schema": SCHEMA, "heartbeat": "9s", "progress": False, "max_calls": 1, "folder": tmp_path / "kept"}
    sites = demofl.open(TABLES, code, **job)
    try:
        for name, value in REFUSED.items():
            with pytest.raises(demofl.SiteFunctionError, match=f"'{name}'.*Nothing was sent") as caught:
                sites.echo(**{**ALLOWED, name: value})
            assert caught.value.faults == [("", "bad-arguments")]
        assert list(sites.echo(**ALLOWED)["model"]) == ["x ~ log(x)"] * 3
    finally:
        sites.detach()
    with demofl.open(TABLES, code, job=1, **job) as resumed:
        assert len(resumed.echo(**ALLOWED)) == 3


@pytest.mark.parametrize("declared", [{"table": demofl.column}, {"bye": demofl.column}, {"by": "sex"}, {"by": demofl.numbers}])
def test_a_declaration_that_does_not_fit_its_function_is_refused(declared):
    with pytest.raises(TypeError, match=next(iter(declared))):
        demofl.summed(**declared)(lambda table, by: 1)
