"""Joins a server as bob and cyd. Arguments: demofl.dll, the server, a folder, and for PyTorch parties a file of weights and data."""

import os
import sys

import demofl
from demofl.arrays import FunctionTrainer

os.environ["DEMOFL"], server, folder = sys.argv[1:4]


def function_trainer(index):
    def train(weights, plan):
        weights["w"][0] += plan.learning_rate * (index + 1 - weights["w"][0])
        return demofl.Update(weights, index + 1, 0.0, 0, index + 1, held_out=False)

    return FunctionTrainer(train)


def torch_trainer(index):
    import torch
    from torch import nn
    from demofl import safetensors
    from demofl.pytorch import PyTorchTrainer

    given = {name: torch.tensor(array) for name, array in safetensors.load(sys.argv[4]).items()}
    model = nn.Sequential(nn.Linear(4, 5000), nn.Tanh(), nn.Linear(5000, 6), nn.BatchNorm1d(6), nn.Tanh(), nn.Linear(6, 2))
    model[0].requires_grad_(False).load_state_dict({"weight": given["0.weight"], "bias": given["0.bias"]})
    data = torch.utils.data.TensorDataset(given[f"x{index}"], given[f"y{index}"].long())
    return PyTorchTrainer(model, data, nn.functional.cross_entropy)


make = torch_trainer if sys.argv[4:] else function_trainer
names = {1: "bob", 2: "cyd"}
for node in [demofl.join(server, make(i), name=name, keys=f"{folder}/{name}", keep_model=False, wait=False) for i, name in names.items()]:
    node.wait()
