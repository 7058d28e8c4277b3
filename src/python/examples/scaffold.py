"""SCAFFOLD (Karimireddy et al., 2020, algorithm 1 with option II) on synthetic data, where each party has at most two of ten classes.

The server's control variate c is a buffer of the model, and a party's c_i is a local tensor. The changes of c_i are summed securely.
"""

from concurrent.futures import Executor
from typing import Any, Dict, Iterable, Optional

import torch
from torch import nn
from torch.nn.functional import cross_entropy
from torch.utils.data import TensorDataset

import demofl
from demofl import pytorch
from demofl.trainer import Parameters

PARTIES = 10
STEPS = 20
RATE = 0.3
RANDOM = torch.Generator().manual_seed(0)
LABELS = torch.arange(600) % 10
ROWS = torch.randn(10, 8, generator=RANDOM)[LABELS] + 1.5 * torch.randn(600, 8, generator=RANDOM)
PARTS = demofl.partition(TensorDataset(ROWS, LABELS), PARTIES, "shards:2")


class Model(nn.Linear):
    c: torch.Tensor
    c_i: torch.Tensor

    def __init__(self) -> None:
        super().__init__(8, 10)
        for weight in self.parameters():
            nn.init.zeros_(weight)
        size = sum(weight.numel() for weight in self.parameters())
        self.register_buffer("c", torch.zeros(size))
        self.register_buffer("c_i", torch.zeros(size))
        self.round_sums = pytorch.RoundSums(delta_c=size)


class CorrectedSGD(torch.optim.Optimizer):
    """Steps along g - c_i + c. Option II's new c_i is the mean of the round's gradients g."""

    def __init__(self, model: Model, weights: Iterable[nn.Parameter], plan: demofl.Plan) -> None:
        super().__init__(weights, {})
        self.model = model
        self.rate = plan.learning_rate
        self.steps = 0
        self.total = torch.zeros_like(model.c)
        self.old_c_i = model.c_i.clone()

    @torch.no_grad()
    def step(self, closure: Any = None) -> None:
        model = self.model
        weights = self.param_groups[0]["params"]
        gradient = torch.cat([weight.grad.flatten() for weight in weights])
        for weight, part in zip(weights, (gradient - self.old_c_i + model.c).split([weight.numel() for weight in weights])):
            weight -= self.rate * part.view_as(weight)
        self.total = self.total + gradient
        self.steps = self.steps + 1
        model.c_i.copy_(self.total / self.steps)
        model.round_sums.delta_c = model.c_i - self.old_c_i


class Scaffold:
    """Keeps c the mean of all parties' c_i, although only the sampled ones have changed."""

    def step(self, model: Parameters, mean: Parameters, round: demofl.Round) -> Parameters:
        mean["c"] = round.sums["delta_c"] / PARTIES
        return {name: model[name] + mean[name] for name in model}


def trainer_of(index: int) -> pytorch.PyTorchTrainer:
    model = Model()
    return pytorch.PyTorchTrainer(
        model, PARTS[index], cross_entropy, steps=STEPS, local="c_i", optimizer=lambda weights, plan: CorrectedSGD(model, weights, plan))


def evaluate(parameters: Parameters) -> Dict[str, float]:
    pytorch.load(model := Model(), parameters, strict=False)
    return {"loss": cross_entropy(model(ROWS), LABELS).item()}


def run(executor: Optional[Executor] = None, **settings: Any) -> demofl.Result:
    job = {"rounds": 20, "fraction": 0.5, "lr": RATE, "batch": 60, "seed": 1}
    return demofl.run(PARTIES, job, trainer=trainer_of, strategy=Scaffold(), evaluate=evaluate, executor=executor, **settings)


if __name__ == "__main__":
    run()
