"""A strategy's round numbers, its choice of parties, and its place in a resumed run."""

import numpy as np
import pytest

import demofl
from demofl.arrays import FunctionTrainer
from parties import leaves_nothing, patient_jobs  # noqa: F401

JOB = dict(start={"w": np.zeros(1)}, seed=1, progress=False)
NAMES = [f"node-{number:03}" for number in range(1, 10)]


def trainer_of(index):
    return FunctionTrainer(
        lambda model, plan: demofl.Update({"w": model["w"] + 1}, 5, 1, 0, 5), evaluate=lambda model, plan: demofl.Evaluation(1, 0, 5))


class Weighing:
    """Steps by 1 / t, and adds these weights in the first round."""

    def __init__(self, weights=()):
        self.weights = dict(weights)
        self.seen = []

    def step(self, model, mean, round):
        self.seen.append((dict(round.weights), sorted(round.names)))
        if round.number == 1:
            round.weights.update(self.weights)
        return {"w": model["w"] + mean["w"] / round.number}


@pytest.mark.parametrize("call", ["simulate", "run"])
def test_evaluations_do_not_count_as_a_strategys_rounds(call):
    result = getattr(demofl, call)(3, trainer=trainer_of, strategy=Weighing(), rounds=3, evaluate_every=1, **JOB)

    assert result.model["w"][0] == pytest.approx(1 + 1 / 2 + 1 / 3, abs=1e-4)


@pytest.mark.filterwarnings("ignore::demofl.RunWarning")
@pytest.mark.parametrize("call", ["simulate", "run"])
def test_weights_by_name_select_those_parties_and_return_by_name_after_a_resume(call):
    wanted = ["node-002", "node-005", "node-007"]
    others = {name: 0.0 for name in NAMES if name not in wanted}
    job = dict(JOB, trainer=trainer_of, fraction=1 / 3, folder="run", on_party_lost="continue" if call == "run" else None)
    getattr(demofl, call)(9, strategy=Weighing(others), rounds=1, **job)
    strategy = Weighing(others)

    result = getattr(demofl, call)(9, strategy=strategy, rounds=3, resume=True, **job)

    assert result.sampled[2] == result.sampled[3] == wanted
    assert strategy.seen[-1] == (others, wanted)


@pytest.mark.parametrize("call, party", [("simulate", "node-004"), ("simulate", "ab" * 32), ("run", "node-4"), ("run", "ab" * 32)])
def test_a_weight_for_an_unknown_party_ends_the_run(call, party):
    with pytest.raises(demofl.Error, match=f"weight to '{party[:6]}.*no party of this run"):
        getattr(demofl, call)(3, trainer=trainer_of, strategy=Weighing({party: 2}), rounds=2, **JOB)


@pytest.mark.parametrize("call", ["simulate", "run"])
def test_a_resume_without_the_strategy_is_refused_and_can_be_repeated_with_it(call):
    job = dict(JOB, trainer=trainer_of, folder="run")
    getattr(demofl, call)(3, strategy=Weighing(), rounds=1, **job)

    with pytest.raises(demofl.Error, match="had a strategy, and now it has none"):
        getattr(demofl, call)(3, rounds=2, resume=True, **job)

    result = getattr(demofl, call)(3, strategy=Weighing(), rounds=2, resume=True, **job)
    assert result.model["w"][0] == pytest.approx(1.5, abs=1e-4)


@pytest.mark.parametrize("fraction, count", [(0.07, 7), (0.14, 14), (0.55, 55), (0.071, 8)])
def test_a_fraction_selects_its_share_without_a_rounding_error(fraction, count):
    result = demofl.simulate(100, trainer=trainer_of, fraction=fraction, rounds=1, **JOB)

    assert len(result.sampled[1]) == count


@pytest.mark.filterwarnings("ignore::demofl.RunWarning")
@pytest.mark.parametrize("call, settings", [("simulate", {}), ("run", {"on_party_lost": "continue"})])
def test_parties_without_validation_data_are_one_warning_and_are_not_dropped(call, settings):
    def without_validation(index):
        return FunctionTrainer(lambda model, plan: demofl.Update({"w": model["w"] + 1}, 5, 1, 0, 5))

    result = getattr(demofl, call)(4, trainer=without_validation, evaluate_every=1, rounds=2, **settings, **JOB)

    assert [found.code for found in result.diagnostics if found.severity == "warning"] == ["validation-data-missing"]
    assert result.report["dropped"] == []
