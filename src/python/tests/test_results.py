"""Results and hosted trainers, without the program."""

import json
import sys
from concurrent.futures import ThreadPoolExecutor

import grpc
import numpy as np
import pytest

import demofl
from conftest import Caller
from demofl._command.settings import job_arguments, save_start
from demofl._serving.hosting import Host
from demofl.arrays import FunctionTrainer


@pytest.fixture(autouse=True)
def without_pandas(monkeypatch):
    monkeypatch.setitem(sys.modules, "pandas", None)


def test_tables_are_lists_and_the_page_is_sandboxed(tmp_path):
    (tmp_path / "result.json").write_text(json.dumps({"tables": [{"name": "t", "columns": ["a", "b"], "rows": [[1, None]]}]}))
    (tmp_path / "result.html").write_text('"></iframe><script>1</script>')

    result = demofl.Result(tmp_path)

    assert result["t"] == [{"a": 1, "b": None}]
    assert "<script>" not in result._repr_html_() and 'sandbox="allow-same-origin allow-downloads"' in result._repr_html_()
    with pytest.raises(KeyError, match="this result has t"):
        result["u"]


def test_a_plans_tables_are_reached_by_question(tmp_path):
    table = {"name": "t", "columns": ["a"], "rows": [[1]]}
    questions = {"good": {"tables": [table], "failure": None}, "bad": {"tables": [], "failure": "too few rows"}}
    (tmp_path / "result.json").write_text(json.dumps({"questions": questions, "tables": [{**table, "name": "good-t"}]}))

    result = demofl.Result(tmp_path)

    assert result["good"]["t"] == result["good-t"] == [{"a": 1}]
    assert list(result.questions) == ["good"]
    with pytest.raises(KeyError, match="'bad' failed: too few rows"):
        result["bad"]


def test_figure_and_latex_are_the_files_of_the_folder(tmp_path):
    (tmp_path / "result.json").write_text('{"tables": []}')
    result = demofl.Result(tmp_path)
    assert (result.figure, result.latex) == (None, {})

    for name in ("result-figure.svg", "result-cross-1.tex", "result-cross.csv"):
        (tmp_path / name).write_text(f"{name} °C", encoding="utf-8")

    assert (result.figure, result.latex) == ("result-figure.svg °C", {"cross-1": "result-cross-1.tex °C"})


@pytest.mark.parametrize("page", ["", "<h1>Table 1</h1>"])
def test_a_notebook_shows_the_warnings_of_the_run_first(tmp_path, page):
    (tmp_path / "report.json").write_text(json.dumps({"warnings": ["<b>bob</b> was dropped"]}))
    (tmp_path / "result.html").write_text(page)

    first = demofl.Result(tmp_path)._repr_html_().split("</p>")[0]
    assert first.endswith("<strong>Warning:</strong> &lt;b&gt;bob&lt;/b&gt; was dropped [uncoded]")


def test_history_counts_training_rounds_not_protocol_rounds(tmp_path):
    rounds = [{"round": 1, "stage": "means", "loss": 9}, {"round": 3, "progress": {"done": 1}, "trainingLoss": 2, "metrics": {"f1": 0.5}}]
    (tmp_path / "report.json").write_text(json.dumps({"rounds": rounds, "evaluations": [{"round": 4, "trainingRounds": 1, "loss": 3}]}))

    assert demofl.Result(tmp_path).history == [{"round": 1, "train_loss": 2, "train_f1": 0.5, "val_loss": 3}]


def test_trainers_that_share_a_model_each_send_their_own_update():
    model = np.zeros(500_000, np.float32)

    def train(parameters, plan):
        model[:] = plan.round
        return demofl.Update({"w": model}, 1, 0, 0, 0)

    with Host(parallel=False) as host, ThreadPoolExecutor(4) as threads:
        callers = [Caller(host.offer(FunctionTrainer(train), "a").removeprefix("trainer:")) for _ in range(4)]
        updates = list(threads.map(lambda i: callers[i].train({"w": model}, round=i)[0]["w"], range(4)))
        for caller in callers:
            caller.channel.close()

    assert [set(np.unique(update)) for update in updates] == [{0}, {1}, {2}, {3}]


def test_accepted_failure_is_logged_and_ends_nothing(caplog):
    with Host(accept_failures=True) as host:
        caller = Caller(host.offer(FunctionTrainer(lambda *_: 1 / 0), "a").removeprefix("trainer:"))
        with caller.channel, pytest.raises(grpc.RpcError):
            caller.train({"w": np.zeros(1)})
        host.check()
    assert "ZeroDivisionError" in caplog.text


def test_a_fitted_formula_is_found_by_its_question(tmp_path):
    for name in ("result.json", "result-adjusted-model.json"):
        (tmp_path / name).write_text('{"tables": []}')
    result = demofl.Result(tmp_path)

    assert result.fitted("adjusted") == tmp_path / "result-adjusted-model.json"
    with pytest.raises(demofl.Error, match="Name one of the questions adjusted"):
        result.predict("patients.csv")
    (tmp_path / "result-model.json").write_text("{}")
    assert job_arguments(None, {"fitted": result}, tmp_path) == [f"--set=fitted={tmp_path / 'result-model.json'}"]


@pytest.mark.parametrize("subject", ["best", "final"])
def test_the_best_model_warns_if_it_was_chosen_among_unlike_figures(tmp_path, warned, subject):
    note = {"code": "ranked-by-sample", "subject": subject, "text": "Unlike figures.", "severity": "note", "audience": "analyst"}
    (tmp_path / "report.json").write_text(json.dumps({"diagnostics": [note]}))
    demofl.safetensors.save(tmp_path / "best.safetensors", {"w": [1.0]})

    result = demofl.Result(tmp_path)

    assert len(result.diagnostics) == (subject != "best")
    assert result.best["w"] == 1 and len(result.diagnostics) == 1
    assert warned() == ("Unlike figures." if subject == "best" else "")


def test_the_best_models_warning_points_to_the_line_that_reads_it(tmp_path):
    note = {"code": "ranked-by-sample", "subject": "best", "text": "Unlike figures.", "severity": "note", "audience": "analyst"}
    (tmp_path / "report.json").write_text(json.dumps({"diagnostics": [note]}))
    demofl.safetensors.save(tmp_path / "best.safetensors", {"w": [1.0]})

    with pytest.warns(demofl.RunWarning) as issued:
        demofl.Result(tmp_path).best

    assert [warning.filename for warning in issued] == [__file__]


@pytest.mark.parametrize("best_round", [0, 3])
def test_a_start_file_of_a_results_arrays_says_whether_they_are_trained(tmp_path, best_round):
    (tmp_path / "report.json").write_text(json.dumps({"bestRound": best_round}))
    demofl.safetensors.save(tmp_path / "best.safetensors", {"w": [0.123, best_round]})

    save_start(demofl.Result(tmp_path).best, tmp_path)

    assert (b'"trained":"true"' in (tmp_path / "start.safetensors").read_bytes()) == (best_round > 0)
