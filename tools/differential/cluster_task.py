"""The experiment of ``scripts/differential cluster``: each party has 20 synthetic images, and trains an MLP of 784-32-10 for one step."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
import torch
from torch.utils.data import TensorDataset

IMAGES = 10_000
IMAGES_OF_PARTY = 20
LEARNING_RATE = 0.1


class Size(NamedTuple):
    """``sampled`` of the ``parties`` train in each round, and the others are idle."""

    parties: int
    sampled: int
    rounds: int


def new_model() -> torch.nn.Module:
    torch.manual_seed(0)
    return torch.nn.Sequential(torch.nn.Linear(784, 32), torch.nn.ReLU(), torch.nn.Linear(32, 10))


def all_examples() -> TensorDataset:
    images = torch.rand(IMAGES, 784, generator=torch.Generator().manual_seed(0))
    return TensorDataset(images, images[:, :10].argmax(1))


def party_examples(examples: TensorDataset, index: int) -> TensorDataset:
    own = np.random.default_rng(index).choice(IMAGES, IMAGES_OF_PARTY, replace=False)
    return TensorDataset(*examples[own])
