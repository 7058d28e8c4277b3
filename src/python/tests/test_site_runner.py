"""The process that runs site functions, as a node speaks to it."""

import os
import subprocess
import sys

import pytest

import demofl
from demofl._site_functions import value_file, values
from demofl._site_functions.arrays import array_of

SITES = """
import sys, demofl
from lengths import length

@demofl.summed(by_site="heavy")
def measure(path, factor):
    print("read", repr(sys.stdin.read()), end="")
    return {"length": length(path) * factor, "heavy": len({"torch", "pandas"} & set(sys.modules))}

@demofl.summed
def leave(path):
    sys.exit("no more")

@demofl.released(max_rows=7)
def own(path):
    return {"path": path, "estimate": None}

def unmarked(path):
    return 1
"""


@pytest.fixture
def ask(tmp_path):
    """Sends a request, and gives the reply and the log."""
    (tmp_path / "code").mkdir()
    (tmp_path / "code/sites.py").write_text(SITES)
    (tmp_path / "code/lengths.py").write_text("length = len")
    command = [sys.executable, "-m", "demofl._site_functions", "code", "."]
    environment = {"PYTHONPATH": os.path.dirname(demofl.__path__[0])}
    with subprocess.Popen(command, cwd=tmp_path, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as runner:
        def send(**request):
            value_file.write(tmp_path / "request", {"siteKey": array_of(1), **request})
            print(file=runner.stdin, flush=True)
            log = ""
            for line in runner.stdout:
                if line == "demofl-reply\n":
                    return values.python_of(value_file.read(tmp_path / "reply")), log
                log += line
            pytest.fail(log)

        yield send
    assert runner.returncode == 0 and sorted(os.listdir(tmp_path / "code")) == ["lengths.py", "sites.py"]


def test_the_runner_calls_only_marked_functions_and_outlives_their_faults(ask):
    def call(function, kind="summed", **arguments):
        return ask(op="call", function=function, kind=kind, arguments=values.arguments_of(arguments), layout=None)

    listed, _ = ask(op="load", table=None, path="abc")

    assert [list(function.values()) for function in listed["functions"]] == [
        ["measure", "summed", 0, ["heavy"], [{"name": "factor"}]], ["leave", "summed", 0, [], []], ["own", "released", 7, [], []]]
    assert [call(name)[0]["fault"] for name in ("unmarked", "own", "measure")] == ["unknown-function", "unknown-function", "bad-arguments"]
    left, _ = call("leave")
    assert left["fault"] == "exception" and "SystemExit: no more" in left["detail"] and left["detail"].count("File ") == 1
    assert call("measure", factor=2) == ({"result": {"length": 6, "heavy": 0}}, "read ''\n")
    assert call("own", "released")[0]["result"].fillna(-1).values.tolist() == [["abc", -1]]


def test_a_function_has_one_mark_and_stays_callable():
    function = demofl.summed(lambda table: len(table))

    assert function("abc") == 3
    with pytest.raises(TypeError, match="either summed or released"):
        demofl.released(function)
    with pytest.raises(ValueError, match="positive integer"):
        demofl.released(max_rows=0)
    with pytest.raises(TypeError, match="names of entries"):
        demofl.summed(by_site=[1])


def test_every_exported_name_exists_and_none_hides_open():
    names = {}
    exec("from demofl import *", names)

    assert set(demofl.__all__) <= set(dir(demofl)) and "open" not in names and demofl.open is not open


def test_a_functions_declarations_reach_the_node(ask, tmp_path):
    (tmp_path / "code/sites.py").write_text("import demofl\n@demofl.summed(x=demofl.formula)\ndef f(path, x, y=0): return 1")
    (function,) = ask(op="load", table=None, path="p")[0]["functions"]
    assert [(parameter["name"], parameter.get("kind")) for parameter in function["parameters"]] == [("x", "formula"), ("y", None)]
