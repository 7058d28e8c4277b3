"""Local SGD for many parties at once: their copies of one module are stacked, and each step is one vectorised pass."""

from __future__ import annotations

import importlib
import itertools
from typing import Any, Dict, Iterable, Iterator, List, NamedTuple, Sequence, Tuple, Union

import torch

from ..trainer import Evaluation, Plan
from .loop import Loop
from .objective import NO_EXAMPLES, Objective

_Parties = Union[slice, torch.Tensor]


class Rows(NamedTuple):
    """A party's examples, and their order in each epoch."""

    fields: Sequence[torch.Tensor]
    orders: Sequence[torch.Tensor]
    objective: Objective


class StackedModule:
    """Trains the named parameters of a loop's module, for parties that each start from their present values."""

    def __init__(self, loop: Loop, names: Sequence[str]) -> None:
        self._loop = loop
        self.start = {name: loop.model.get_parameter(name) for name in names}
        paths = [name.rpartition(".") for name in names]
        self._slots = [(loop.model.get_submodule(layer)._parameters, leaf) for layer, _, leaf in paths]
        self._vectorised = vmap()(self._run, randomness="error")

    def copies(self, count: int) -> Dict[str, torch.Tensor]:
        """The start values for this many parties."""
        return {name: _stacked(weight, count) for name, weight in self.start.items()}

    def train(self, parties: Sequence[Rows], plan: Plan, measures: bool) -> Tuple[torch.Tensor, List[Evaluation]]:
        """Each party's trained vector as a row, and its figures of the last epoch. The parties must be in descending order of size."""
        device = self._loop.device
        weights = self.copies(len(parties))
        velocities = {name: torch.zeros_like(weight) for name, weight in weights.items() if plan.momentum}
        pooled = [torch.cat(field).to(device) for field in zip(*(party.fields for party in parties))]
        sizes = [len(party.fields[0]) for party in parties]
        starts = torch.tensor([0, *itertools.accumulate(sizes[:-1])])
        figures = [NO_EXAMPLES] * len(parties)
        for epoch in range(plan.epochs):
            order = torch.cat([party.orders[epoch] for party in parties]) + starts.repeat_interleave(torch.tensor(sizes))
            for who, positions in _batches(sizes, starts, plan.batch_size):
                plan.check()
                rows = order[positions].to(device)
                own = {name: weight[who] for name, weight in weights.items()}
                gradients, losses, outputs, targets = self.gradients(own, tuple(field[rows] for field in pooled))
                for name, gradient in zip(own, gradients):
                    self._step(name, own[name], gradient, velocities, who, plan)
                    if not isinstance(who, slice):
                        weights[name][who] = own[name]
                if measures and epoch == plan.epochs - 1:
                    for index, *result in zip(torch.arange(len(parties))[who].tolist(), losses.cpu(), outputs.cpu(), targets.cpu()):
                        figures[index] = parties[index].objective.add(figures[index], rows.shape[1], *result)
        return _rows_of(list(weights.values())).cpu(), figures

    def gradients(self, weights: Dict[str, torch.Tensor], batch: Tuple[torch.Tensor, ...]) -> Tuple[Any, ...]:
        """The gradients, losses, outputs and targets of the parties along the first dimension."""
        leaves = [weight.detach().requires_grad_() for weight in weights.values()]
        losses, outputs, targets = self._vectorised(leaves, batch)
        return torch.autograd.grad(losses.sum(), leaves), losses.detach(), outputs.detach(), targets.detach()

    def _run(self, weights: List[torch.Tensor], batch: Tuple[torch.Tensor, ...]) -> Tuple[Any, Any, Any]:
        self._place(weights)
        try:
            output, target = self._loop.forward(self._loop.model, batch)
            return self._loop.objective.loss(output, target), output, target
        finally:
            self._place(self.start.values())

    def _place(self, weights: Iterable[Any]) -> None:
        """Does the work of ``functional_call``, which would take as long as a small module's step."""
        for (parameters, leaf), weight in zip(self._slots, weights):
            parameters[leaf] = weight

    def _step(
        self, name: str, weight: torch.Tensor, gradient: torch.Tensor, velocities: Dict[str, torch.Tensor], who: _Parties, plan: Plan,
    ) -> None:
        """The step of ``torch.optim.SGD``, after FedProx's pull."""
        if plan.proximal:
            gradient = gradient.add(weight - self.start[name].detach(), alpha=plan.proximal)
        if plan.weight_decay:
            gradient = gradient.add(weight, alpha=plan.weight_decay)
        if plan.momentum:
            gradient = velocities[name][who].mul_(plan.momentum).add_(gradient)
            velocities[name][who] = gradient
        weight.add_(gradient, alpha=-plan.learning_rate)


def _batches(sizes: Sequence[int], starts: torch.Tensor, batch: int) -> Iterator[Tuple[_Parties, torch.Tensor]]:
    """An epoch's steps: the parties that take each, and their positions in the pooled order. No batch is padded."""
    for taken in range(0, sizes[0] - batch + 1, batch):
        count = sum(size >= taken + batch for size in sizes)
        yield slice(count), starts[:count, None] + torch.arange(taken, taken + batch)
    ends = starts + torch.tensor(sizes)
    for rest in sorted({size % batch for size in sizes} - {0}):
        indices = [index for index, size in enumerate(sizes) if size % batch == rest]
        are_adjacent = indices[-1] - indices[0] + 1 == len(indices)  # a slice needs no copy
        who: _Parties = slice(indices[0], indices[-1] + 1) if are_adjacent else torch.tensor(indices)
        yield who, ends[who][:, None] + torch.arange(-rest, 0)


def _stacked(weight: torch.Tensor, count: int) -> torch.Tensor:
    """Copies along a new first dimension. Those of a matrix are stored by columns, as their gradients are, which halves a step's time."""
    if weight.dim() == 2:
        return weight.detach().t().contiguous().repeat(count, 1, 1).transpose(1, 2)
    return torch.stack([weight.detach()] * count)


def _rows_of(stacks: Sequence[torch.Tensor]) -> torch.Tensor:
    """Each party's tensors as one vector."""
    lengths = [stack[0].numel() for stack in stacks]
    vectors = stacks[0].new_empty(len(stacks[0]), sum(lengths))
    for part, stack in zip(vectors.split(lengths, dim=1), stacks):
        part.view(stack.shape).copy_(stack)
    return vectors


def vmap() -> Any:
    """PyTorch 1.13 has it in another package."""
    return (getattr(torch, "func", None) or importlib.import_module("functorch")).vmap
