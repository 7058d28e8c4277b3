"""Tensors that are summed beside the update, against the papers that need them."""

import numpy as np
import pytest
from scaffold_reference import plain_scaffold, scaffold

import demofl
from parties import Stepper, leaves_nothing, patient_jobs  # noqa: F401

START = {"w": np.zeros(2), "round_sums.size": np.zeros(1)}


class Counting(Stepper):
    """It adds to the tensor, and would show it if that did not arrive as zero."""

    evaluates = False

    def train(self, parameters, plan):
        trained = {"w": parameters["w"] + 1, "round_sums.size": parameters["round_sums.size"] + self.size}
        return demofl.Update(trained, 1000 * self.size**2, 0.0, 0, 0)


class Recording:
    def __init__(self):
        self.sums = []

    def step(self, model, mean, round):
        self.sums.append(round.sums["size"].item())
        assert list(model) == list(mean) == ["w"]
        return {"w": model["w"] + mean["w"]}


@pytest.mark.parametrize("call", ["run", "simulate"])
def test_a_strategy_gets_the_sum_without_the_parties_weights(call):
    strategy = Recording()

    result = getattr(demofl, call)(map(Counting, range(3)), start=START, strategy=strategy, rounds=2, progress=False)

    assert strategy.sums == pytest.approx([6, 6], rel=1e-5)
    assert result.model["round_sums.size"] == 0


@pytest.mark.parametrize("settings, cause", [
    ({"strategy": None}, "only a strategy can read"), ({"compress": 8}, "need exact averaging"),
    ({"start": {**START, "round_sums.size": np.ones(1)}}, "not zero in the start model")])
def test_sums_that_would_be_wrong_or_unread_are_refused(settings, cause):
    with pytest.raises(demofl.Error, match=cause):
        demofl.simulate(map(Counting, range(3)), **{"start": START, "strategy": Recording(), **settings}, progress=False)


def test_scaffold_equals_the_papers_algorithm():
    job = dict(rounds=3, fraction=0.4, lr=scaffold.RATE, batch=60, seed=1)

    result = demofl.simulate(scaffold.PARTIES, job, trainer=scaffold.trainer_of, strategy=scaffold.Scaffold(), progress=False)

    samples = [[int(name.removeprefix("node-")) - 1 for name in names] for names in result.sampled.values()]
    for name, expected in plain_scaffold(samples).items():
        assert result.model[name] == pytest.approx(expected, abs=1e-5)
