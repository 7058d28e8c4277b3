"""The model of every setup: a two-layer PyTorch network, with one SGD step per round.

As a program it is a trainer that needs no Flower: ``bench_model.py ADDRESS PARTY``.
"""

import json
import os
import sys
from functools import lru_cache

import numpy as np

SETTINGS = json.loads(os.environ["BENCH_SETTINGS"])
PARTIES = SETTINGS["parties"]
INPUTS = 990
CLASSES = 10
BATCH = 32
HIDDEN = SETTINGS["parameters"] // (INPUTS + CLASSES)


def initial():
    random = np.random.default_rng(0)
    return [random.standard_normal(shape, np.float32) / shape[1] ** 0.5 for shape in ((HIDDEN, INPUTS), (CLASSES, HIDDEN))]


@lru_cache
def network():
    from torch import nn
    return nn.Sequential(nn.Linear(INPUTS, HIDDEN, bias=False), nn.Tanh(), nn.Linear(HIDDEN, CLASSES, bias=False))


def fit(parameters, party):
    import torch  # only here, so that Flower's server and its processes for SecAgg+'s key exchange do not pay for it
    model = network()
    random = torch.Generator().manual_seed(party)
    model.load_state_dict({name: torch.from_numpy(array) for name, array in zip(model.state_dict(), parameters)})
    loss = torch.nn.functional.cross_entropy(model(torch.randn(BATCH, INPUTS, generator=random)), torch.arange(BATCH) % CLASSES)
    for parameter, gradient in zip(model.parameters(), torch.autograd.grad(loss, list(model.parameters()))):
        parameter.data.sub_(gradient, alpha=0.01)
    return [tensor.numpy() for tensor in model.state_dict().values()], BATCH, {"loss": loss.item()}


def main(address, party):
    import demofl
    from demofl import arrays, safetensors

    def train(parameters, plan):
        trained, examples, metrics = fit(parameters.values(), int(party))
        return demofl.Update(dict(zip(parameters, trained)), examples, metrics["loss"] * examples, 0, examples, held_out=False)

    if party == "0":
        safetensors.save("start.safetensors", {str(position): array for position, array in enumerate(initial())})
    demofl.serve(arrays.FunctionTrainer(train), address)


if __name__ == "__main__":
    main(*sys.argv[1:])
