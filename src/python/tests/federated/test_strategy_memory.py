"""A strategy's memory of the model's size, with the real program."""

import numpy as np
import pytest

import demofl
from parties import STEP, Stepper, leaves_nothing, patient_jobs  # noqa: F401

SIZE = 1_100_000
"""As float32, more than gRPC's default limit of 4 MiB for a message."""


class Momentum:
    def step(self, model, mean, round):
        velocity = 0.9 * np.frombuffer(round.memory, np.float32) + mean["w"] if round.memory else mean["w"]
        round.memory = velocity.astype(np.float32).tobytes()
        return {"w": model["w"] + velocity}


def test_momentum_survives_a_resume(real_program):
    def run(rounds, **more):
        trainers = [Stepper(party) for party in range(3)]
        return demofl.run(trainers, start={"w": np.zeros(SIZE)}, rounds=rounds, strategy=Momentum(), folder="run", progress=False, **more)

    run(2)
    weights = run(3, resume=True).model["w"]

    assert (weights.min(), weights.max()) == pytest.approx([STEP * (1 + 1.9 + 2.71)] * 2, abs=1e-3)
