"""demofl.simulate with the real program. SimulationTests.cs compares its arithmetic with that of a run."""

import os
import signal
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest

import demofl
from parties import STEP, Stepper, leaves_nothing  # noqa: F401


class Unvalidated(Stepper):
    evaluates = False


def idle(plan):
    pass


def steppers(during=idle):
    return [Stepper(party, during) for party in range(3)]


@pytest.mark.parametrize("how", ["in turn", "parallel", "executor"])
def test_trainers_get_the_weighted_mean_and_callbacks_each_round(how):
    trainers = steppers()
    rounds = []
    with ThreadPoolExecutor(2) as executor:
        options = {"parallel": how == "parallel", "executor": executor if how == "executor" else None}
        result = demofl.simulate(trainers, rounds=3, callbacks=[lambda round, metrics: rounds.append(round)], progress=False, **options)

    assert result.model["w"] == pytest.approx([3 * STEP] * 2, abs=1e-5)
    assert trainers[2].result == pytest.approx(result.model["w"])
    assert rounds == [0, 1, 2, 3]


def test_each_party_has_its_own_figures():
    class Measuring(Unvalidated):
        def train(self, parameters, plan):
            return demofl.Update({"w": parameters["w"] + 1}, 10, 10.0 * self.size * plan.index, self.size, 10, held_out=False)

    result = demofl.simulate({name: Measuring(party) for party, name in enumerate("abc")}, rounds=2, progress=False)

    assert list(result.party_history.columns) == ["round", "party", "train_loss", "train_accuracy"]
    expected = [[round, name, size * round, size / 10] for round in (1, 2) for size, name in enumerate("abc", 1)]
    assert result.party_history.values.tolist() == expected


def test_a_million_parties_cost_only_those_that_are_drawn():
    made = set()

    def make(index):
        made.add(index)
        return Unvalidated(index % 3)

    result = demofl.simulate(1_000_000, trainer=make, fraction=5e-6, rounds=2, progress=False)

    drawn = {int(name.removeprefix("node-")) - 1 for names in result.sampled.values() for name in names}
    assert len(drawn) == 10 and max(drawn) > 65_536
    assert made == drawn | {0}


def test_dropout_is_repeatable_and_leaves_parties_out():
    first, second = (demofl.simulate(12, trainer=Stepper, dropout=0.3, rounds=4, seed=5, progress=False) for _ in range(2))

    assert first.sampled == second.sampled
    assert 24 <= sum(map(len, first.sampled.values())) < 44


def test_ctrl_c_leaves_a_simulation_that_resumes(real_program):
    def interrupt(plan):
        if plan.index == 3:
            os.kill(os.getpid(), signal.SIGINT)
            while True:
                plan.check()

    with pytest.raises(KeyboardInterrupt):
        demofl.simulate(steppers(interrupt), rounds=4, folder="run", progress=False)
    result = demofl.simulate(steppers(), rounds=4, folder="run", resume=True, progress=False)

    assert result.model["w"] == pytest.approx([4 * STEP] * 2, abs=1e-5)
    assert result.party_history["round"].tolist() == [round for round in range(5) for _ in range(3)]


def test_a_failure_ends_the_simulation_or_only_its_round():
    def fail(plan):
        raise RuntimeError("no luck")

    with pytest.raises(demofl.Error, match="node-004.*no luck") as caught:
        demofl.simulate([*steppers(), Stepper(3, fail)], rounds=1, progress=False)
    with pytest.warns(demofl.RunWarning, match="node-004"):
        result = demofl.simulate([*steppers(), Stepper(3, fail)], rounds=1, accept_failures=True, progress=False)

    assert isinstance(caught.value.__cause__, RuntimeError)
    assert result.model["w"][0] == pytest.approx(STEP, abs=1e-5)


def test_a_flower_client_is_averaged():
    class Client(type("NumPyClient", (), {"__module__": "flwr.client"})):
        def __init__(self, size):
            self.size = size

        def get_parameters(self, config):
            return [np.zeros(2, np.float32)]

        def fit(self, parameters, config):
            return [parameters[0] + self.size], self.size, {}

    result = demofl.simulate([Client(size) for size in (1, 2, 3)], rounds=2, progress=False)

    assert result.model["0"] == pytest.approx([2 * STEP] * 2, abs=1e-5)
