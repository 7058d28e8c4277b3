"""Progress, evaluate= and callbacks with a model, on a run's events and files, without the program."""

import contextlib
import json
import re
import sys
import threading

import numpy as np
import pytest

import demofl
from demofl import safetensors
from demofl._local.experiment import Experiment
from demofl._local.host import LocalHost


def row(number, step, **fields):
    return {"event": "round", "round": number, "progress": {"done": step, "total": 4, "unit": "round"}, "text": f"round {number}", **fields}


ROUNDS = [row(1, 0, stage="means"), row(2, 1, trainingLoss=0.5), row(5, 2, trainingLoss=0.25), row(6, 3), row(7, 4)]


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """A server that is ahead of its caller has written every checkpoint."""
    monkeypatch.setitem(sys.modules, "pandas", None)
    (tmp_path / "checkpoints").mkdir()
    for event in ROUNDS:
        safetensors.save(tmp_path / f"checkpoints/round-{event['round']:06}.safetensors", {"w": np.array(event["round"])})
    (tmp_path / "report.json").write_text(json.dumps({"rounds": ROUNDS}))
    return tmp_path


def experiment(folder, *callbacks, evaluate=None, verbose=False):
    return Experiment(True, verbose, callbacks, None, evaluate, folder, contextlib.nullcontext)


def test_each_model_is_seen_once_under_the_historys_number(folder):
    models = []
    values = []
    watcher = experiment(
        folder, lambda step, metrics, model: models.append((step, metrics, model["w"])),
        lambda step, metrics, model="own": values.append((step, model)), evaluate=lambda model: {"score": model["w"] * 10})
    assert watcher.options({"keep-checkpoints": 1}) == {"keep_checkpoints": "all"}

    for event in ROUNDS[:4]:
        watcher.event(event)

    assert models == [(1, {"train_loss": 0.5, "score": 20}, 2), (2, {"train_loss": 0.25, "score": 50}, 5), (3, {"score": 60}, 6)]
    assert values == [(1, "own"), (2, "own"), (3, "own")]
    result = demofl.Result(folder)
    assert [result.checkpoint(step)["w"] for step in (2, 3, 4)] == [5, 6, 7]
    with pytest.raises(KeyError, match="round 1; this result has 2, 3, 4"):
        result.checkpoint(1)

    experiment(folder, evaluate=lambda model: {"score": -model["w"]}).catch_up()
    assert [(line["round"], line["score"]) for line in result.history] == [(1, 20), (2, 50), (3, 60), (4, -7)]


@pytest.mark.parametrize("verbose", [False, True])
def test_progress_hides_the_protocol_but_not_a_dropped_party(folder, capsys, verbose):
    watcher = experiment(folder, verbose=verbose)
    for event in [
            {"event": "leadersSeated", "text": "term 1: leaders"}, {"event": "aborted", "overflow": True, "text": "round 3 aborted"},
            {"event": "dropped", "text": "round 5: a is dropped"}, *ROUNDS[2:4], row(7, 4, validation=True, trainingLoss=2),
            {"event": "finished"}]:
        watcher.event(event)

    lines = re.sub(r" \d+ s", "", capsys.readouterr().out).splitlines()
    hidden = ["term 1: leaders", "protocol round 3 aborted", "protocol round 5", "protocol round 6", "protocol round 7"]
    assert [line for line in lines if line in hidden] == hidden * verbose
    assert [line for line in lines if line not in hidden] == [
        "protocol round 5: a is dropped", "round 2/4 [##########----------]  train_loss 0.25", "round 3/4 [###############-----]",
        "round 3/4 [###############-----]  val_loss 2", "round 4/4 [####################]"]
    assert watcher.options({}) == {}


@pytest.mark.parametrize("answer, event, words", [
    (0.9, ROUNDS[1], "dict of numbers"), ({"round": 1}, ROUNDS[1], "other than 'round'"), ({}, row(9, 1), "no model of tensors"),
    ({}, {"event": "round", "round": 1}, "no model of tensors"), ({}, {"event": "block", "block": 1, "writer": "a"}, "no model")])
def test_evaluation_that_cannot_be_recorded_is_refused(folder, answer, event, words):
    with pytest.raises((TypeError, ValueError, demofl.Error), match=words):
        experiment(folder, evaluate=lambda model: answer).event(event)


def test_a_column_never_mixes_the_functions_values_with_the_parties(folder):
    watcher = experiment(folder, evaluate=lambda model: {"train_loss": 9})
    with pytest.raises(ValueError, match="'train_loss', which the parties also report"):
        watcher.event(ROUNDS[1])

    watcher = experiment(folder, evaluate=lambda model: {"val_loss": 9})
    for event in [*ROUNDS[1:3], {"event": "evaluated", "round": 3, "trainingRounds": 2}]:
        watcher.event(event)
    with pytest.raises(ValueError, match="'val_loss', which the parties also report"):
        watcher.event({"event": "evaluated", "round": 4, "trainingRounds": 2, "loss": 1})


def test_waiting_for_the_turn_ends_if_its_trainer_has_failed():
    with LocalHost(parallel=False) as host:
        holder = threading.Thread(target=host._turn.acquire)
        holder.start()
        holder.join()
        host.failures.append(("a", "training", ZeroDivisionError()))
        with pytest.raises(demofl.Error, match="trainer of a failed"), host.turn():
            pass


@pytest.mark.parametrize("job, names_best_by, refused", [
    ({"patience": "3"}, False, "patience"), ({"stop-accuracy": "0.9"}, False, "stop_accuracy"), ({}, True, "best_by"),
    ({"best-by": "min:mae"}, False, "best_by"), ({"patience": "0"}, False, ""), ({"patience": "3", "best-by": "loss"}, True, "")])
def test_selection_that_seems_to_follow_the_function_is_refused(folder, job, names_best_by, refused):
    watcher = experiment(folder, evaluate=lambda model: {"accuracy": 1, "mae": 0})
    watcher.event(ROUNDS[1])
    with pytest.raises(ValueError, match=f"^{refused} would follow") if refused else contextlib.nullcontext():
        watcher.check_selection(job, names_best_by)


def test_selection_by_an_argument_is_refused_after_the_first_round(folder):
    watcher = experiment(folder, evaluate=lambda model: {"auc": 1})
    watcher.keys = {"best-by": "min:auc"}
    with pytest.raises(ValueError, match="^best_by would follow"):
        watcher.event(ROUNDS[1])
