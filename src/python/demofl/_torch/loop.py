"""The training and evaluation loops."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Iterable, List, Tuple

import torch
from torch.nn.modules.batchnorm import _BatchNorm

from ..trainer import Evaluation, Plan
from .data import Batch, Epoch, Source, to_device
from .forward import Forward
from .objective import NO_EXAMPLES, Objective

_SEED_MASK = (1 << 63) - 1
_Result = Tuple[torch.Tensor, Any, Any]  # loss, output, target


@dataclass(frozen=True)
class Loop:
    """Runs a module over data. The caller loads the module and sets its mode."""

    model: torch.nn.Module
    forward: Forward
    objective: Objective
    device: str

    def train(
        self, data: Source, optimizer: torch.optim.Optimizer, shared: Iterable[torch.Tensor], plan: Plan, measure: bool,
    ) -> Tuple[Evaluation, int]:
        """The last epoch's figures, if ``measure``, and the sample count. FedProx applies to the trainable ``shared`` parameters."""
        # The server knows the seed, so it gets a generator of its own: owners may draw DP noise from the global one.
        order = torch.Generator().manual_seed(plan.seed & _SEED_MASK)
        anchors = [(weight, weight.detach().clone()) for weight in set(shared) if plan.proximal > 0 and weight.requires_grad]
        batch_norm = any(isinstance(module, _BatchNorm) and module.training for module in self.model.modules())
        for parameter in self.model.parameters():
            parameter.grad = None  # with a stale gradient, the optimizer would move a frozen weight
        total, seen = NO_EXAMPLES, 0
        for number in range(1, plan.epochs + 1):
            epoch = Epoch(data.batches(plan.batch_size, order), drop_single=batch_norm)
            for batch in epoch:
                plan.check()
                result = self._step(batch, optimizer, anchors, plan.proximal)
                if measure and number == plan.epochs:
                    total = self.objective.add(total, batch.size, *result)
            seen = epoch.examples
        return total, data.sample_count(seen)

    @torch.no_grad()
    def evaluate(self, data: Source, plan: Plan) -> Evaluation:
        """The figures over all of ``data``, in batches of the plan's size, which is known to fit in memory."""
        total = NO_EXAMPLES
        for batch in data.batches(max(plan.batch_size, 1)):
            plan.check()
            total = self.objective.add(total, batch.size, *self.run(batch))
        return total

    def run(self, batch: Batch) -> _Result:
        """A batch's loss, output and target."""
        pair = self.forward(self.model, to_device(batch.content, self.device))
        if not isinstance(pair, (tuple, list)) or len(pair) != 2:
            raise TypeError(f"forward= must return (output, target), not {type(pair).__name__}")
        output, target = pair
        return self.objective.loss(output, target), output, target

    def _step(self, batch: Batch, optimizer: torch.optim.Optimizer, anchors: List[Tuple[torch.Tensor, torch.Tensor]], mu: float) -> _Result:
        first: List[_Result] = []

        def gradient() -> Any:
            optimizer.zero_grad()
            loss, output, target = self.run(batch)
            loss.backward()
            for weight, anchor in anchors:  # FedProx: the gradient of mu/2 |w - w_t|^2
                pull = (weight.detach() - anchor).mul_(mu)
                weight.grad = pull if weight.grad is None else pull.add_(weight.grad)
            if not first:
                first.append((loss, output, target))
            return loss.detach()

        if isinstance(optimizer, torch.optim.LBFGS):  # its line search evaluates the objective repeatedly
            optimizer.step(lambda: gradient() + mu / 2 * sum((weight.detach() - anchor).abs().square().sum() for weight, anchor in anchors))
        else:
            gradient()
            optimizer.step()
        return first[0]
