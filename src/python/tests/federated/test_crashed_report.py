"""The report of a simulation that is killed has every committed round."""

import contextlib
import json
import os
import signal
from pathlib import Path

import numpy as np
import pytest

import demofl
from demofl.arrays import FunctionTrainer
from parties import leaves_nothing, processes_in  # noqa: F401

JOB = dict(start={"w": np.zeros(1)}, fraction=0.5, seed=1, progress=False, evaluate=lambda model: {"w": model["w"][0]})


def trainers(during=lambda plan: None):
    def train(model, plan):
        during(plan)
        return demofl.Update({"w": model["w"] + 1}, 5, 5 * float(model["w"][0]), 0, 5)

    return [FunctionTrainer(train) for _ in range(6)]


def assert_equal(result, expected):
    assert result.diagnostics == expected.diagnostics
    assert result.sampled == expected.sampled
    np.testing.assert_allclose(result.history, expected.history, atol=1e-4)
    assert result.party_history.round(3).equals(expected.party_history.round(3))


@pytest.mark.skipif(not Path("/proc").exists(), reason="finds the program's process in /proc")
def test_a_killed_simulation_loses_no_round(real_program, tmp_path):
    def kill(plan):
        for process in processes_in(tmp_path) if plan.index == 12 else []:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)

    with pytest.raises(demofl.Error):
        demofl.simulate(trainers(kill), rounds=15, folder="run", **JOB)
    assert len(demofl.Result("run").report["rounds"]) >= 10

    result = demofl.simulate(trainers(), rounds=15, folder="run", resume=True, **JOB)

    assert_equal(result, demofl.simulate(trainers(), rounds=15, **JOB))
    assert not Path("run/report.json.log").exists()


def test_a_crash_between_a_commit_and_its_row_loses_no_round():
    """The folder is left as by such a crash, with a torn line in the log and the figures of a round that was not committed."""
    report = demofl.simulate(trainers(), rounds=3, folder="run", **JOB).report
    del report["checksum"], report["rounds"][-1]
    Path("run/report.json").write_text(json.dumps(report))
    Path("run/report.json.log").write_text('{"rounds": [{"ro')
    with open("run/parties.jsonl", "a") as figures:
        figures.write('{"round": 4, "party": "nobody"}\n')

    result = demofl.simulate(trainers(), rounds=5, folder="run", resume=True, **JOB)

    assert_equal(result, demofl.simulate(trainers(), rounds=5, **JOB))
