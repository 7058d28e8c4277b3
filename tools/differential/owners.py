"""Three owners with each kind of trainer, as a user would write it, with or without a slip. Run as a script, this file is one of them.

Every epoch is one batch, so a job's result does not depend on the seeds that a server draws.
"""

import copy
import functools
import importlib.util
import json
import sys
from typing import NamedTuple

import torch
from torch import nn
from torch.optim.lr_scheduler import ExponentialLR, ReduceLROnPlateau
from torch.utils.data import DataLoader, TensorDataset
from training_parties import NumPyClient

import demofl
import demofl.client
from demofl.arrays import FunctionTrainer
from demofl.flower import FlowerTrainer
from demofl.pytorch import PyTorchTrainer

LOOPS = ["pytorch", *(["lightning"] if importlib.util.find_spec("lightning") else [])]
"""The trainers that supply the loop."""
MODULES = [*LOOPS, "script"]
"""The trainers that know the module, with its frozen and local tensors."""
NETWORKS = [*MODULES, "function", "flower", "custom"]
TRAINERS = [*NETWORKS, "sgd", "perceptron", "logistic"]
PARTIES = range(3)
LR = 0.1


class Setup(NamedTuple):
    """``base`` and ``start`` seed the frozen and the trained weights. With ``local``, each party has a head of its own."""

    trainer: str
    seed: int
    slip: str = "none"
    local: bool = False
    base: int = 0
    start: int = 0
    shares_base: bool = False


class Net(nn.Module):
    def __init__(self, setup):
        super().__init__()
        self.setup_of_draw = setup
        with torch.random.fork_rng():
            torch.manual_seed(setup.base)
            self.base = nn.Linear(32, 64, bias=False).requires_grad_(False)
            torch.manual_seed(100 + setup.start)
            self.body = nn.Linear(64, 8)
            self.head = nn.Linear(8, 2)

    def forward(self, rows):
        return self.head(self.body(self.base(rows)).tanh())

    def shared(self):
        """The averaged tensors, as arrays."""
        layers = ("body",) if self.setup_of_draw.local else ("body", "head")
        return {name: tensor.numpy().copy() for name, tensor in self.state_dict().items() if name.startswith(layers)}

    def load(self, arrays):
        self.load_state_dict({name: torch.tensor(array) for name, array in arrays.items()}, strict=False)
        return self


def data_of(setup, party):
    rows = torch.randn(20 + 4 * party, 32, generator=torch.Generator().manual_seed(10 * setup.seed + party))
    return rows, (rows[:, 0] > party / 3).long()


def loss_of(setup):
    return nn.CrossEntropyLoss(torch.tensor([1.0, 20.0]) if setup.slip == "class-weights" else None)


def mae(output, labels):
    return (output.softmax(dim=1)[:, 1] - labels).abs().sum().item(), len(labels)


def optimizer_of(model, plan):
    slip = model.setup_of_draw.slip
    return torch.optim.SGD((copy.deepcopy(model) if slip == "copy" else model).parameters(), rate_of(slip, plan))


def rate_of(slip, plan):
    return 0.3 if slip == "ignored-key" else plan.learning_rate


class Owner:
    """An own loop, and a trainer that names its state."""

    def __init__(self, setup, party):
        self.setup = setup
        self.model = Net(setup)
        self.rows, self.labels = data_of(setup, party)

    def step(self, rate):
        model = copy.deepcopy(self.model) if self.setup.slip == "copy" else self.model
        model.zero_grad()
        loss_of(self.setup)(model(self.rows), self.labels).backward()
        has_own_rate = self.setup.slip == "default-rate"
        optimizer = torch.optim.AdamW(model.parameters()) if has_own_rate else torch.optim.SGD(model.parameters(), rate)
        optimizer.step()

    @torch.no_grad()
    def figures(self):
        output = self.model(self.rows)
        count = len(self.rows)
        return {"examples": count, "loss": loss_of(self.setup)(output, self.labels).item(), "mae": mae(output, self.labels)[0] / count}

    def describe(self, job):
        return None

    def train(self, parameters, plan):
        before = self.evaluate(parameters, plan)
        self.step(rate_of(self.setup.slip, plan))
        return demofl.Update(self.model.shared(), len(self.rows), before.loss_sum, 0, before.evaluated, before.metrics, held_out=True)

    def evaluate(self, parameters, plan):
        self.model.load(parameters)
        figures = self.figures()
        count = len(self.rows)
        return demofl.Evaluation(figures["loss"] * count, 0, count, {"mae": (figures["mae"] * count, count)})

    def party_state(self):
        return copy.deepcopy(self.model.head.state_dict())

    def load_party_state(self, state):
        self.model.head.load_state_dict(state)


class Client(NumPyClient):
    def __init__(self, owner):
        self.owner = owner

    def get_parameters(self, config):
        return list(self.owner.model.shared().values())

    def fit(self, arrays, config):
        self._load(arrays)
        self.owner.step(config.get("rate", 0.3))
        return self.get_parameters(config), len(self.owner.rows), {}

    def evaluate(self, arrays, config):
        self._load(arrays)
        figures = self.owner.figures()
        return figures["loss"], figures["examples"], {"mae": figures["mae"]}

    def _load(self, arrays):
        self.owner.model.load(dict(zip(self.owner.model.shared(), arrays)))


def trainer_of(setup, party):
    if setup.trainer == "script":
        return demofl.client.Script(__file__, json.dumps(setup), party)
    if setup.trainer in LOOPS:
        return _loop_trainer(setup, TensorDataset(*data_of(setup, party)))
    if setup.trainer not in NETWORKS:
        rows, labels = data_of(setup, party)
        return importlib.import_module("demofl.scikit").SklearnTrainer(estimator_of(setup), rows[:, :4].numpy(), labels.numpy(), [0, 1])
    owner = Owner(setup, party)
    if setup.trainer == "function":
        return FunctionTrainer(owner.train, evaluate=owner.evaluate)
    return FlowerTrainer(Client(owner)) if setup.trainer == "flower" else owner


def start_of(setup):
    """The analyst's ``start=``."""
    if setup.trainer in ("function", "custom"):
        return Net(setup).shared()
    return trainer_of(setup._replace(trainer="pytorch") if setup.trainer == "script" else setup, 0)


def keys_of(setup, rate=LR):
    """The keys of a job without a slip."""
    keys = {"rounds": 3, "heartbeat": "30s", "key_deadline": "10m", "close_deadline": "10m"}  # a busy machine must not lose leaders
    if setup.trainer not in NETWORKS:
        return {**keys, "rounds": 8 if setup.trainer == "logistic" else 3}
    keys.update(metrics=["mae"], evaluate_every=1)
    return {**keys, "config": {"rate": rate}} if setup.trainer == "flower" else {**keys, "lr": rate}


def estimator_of(setup):
    linear, neural = map(importlib.import_module, ["sklearn.linear_model", "sklearn.neural_network"])
    if setup.trainer == "sgd":
        return linear.SGDClassifier("log_loss", learning_rate="constant", eta0=0.01, shuffle=False)
    if setup.trainer == "perceptron":
        return neural.MLPClassifier((4,), solver="sgd", learning_rate_init=0.2, batch_size=4, shuffle=False, random_state=setup.start)
    return linear.LogisticRegression(C=0.5, tol=1e-10)


def _selection(setup):
    return {"local": ["head"] if setup.local else [], "shared": ["base"] if setup.shares_base else []}


def _loop_trainer(setup, data):
    options = {"holdout": data, **_selection(setup)}
    if setup.slip == "unshuffled":
        data = DataLoader(data, 4)
        options["steps"] = 2
    if setup.trainer == "lightning":
        model = importlib.import_module("owners_lightning").LightningNet(setup)
        return importlib.import_module("demofl.lightning").LightningTrainer(model, data, metrics=["mae"], **options)
    model = Net(setup)
    options["optimizer"] = torch.optim.AdamW if setup.slip == "default-rate" else lambda _, plan: optimizer_of(model, plan)
    options["scheduler"] = {"restart": functools.partial(ExponentialLR, gamma=0.5), "plateau": ReduceLROnPlateau}.get(setup.slip)
    return PyTorchTrainer(model, data, loss_of(setup), metrics={"mae": mae}, **options)


def main(setup, party):
    owner = Owner(setup, party)
    for current in demofl.client.rounds(owner.model, evaluate=owner.figures, **_selection(setup)):
        owner.step(rate_of(setup.slip, current.plan))
        current.report(**owner.figures())


if __name__ == "__main__":
    main(Setup(*json.loads(sys.argv[1])), int(sys.argv[2]))
