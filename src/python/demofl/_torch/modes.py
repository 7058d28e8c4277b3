"""Switches a module between training and evaluation mode, while its frozen layers stay in ``eval()``."""

from __future__ import annotations

from contextlib import contextmanager
from typing import Iterator, Set

from torch.nn import Module


def frozen_modules(module: Module, inside_frozen: bool = False) -> Iterator[Module]:
    """Submodules whose parameters are all frozen. One without parameters, such as dropout, follows its parent."""
    trainable = [parameter.requires_grad for parameter in module.parameters()]
    frozen = not any(trainable) if trainable else inside_frozen
    if frozen:
        yield module
    for child in module.children():
        yield from frozen_modules(child, frozen)


class Modes:
    """Remembers the layers that the owner put in ``eval()``: frozen modules, and single layers whose parent is in training mode."""

    def __init__(self, model: Module) -> None:
        self._model = model
        self._in_eval = self._find()

    @contextmanager
    def training(self) -> Iterator[None]:
        """Training mode for all other layers. Restores every layer's mode afterwards."""
        layers = list(self._model.modules())
        before = {module for module in layers if not module.training}
        if self._model.training:  # model.eval() between rounds says nothing about single layers
            self._in_eval = self._find() if before else set()
        self._model.train()
        if self._in_eval:
            self._apply(self._in_eval | {module for module in layers if not module.training})
        try:
            yield
        finally:
            self._apply(before)

    @contextmanager
    def evaluation(self) -> Iterator[None]:
        """Evaluation mode for all layers. Restores every layer's mode afterwards."""
        before = {module for module in self._model.modules() if not module.training}
        self._model.eval()
        try:
            yield
        finally:
            self._apply(before)

    def _find(self) -> Set[Module]:
        if all(module.training for module in self._model.modules()):
            return set()
        layers = [child for parent in self._model.modules() if parent.training for child in parent.children() if not list(child.children())]
        return {module for module in [*frozen_modules(self._model), *layers] if not module.training}

    def _apply(self, in_eval: Set[Module]) -> None:
        for module in self._model.modules():  # parents first, because train() recurses
            if module.training == (module in in_eval):
                module.train(module not in in_eval)
