"""A run that fails and is resumed with new objects ends like one that was not interrupted."""

import dataclasses
import os
import shutil
import threading
import warnings
from pathlib import Path

import numpy as np
import pytest
from parties import leaves_nothing, patient_jobs  # noqa: F401
from test_flower import NumPyClient, app_of, needs_flower, reply

import demofl
from demofl._command import program
from demofl.flower import FlowerTrainer

pytestmark = pytest.mark.filterwarnings("error::demofl.RunWarning")

AIMS = (8, 10, 12)
ROUNDS = 4
SETTINGS = dict(start={"0": np.zeros(1)}, rounds=ROUNDS, folder="run", progress=False, election_window="0ms")


def plain_loop():
    weight = 0.0
    velocity = 0.0
    for _ in range(ROUNDS):
        velocity = 0.9 * velocity + np.mean(AIMS) - weight
        weight += 0.05 * velocity
    return weight


def fail_once(index, aim=AIMS[-1]):
    """The last party fails in round 3, which the others may have trained by then."""
    if index == 3 and aim == AIMS[-1] and not os.path.exists("failed"):
        open("failed", "x").close()
        raise OSError("the disk is full")


def interrupt(parties, **keys):
    with pytest.raises(demofl.Error, match="the disk is full"):
        demofl.run(parties, **SETTINGS, **keys)


class Client(NumPyClient):
    def __init__(self, aim):
        self.aim = aim
        self.velocity = np.zeros(1)

    def fit(self, parameters, config):
        fail_once(config["server-round"], self.aim)
        self.velocity = 0.9 * self.velocity + self.aim - parameters[0]
        return [parameters[0] + 0.05 * self.velocity], 20, {}


class Trainer:
    def __init__(self, aim):
        self.aim = aim
        self.velocity = np.zeros(1)

    def describe(self, job):
        return None

    def train(self, parameters, plan):
        fail_once(plan.index, self.aim)
        self.velocity = 0.9 * self.velocity + self.aim - parameters["0"]
        return demofl.Update({"0": parameters["0"] + 0.05 * self.velocity}, 20, 0, 0, 20)

    def party_state(self):
        return self.velocity

    def load_party_state(self, state):
        self.velocity = state


def app(aim):
    from flwr.common import ArrayRecord

    def train(content, context):
        fail_once(content["config"]["server-round"], aim)
        (weight,) = content["arrays"].to_numpy_ndarrays()
        (velocity,) = context.state["velocity"].to_numpy_ndarrays() if "velocity" in context.state else (0,)
        velocity = 0.9 * velocity + aim - weight
        context.state["velocity"] = ArrayRecord([velocity])
        return reply(ArrayRecord([weight + 0.05 * velocity]))

    return FlowerTrainer(app_of(train))


@dataclasses.dataclass
class Velocity:
    value: float = 0.0


class LazyClient(NumPyClient):
    def __init__(self, aim):
        self.aim = aim
        self.velocity = None

    def fit(self, parameters, config):
        fail_once(config["server-round"], self.aim)
        self.velocity = self.velocity or Velocity()
        self.velocity.value = 0.9 * self.velocity.value + self.aim - parameters[0]
        return [parameters[0] + 0.05 * self.velocity.value], 20, {}


class PreparedClient(NumPyClient):
    def __init__(self, aim):
        self.aim = aim
        self.velocities = {"0": Velocity()}

    def fit(self, parameters, config):
        fail_once(config["server-round"], self.aim)
        velocity = self.velocities["0"]
        velocity.value = 0.9 * velocity.value + self.aim - parameters[0]
        return [parameters[0] + 0.05 * velocity.value], 20, {}


@pytest.mark.parametrize("make", [Client, LazyClient, PreparedClient, Trainer, pytest.param(app, marks=needs_flower)])
@pytest.mark.parametrize("are_new", [True, False])
def test_a_party_continues_from_its_last_committed_round(make, are_new):
    parties = list(map(make, AIMS))
    interrupt(parties)

    result = demofl.run(list(map(make, AIMS)) if are_new else parties, resume=True, **SETTINGS)

    assert result.model["0"][0] == pytest.approx(plain_loop(), abs=1e-4)


PARTY = """
import numpy as np

class NumPyClient:
    __module__ = "flwr.client"

    def evaluate(self, parameters, config):
        pass

NumPyClient.evaluate.__module__ = NumPyClient.__module__

class Client(NumPyClient):
    velocity = 0.0

    def get_parameters(self, config):
        return [np.zeros(1)]

    def fit(self, parameters, config):
        self.velocity = 0.9 * self.velocity + 10 - parameters[0]
        return [parameters[0] + 0.05 * self.velocity], 20, {}

trainer = Client()
"""


def test_the_command_resumes_with_the_state_of_a_trainer_in_a_file():
    Path("party.py").write_text(PARTY)
    command = ["run", "--trainer=party.py:trainer", "--folder=run", "--set=parties=3"]
    program.ask(*command, "--set=rounds=2")

    program.ask(*command, f"--set=rounds={ROUNDS}", "--resume")

    model = demofl.safetensors.load(str(max(Path("run/checkpoints").glob("*.safetensors"))))
    assert model["0"][0] == pytest.approx(plain_loop(), abs=1e-4)


class Locked(Trainer):
    """Its state cannot be pickled."""

    class State:
        def __init__(self, velocity):
            self.velocity = velocity
            self.lock = threading.Lock()

        def __deepcopy__(self, memo):
            return type(self)(self.velocity)

    def party_state(self):
        return self.State(self.velocity)

    def load_party_state(self, state):
        self.velocity = state.velocity


class LockedClient(Client):
    def fit(self, parameters, config):
        self.state = Locked.State(self.velocity)
        return super().fit(parameters, config)


@pytest.mark.parametrize("make", [Locked, LockedClient])
def test_new_trainers_are_refused_a_state_that_could_not_be_stored(make):
    interrupt(list(map(make, AIMS)))

    with pytest.raises(demofl.Error, match="cannot be resumed with a new trainer"):
        demofl.run(list(map(make, AIMS)), resume=True, **SETTINGS)


class Stateless(NumPyClient):
    def __init__(self, aim):
        self.aim = aim

    def fit(self, parameters, config):
        fail_once(config["server-round"], self.aim)
        return [np.full(1, self.aim)], 20, {}


class Momentum:
    def __init__(self):
        self.velocity = np.zeros(1)

    def step(self, model, mean, round):
        self.velocity = 0.9 * self.velocity + mean["0"]
        return {"0": model["0"] + 0.05 * self.velocity}


class MomentumByTensor:
    def __init__(self):
        self.velocities = {}

    def step(self, model, mean, round):
        velocity = self.velocities.setdefault("0", Velocity())
        velocity.value = 0.9 * velocity.value + mean["0"]
        return {"0": model["0"] + 0.05 * velocity.value}


class PreparedMomentum(MomentumByTensor):
    def __init__(self):
        self.velocities = {"0": Velocity()}


class LockedMomentum(Momentum):
    def step(self, model, mean, round):
        self.state = Locked.State(self.velocity)
        return super().step(model, mean, round)


def test_an_attribute_that_cannot_be_pickled_needs_the_runs_own_strategy():
    parties = list(map(Stateless, AIMS))
    first = LockedMomentum()
    interrupt(parties, strategy=first)
    warnings.filterwarnings("ignore", ".*cannot be pickled")  # the report keeps the refused attempt

    with pytest.raises((demofl.Error, ValueError), match="'state' cannot be pickled; resume with the run's own strategy"):
        demofl.run(parties, strategy=LockedMomentum(), resume=True, **SETTINGS)

    result = demofl.run(parties, strategy=first, resume=True, **SETTINGS)

    assert result.model["0"][0] == pytest.approx(plain_loop(), abs=1e-4)


@pytest.mark.parametrize("make", [Momentum, MomentumByTensor, PreparedMomentum])
def test_a_new_strategy_gets_the_attributes_of_the_last_one(make):
    parties = list(map(Stateless, AIMS))
    interrupt(parties, strategy=make())

    result = demofl.run(parties, strategy=make(), resume=True, **SETTINGS)

    assert result.model["0"][0] == pytest.approx(plain_loop(), abs=1e-4)


def test_a_strategy_whose_state_is_not_in_the_folder_is_refused_until_it_has_that_state():
    parties = list(map(Stateless, AIMS))
    first = Momentum()
    interrupt(parties, strategy=first)
    shutil.rmtree("run/local")
    warnings.filterwarnings("ignore", ".*lacks the earlier values")  # it may precede the error, and the report keeps it

    with pytest.raises((demofl.Error, ValueError), match="lacks the earlier values of 'velocity'; set them"):
        demofl.run(parties, strategy=Momentum(), resume=True, **SETTINGS)

    result = demofl.run(parties, strategy=first, resume=True, **SETTINGS)

    assert result.model["0"][0] == pytest.approx(plain_loop(), abs=1e-4)
