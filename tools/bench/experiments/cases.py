"""The experiments of the benchmark, each as a plain loop and as a call of DemoFl."""

from __future__ import annotations

import gzip
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Dict, List

import numpy as np
import torch
from torch import nn
from torch.utils.data import TensorDataset

import demofl
from demofl.pytorch import PyTorchTrainer

IMAGES = 10_000
EPOCHS = 2
BATCH = 20
RATE = 0.05


def mlp() -> nn.Module:
    return nn.Sequential(nn.Flatten(), nn.Linear(784, 32), nn.ReLU(), nn.Linear(32, 10))


def convolutional() -> nn.Module:
    return nn.Sequential(nn.Conv2d(1, 4, 5, stride=2), nn.ReLU(), nn.MaxPool2d(2), nn.Flatten(), nn.Linear(144, 10))


class RowReader(nn.Module):
    """An LSTM that reads an image row by row."""

    def __init__(self) -> None:
        super().__init__()
        self.rows = nn.LSTM(28, 16, batch_first=True)
        self.classes = nn.Linear(16, 10)

    def forward(self, images: torch.Tensor) -> Any:
        return self.classes(self.rows(images[:, 0])[0][:, -1])


def train(model: nn.Module, part: TensorDataset) -> None:
    """One client's round."""
    optimizer = torch.optim.SGD(model.parameters(), lr=RATE)
    for _ in range(EPOCHS):
        for rows in torch.randperm(len(part)).split(BATCH):
            images, labels = part[rows]
            optimizer.zero_grad()
            nn.functional.cross_entropy(model(images), labels).backward()
            optimizer.step()


@dataclass(frozen=True)
class Case:
    """Federated averaging of a module over equal parts of the images. Beyond 1,000 clients the parts repeat."""

    module: Callable[[], nn.Module]
    clients: int
    per_round: int
    rounds: int
    makes_trainers: bool = False

    def parts(self) -> List[TensorDataset]:
        images, labels = mnist()
        count = min(self.clients, 1_000)
        return [TensorDataset(images[part::count].clone(), labels[part::count].clone()) for part in range(count)]

    def plain(self, parts: List[TensorDataset], folder: Path) -> nn.Module:
        """The loop that a researcher would write, with one module for all clients."""
        model = self.module()
        draws = np.random.default_rng(0)
        for _ in range(self.rounds):
            start = {name: tensor.clone() for name, tensor in model.state_dict().items()}
            total = {name: torch.zeros_like(tensor) for name, tensor in start.items()}
            chosen = [parts[client % len(parts)] for client in draws.choice(self.clients, self.per_round, replace=False)]
            for part in chosen:
                model.load_state_dict(start)
                train(model, part)
                for name, tensor in model.state_dict().items():
                    total[name] += len(part) * tensor
            model.load_state_dict({name: tensor / sum(map(len, chosen)) for name, tensor in total.items()})
        return model

    def federated(self, call: Callable[..., demofl.Result], parts: List[TensorDataset], folder: Path) -> nn.Module:
        model = self.module()

        def trainer(client: int) -> PyTorchTrainer:
            return PyTorchTrainer(model, parts[client % len(parts)], nn.functional.cross_entropy)

        job: Dict[str, Any] = dict(rounds=self.rounds, fraction=self.per_round / self.clients, epochs=EPOCHS, batch=BATCH, lr=RATE)
        if self.makes_trainers:
            call(self.clients, trainer=trainer, folder=folder, progress=False, **job)
        else:
            call([trainer(client) for client in range(self.clients)], folder=folder, progress=False, **job)
        return model

    def accuracy(self, model: nn.Module) -> float:
        """On the training images, to show that both sides have done the same work."""
        images, labels = mnist()
        with torch.no_grad():
            return float((model(images).argmax(1) == labels).float().mean())


CASES = {
    "A": Case(mlp, 100, 10, 100),
    "B": Case(mlp, 1_000, 100, 20),
    "C": Case(convolutional, 200, 20, 30),
    "B100": Case(mlp, 1_000, 100, 100),
    "lstm": Case(RowReader, 200, 20, 10),
    "thousand-1": Case(mlp, 1_000, 100, 1, makes_trainers=True),
    "thousand-21": Case(mlp, 1_000, 100, 21, makes_trainers=True),
    "million-1": Case(mlp, 1_000_000, 100, 1, makes_trainers=True),
    "million-21": Case(mlp, 1_000_000, 100, 21, makes_trainers=True),
}


def mnist() -> List[torch.Tensor]:
    """The first training images, scaled to the range from 0 to 1, and their labels."""
    images = _idx("train-images-idx3-ubyte", 16)[: IMAGES * 784].reshape(IMAGES, 1, 28, 28)
    return [torch.tensor(images) / 255, torch.tensor(_idx("train-labels-idx1-ubyte", 8)[:IMAGES]).long()]


def _idx(name: str, header: int) -> np.ndarray:
    path = Path(os.environ.get("DEMOFL_DATA", ""), "mnist", name)
    packed = path.with_name(f"{name}.gz")
    if not path.exists() and not packed.exists():
        raise SystemExit(f"There is no {path}. Set DEMOFL_DATA to a folder that has the MNIST files in mnist/.")
    return np.frombuffer(path.read_bytes() if path.exists() else gzip.decompress(packed.read_bytes()), np.uint8, offset=header)
