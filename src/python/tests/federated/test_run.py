"""demofl.run and `demofl run --trainer`, with the real program."""

import contextlib
import os
import select
import shutil
import signal
import subprocess
import sys
import threading
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import demofl
import parties
from demofl._command import program
from demofl._warnings import sent_to
from parties import STEP, Stepper, leaves_nothing, patient_jobs, processes_in  # noqa: F401

TEXT = """a "b": 'c' # ~ \\ é 😀 @d"""


def test_interrupted_then_resumed_gives_the_weighted_mean(tmp_path, capsys, real_program):
    shown = threading.Event()

    def interrupt(plan):
        assert plan.config == {"text": TEXT, "n": 3}
        if plan.index == 2 and plan.party == "east":
            assert shown.wait(60)
            os.kill(os.getpid(), signal.SIGINT)
            while not threading.Event().wait(0.01):
                plan.check()

    names = ["north", "east", "south"]
    seen = []
    job = {"rounds": np.int64(3), "config": {"text": TEXT, "n": np.int64(3)}, "purpose": TEXT}
    signal.signal(signal.SIGINT, signal.default_int_handler)  # a shell's background jobs ignore it
    with pytest.raises(KeyboardInterrupt):
        demofl.run({name: Stepper(i, interrupt) for i, name in enumerate(names)}, job, folder="run", callbacks=[lambda *_: shown.set()])
    assert processes_in(tmp_path) == []
    printed = capsys.readouterr()
    assert "round 0/3 [" in printed.out and "resume=True" in printed.err

    trainers = {name: Stepper(i) for i, name in enumerate(names)}
    result = demofl.run(trainers, job, folder="run", resume=True, progress=False, callbacks=[lambda *call: seen.append(call)])

    assert result.model["w"] == pytest.approx([3 * STEP] * 2, abs=1e-5)
    assert trainers["south"].result == pytest.approx(result.model["w"])
    assert result.history.to_numpy() == pytest.approx(np.array([[n, n * STEP] for n in range(4)]), abs=1e-4)
    assert seen == [(n, {"val_loss": pytest.approx(n * STEP, abs=1e-4)}) for n in (1, 2, 3)]
    assert (result.report["job"]["purpose"], result.report["job"]["layout"], capsys.readouterr().out) == (TEXT, "masked", "")


def test_trainers_exception_ends_the_run_and_is_the_cause():
    with pytest.raises(demofl.Error, match="trainer of node-003 failed") as caught:
        demofl.run([Stepper(0), Stepper(1), Stepper(2, lambda plan: 1 / 0)])
    assert isinstance(caught.value.__cause__, ZeroDivisionError) and (caught.value.folder / "journal").exists()


def test_epsilon_makes_a_round_a_noisy_gradient_step():
    class Private(Stepper):
        def clipped_gradients(self, parameters, plan):
            return demofl.GradientSum({"w": np.zeros(500)}, 1000)

    result = demofl.run(
        [Private(i) for i in range(3)], epsilon=3, rounds=1, start={"w": np.zeros(500)}, parallel=True,
        evaluate=lambda model: {"spread": model["w"].std()})

    assert 1e-3 < result.model["w"].std() < 0.1
    assert result.history.to_dict("list") == {"round": [1], "spread": [pytest.approx(result.model["w"].std())]}


def test_regression_over_dataframes_equals_the_pooled_fit():
    random = np.random.default_rng(1)
    pooled = pd.DataFrame(random.normal(5, 1, (600, 3)), columns=["dose", "unused", "y"])
    tables = [pooled[:100], pooled[100:350], pooled[350:]]

    result = demofl.run(tables, task="regression", schema=demofl.describe(tables, "y"), columns=pooled.columns[:1])

    assert list(result["coefficients"]["coefficient"]) == pytest.approx(np.polyfit(pooled.dose, pooled.y, 1)[::-1], abs=1e-5)
    assert result.model is None and "dose" in repr(result)


@pytest.mark.parametrize("keys", [
    {"task": "statistics"}, {"task": "statistics", "epsilon": 1}, {"task": "regression"}, {"model": "linear", "rounds": 1},
    {"task": "trees", "rounds": 1, "max_depth": 1}])
def test_open_question_warns_in_the_draft_and_in_the_result(keys):
    random = np.random.default_rng(8)
    rows = pd.DataFrame({"dose": np.where(random.random(450) < 0.3, 0, random.normal(60, 4, 450).round(1)), "y": random.normal(0, 3, 450)})
    sites = [rows[i::3] for i in range(3)]
    question = "'dose' has an open question in the schema: Is 0 a value"

    with pytest.warns(UserWarning, match=question):
        schema = demofl.describe(sites, "y")
    with pytest.warns(UserWarning, match=question):
        result = demofl.run(sites, schema=schema, progress=False, **keys)

    assert sum(question in warning for warning in result.warnings) == 1
    assert "Is 0 a value" in repr(result) or result.model_path


def test_wrong_key_leaves_no_folder():
    with pytest.raises(demofl.Error, match="^unknown key 'round'; did you mean 'rounds'") as caught:
        demofl.run([Stepper(i) for i in range(3)], round=3)
    assert caught.value.exit_code == 2 and os.listdir("runs") == []


@pytest.mark.parametrize("given, more, words", [
    ("job.yaml", {}, "job="), (Stepper(0), {}, "takes a list"), ([], {}, "no parties"), ([1, 2, 3], {}, "party 1 of 3"),
    ({"a=b": "a.csv"}, {}, "name"), (3, {"resume": True}, "folder="), ([Stepper(0)] * 3, {"parallel": True}, "cannot share"),
    (3, {"start": 1}, "start="), (3, {"config": {"a": object()}}, "JSON")])
def test_wrong_arguments(given, more, words):
    with pytest.raises((TypeError, ValueError), match=words):
        demofl.run(given, **more)


@pytest.mark.skipif(not hasattr(os, "pidfd_open"), reason="needs Linux")
def test_killed_caller_takes_the_federation_with_it(tmp_path, real_program):
    script = "import demofl; demofl.run(3, model='softmax', rounds=100000, verbose=True)"
    with subprocess.Popen([sys.executable, "-c", script], stdout=subprocess.PIPE, env={**os.environ, "TMPDIR": str(tmp_path)}) as caller:
        assert b"server on" in caller.stdout.readline()
        caller.kill()
    while found := processes_in(tmp_path):
        with contextlib.suppress(ProcessLookupError), open(os.pidfd_open(found[0]), "rb", buffering=0) as process:
            assert select.select([process], [], [], 60)[0]


def test_command_starts_a_trainer_per_party_and_stops_at_its_exception():
    Path("own").mkdir()
    shutil.copy(parties.__file__, "own")
    Path("own/party.py").write_text("from parties import Stepper\ndef trainer(party): return Stepper(party, lambda p: 1 / (2 - p.index))")

    with pytest.raises(demofl.Error, match="ZeroDivisionError: division by zero$"):
        program.ask("run", "--trainer=own/party.py", "--folder=run")

    assert demofl.Result(Path("run").rename("moved")).model["w"] == pytest.approx([STEP] * 2, abs=1e-5)


@pytest.mark.parametrize("python, words", [(sys.executable, r"(?s)trainer of node-00\d failed.*ZeroDivision"), ("absent", "DEMOFL_PYTHON")])
def test_command_says_why_a_trainer_does_not_start(python, words, monkeypatch):
    Path("party.py").write_text("trainer = 1 / 0")
    monkeypatch.setenv("DEMOFL_PYTHON", python)
    with pytest.raises(demofl.Error, match=words) as caught:
        program.ask("run", "--trainer=party.py")
    assert caught.value.exit_code == 2


def test_resumed_run_waits_for_a_party_that_joins_late():
    has_trained = threading.Event()

    class Late(Stepper):
        def describe(self, job):
            has_trained.wait(5)  # ends early only if a round begins without this party

    demofl.run([*map(Stepper, range(4))], rounds=1, folder="run", progress=False)
    trainers = [*(Stepper(party, lambda plan: has_trained.set()) for party in range(3)), Late(3)]

    events = []
    result = demofl.run(trainers, rounds=2, folder="run", resume=True, parallel=True, progress=False, on_event=events.append)

    assert {event["needed"] for event in events if event["event"] == "waitingForNodes"} == {4}
    assert result.model["w"] == pytest.approx([2 * (1 + 4 + 9 + 16) / 10] * 2, abs=1e-5)


def test_the_command_reports_its_trainers_warning_once():
    Path("party.py").write_text(
        "import demofl.arrays\n"
        "trainer = demofl.arrays.FunctionTrainer(lambda model, plan: demofl.Update({'w': model['w'] + 1}, 1, 0, 0, 1))")
    demofl.safetensors.save("start.safetensors", {"w": np.zeros(2)})

    said = []
    with sent_to(said.append):
        program.ask("run", "--trainer=party.py", "--folder=run", "--set=start=start.safetensors", "--set=rounds=1", "--set=lr=0.3")

    assert [(notice.diagnostic.code, notice.diagnostic.subject) for notice in said] == [("trainer-ignores-key", "lr")]
    assert demofl.Result("run").diagnostics == []


def test_a_run_fails_on_a_warning_after_its_work_and_stores_no_trainers_warning(capsys):
    trainers = [*map(Stepper, range(3))]
    for trainer in trainers:
        trainer.evaluate = lambda features, labels: None

    with pytest.warns(demofl.RunWarning) as caught, pytest.raises(demofl.FailedOnWarning) as failed:
        demofl.run(trainers, rounds=2, lr=0.3, fail_on_warning=True, ignore_warnings=["trainer-method-unused"])

    result = failed.value.result
    assert [warning.message.diagnostic for warning in caught] == failed.value.diagnostics == result.diagnostics[1:]
    assert [(found.code, found.ignored) for found in result.diagnostics] == [
        ("trainer-method-unused", True), ("trainer-ignores-key", False)]
    assert trainers[0].result == pytest.approx([2 * STEP] * 2, abs=1e-5) and failed.value.folder == result.folder
    assert demofl.Result(result.folder).diagnostics == [] and "The job sets lr" not in "".join(capsys.readouterr())
