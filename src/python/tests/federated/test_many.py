"""An experiment with more parties than processes, with the real program."""

import os

import pytest

import demofl
from parties import Stepper, leaves_nothing, patient_jobs, processes_in  # noqa: F401


class Halfway:
    def step(self, model, mean, round):
        return {"w": model["w"] + mean["w"] / 2}


def test_sampled_trainers_are_made_and_a_strategy_gives_the_curve(tmp_path, real_program):
    samples = {}
    seen = []

    def make(party):
        return Stepper(party, lambda plan: samples.setdefault(plan.index, set()).add((plan.party, party + 1)))

    def callback(round, metrics, model):
        seen.append((round, metrics["first"], model["w"][0], len(processes_in(tmp_path))))

    result = demofl.run(
        12, trainer=make, fraction=0.25, processes=3, rounds=4, evaluate_every=2, seed=1, strategy=Halfway(), callbacks=[callback],
        evaluate=lambda model: {"first": model["w"][0]}, folder="run", progress=False)

    curve = [0]
    for index in range(1, 5):
        assert len(samples[index]) == 3 and all(name == f"node-{size:03}" for name, size in samples[index])
        curve.append(curve[-1] + sum(size * size for _, size in samples[index]) / sum(size for _, size in samples[index]) / 2)
    assert [row[:3] for row in seen] == [pytest.approx((index, curve[index], curve[index]), abs=1e-4) for index in range(1, 5)]
    assert result.sampled == {index: sorted(name for name, _ in sample) for index, sample in samples.items()}
    assert max(row[3] for row in seen) <= 5
    assert list(result.history.set_index("round")["first"][1:]) == pytest.approx(curve[1:], abs=1e-4)
    assert result.checkpoint(3)["w"][0] == pytest.approx(curve[3], abs=1e-4) and len(os.listdir("run/checkpoints")) == 3


def test_refusal_of_a_party_that_shares_its_process_ends_the_run():
    class Refusing(Stepper):
        def describe(self, job):
            raise demofl.JobRefused("not today")

    with pytest.raises(demofl.Error, match="node-004.*not today") as caught:
        demofl.run([*map(Stepper, range(3)), Refusing(3)], processes=3, progress=False)
    assert caught.value.exit_code == 3
