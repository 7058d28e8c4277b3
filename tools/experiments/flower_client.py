"""A PyTorch experiment as Flower's ``NumPyClient``. DemoFl calls such a client directly, so this needs no ``flwr``."""

from __future__ import annotations

from pathlib import Path
from typing import Any, Dict, List, Tuple

import numpy as np
import torch
from cases import Case, train
from torch import nn
from torch.utils.data import TensorDataset

import demofl


class NumPyClient:
    """Takes the place of Flower's base class, which DemoFl recognises by its name and its module."""

    __module__ = "flwr.client"


class Client(NumPyClient):
    """The client of Flower's PyTorch tutorial."""

    def __init__(self, model: nn.Module, part: TensorDataset) -> None:
        self._model = model
        self._part = part

    def get_parameters(self, config: Dict[str, Any]) -> List[np.ndarray]:
        return [tensor.numpy() for tensor in self._model.state_dict().values()]

    def fit(self, parameters: List[np.ndarray], config: Dict[str, Any]) -> Tuple[List[np.ndarray], int, Dict[str, Any]]:
        load(self._model, parameters)
        train(self._model, self._part)
        return self.get_parameters(config), len(self._part), {}


def load(model: nn.Module, arrays: List[np.ndarray]) -> None:
    model.load_state_dict(dict(zip(model.state_dict(), map(torch.tensor, arrays))))


def under_demofl(case: Case, parts: List[TensorDataset], folder: Path) -> nn.Module:
    model = case.module()
    clients = [Client(model, part) for part in parts]
    result = demofl.simulate(clients, rounds=case.rounds, fraction=case.per_round / case.clients, folder=folder, progress=False)
    load(model, list(result.model.values()))
    return model
