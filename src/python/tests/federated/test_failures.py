"""A party that fails has a name and a reason, with the real program."""

import json
import logging
import shutil
from pathlib import Path

import numpy as np
import pytest

import demofl
import parties
from demofl import _program
from parties import STEP, Stepper, leaves_nothing  # noqa: F401


class Answering(Stepper):
    def __init__(self, value=0.0, examples=1, loss=0.0):
        super().__init__(0)
        self.value, self.examples, self.loss = value, examples, loss

    def train(self, parameters, plan):
        return demofl.Update({"w": parameters["w"] + self.value}, self.examples, self.loss, 0, 1)


def test_update_that_is_not_finite_ends_the_run_and_names_party_round_and_tensor():
    with pytest.raises(demofl.Error, match=r"^The trainer of node-004 failed \(training in round 1\): tensor 'w' is not finite"):
        demofl.run([*map(Stepper, range(3)), Answering(np.nan)], progress=False)


def test_accepted_failures_have_one_warning_for_each_party_and_reason(capsys, caplog):
    def secret(plan):
        raise KeyError("patient 17")

    failing = {"nan": Answering(np.nan), "loss": Answering(loss=np.inf), "empty": Answering(np.nan, 0), "raises": Stepper(0, secret)}
    result = demofl.run({**{f"good-{i}": Stepper(i) for i in range(3)}, **failing}, rounds=2, accept_failures=True, progress=False)

    assert result.model["w"] == pytest.approx([2 * STEP] * 2, abs=1e-5)
    assert [(row["name"], row["cause"], row["rounds"]) for row in result.report["dropped"]] == [
        ("empty", "noExamples", [0, 1, 2]), ("loss", "notFinite", [0, 1, 2]), ("nan", "notFinite", [0, 1, 2]),
        ("raises", "failed", [0, 1, 2])]
    assert result.warnings[0] == "empty was dropped from rounds 0 to 2: it has no examples."
    assert capsys.readouterr() == ("", "".join(f"WARNING: {warning}\n" for warning in result.warnings))
    assert [record.getMessage() for record in caplog.records if record.levelno == logging.ERROR] == [
        "The trainer of raises failed (training in round 1): KeyError: 'patient 17'"]
    assert "patient" not in json.dumps(result.report)


def test_with_an_epsilon_only_the_owner_hears_of_an_update_that_is_not_finite(capsys):
    result = demofl.run([*map(Stepper, range(2)), Answering(np.nan)], rounds=2, epsilon=3, unit="owner", accept_failures=True)

    assert result.warnings == [] and capsys.readouterr().out.count("node-003: the update of round 1 is not finite in w") == 1


def test_command_names_party_round_and_tensor():
    shutil.copy(parties.__file__, ".")
    Path("party.py").write_text(
        "from parties import *\n"
        "class Broken(Stepper):\n"
        "    def train(self, parameters, plan): return super().train({'w': parameters['w'] * np.nan}, plan)\n"
        "trainer = [Stepper(0), Stepper(1), Broken(2)]")

    with pytest.raises(demofl.Error, match="^The trainer of node-003 failed: training in round 1: tensor 'w' is not finite"):
        _program.ask("run", "--trainer=party.py")
