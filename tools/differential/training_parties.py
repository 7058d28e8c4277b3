"""Each kind of trainer, as a user would write it. Run as a script, this file is a party with its own loop."""

import functools
import importlib.util
import json
import pathlib
import secrets
import sys

import numpy as np
import torch
from torch.optim.lr_scheduler import ExponentialLR
from torch.utils.data import DataLoader, TensorDataset
from training_models import BATCH, DECAY, EPOCHS, LR, MAX_NORM, STEPS, data_of, loss_of, model_of

import demofl
import demofl.client
from demofl.arrays import FunctionTrainer
from demofl.flower import FlowerTrainer
from demofl.pytorch import PyTorchTrainer

TRAINERS = ["pytorch", "loader", "script", "flower", "function", *(["lightning"] if importlib.util.find_spec("lightning") else [])]
NumPyClient = type("NumPyClient", (), {"__module__": "flwr.client"})  # Flower need not be installed: DemoFl knows the class by its name


def module_of(draw):
    if draw["trainer"] != "lightning":
        return model_of(draw)
    return model_of(draw, functools.partial(importlib.import_module("training_lightning").LightningNet, draw))


def trainer_of(draw, shared, party):
    """A trainer that can be pickled. Its ``net`` is its module, also in a copy."""
    model = module_of(draw) if shared is None else shared
    own = OwnLoop(draw, party, model)
    data = TensorDataset(*data_of(draw, party))
    options = {
        "holdout": TensorDataset(*data_of(draw, party, held_out=True)) if draw["evaluate"] else None, "local": _local(draw),
        **({"steps": STEPS, "max_grad_norm": MAX_NORM} if draw["steps"] else {})}
    if draw["trainer"] == "script":
        trainer = demofl.client.Script(__file__, json.dumps(draw), party)
    elif draw["trainer"] == "flower":
        trainer = FlowerTrainer((ValidatingClient if draw["evaluate"] else Client)(own))
    elif draw["trainer"] == "function":
        trainer = FunctionTrainer(own.update, evaluate=own.evaluation if draw["evaluate"] else None)
    elif draw["trainer"] == "lightning":
        trainer = importlib.import_module("demofl.lightning").LightningTrainer(model, data, restart_schedulers=True, **options)
    else:
        if draw["trainer"] == "loader":  # every other one has its own generator
            own_generator = torch.Generator().manual_seed(secrets.randbits(32))
            data = DataLoader(data, BATCH, shuffle=True, generator=own_generator if party % 2 else None)
        options.update({"scheduler": _decay_within_a_round} if draw["steps"] else {})
        options.update({"optimizer": torch.optim.Adam} if draw["optimizer"] == "adam" else {})
        trainer = PyTorchTrainer(model, data, loss_of(draw), **options)
    trainer.net = model
    return trainer


def batches_of(draw, party, trainer):
    """The batches of a trainer's last training."""
    return json.loads(pathlib.Path(f"{party}.json").read_text()) if draw["trainer"] == "script" else trainer.net.log


class Momentum:
    """FedAvgM as a strategy."""

    def step(self, model, mean, round):
        names = [name for name in model if name not in round.buffers]
        velocity = np.concatenate([mean[name].ravel() for name in names]) + 0.9 * np.frombuffer(round.memory or bytes(8))
        round.memory = velocity.tobytes()
        steps = dict(zip(names, np.split(velocity, np.cumsum([model[name].size for name in names]))))
        return {name: model[name] + steps.get(name, mean[name]).reshape(model[name].shape) for name in model}


class OwnLoop:
    def __init__(self, draw, party, model):
        self.draw = draw
        self.party = party
        self.model = model

    def train(self, mu):
        """The number of examples."""
        model = self.model.train()
        settings = {"momentum": 0.5, "weight_decay": 0.01} if self.draw["optimizer"] == "momentum" else {}
        optimizer = (torch.optim.Adam if self.draw["optimizer"] == "adam" else torch.optim.SGD)(model.parameters(), LR, **settings)
        anchors = [
            (weight, weight.detach().clone()) for name, weight in model.named_parameters()
            if weight.requires_grad and name.split(".")[0] not in _local(self.draw)]
        data = TensorDataset(*data_of(self.draw, self.party))
        for _ in range(EPOCHS):
            for rows, labels in DataLoader(data, BATCH, shuffle=True, drop_last=len(data) % BATCH == 1 and "norm" in self.draw["model"]):
                optimizer.zero_grad()
                (loss_of(self.draw)(model(rows), labels) + mu / 2 * sum((now - then).square().sum() for now, then in anchors)).backward()
                optimizer.step()
        return len(data)

    @torch.no_grad()
    def validate(self):
        rows, labels = data_of(self.draw, self.party, held_out=True)
        return {"examples": len(rows), "loss": loss_of(self.draw)(self.model.eval()(rows), labels).item()}

    def arrays(self):
        return {name: tensor.numpy().copy() for name, tensor in self.model.state_dict().items()}

    def load(self, arrays):
        self.model.load_state_dict({
            name: torch.tensor(array if tensor.is_floating_point() else round(float(array)))
            for (name, tensor), array in zip(self.model.state_dict().items(), arrays)})

    def update(self, parameters, plan):
        self.load(parameters.values())
        examples = self.train(plan.proximal)
        return demofl.Update(self.arrays(), examples, 0, 0, 0)

    def evaluation(self, parameters, plan):
        self.load(parameters.values())
        figures = self.validate()
        return demofl.Evaluation(figures["loss"] * figures["examples"], 0, figures["examples"])


class Client(NumPyClient):
    def __init__(self, own):
        self.own = own

    def get_parameters(self, config):
        return list(self.own.arrays().values())

    def fit(self, arrays, config):
        self.own.load(arrays)
        examples = self.own.train(config.get("proximal_mu", 0))
        return self.get_parameters(config), examples, {}


class ValidatingClient(Client):
    def evaluate(self, arrays, config):
        self.own.load(arrays)
        figures = self.own.validate()
        return figures["loss"], figures["examples"], {}


def _decay_within_a_round(optimizer, plan):
    return ExponentialLR(optimizer, DECAY)


def _local(draw):
    return ["head"] if draw["model"] == "local" else []


def main(draw, party):
    own = OwnLoop(draw, party, model_of(draw))
    for current in demofl.client.rounds(own.model, evaluate=own.validate if draw["evaluate"] else None, local=_local(draw)):
        own.model.log = []
        current.report(own.train(current.plan.proximal))
        pathlib.Path(f"{party}.json").write_text(json.dumps(own.model.log))


if __name__ == "__main__":
    main(json.loads(sys.argv[1]), int(sys.argv[2]))
