"""The training and evaluation loops."""

from __future__ import annotations

import contextlib
import itertools
import math
from dataclasses import dataclass, replace
from typing import Any, Iterable, List, Optional, Tuple

import numpy as np
import torch

from ..trainer import Evaluation, Plan
from .batch_checks import CheckedBatches
from .data import Batch, Epoch, Source, shuffler_of, to_device, trains_batch_norm
from .forward import Forward
from .objective import NO_EXAMPLES, Objective
from .scores import ScoreTally
from .steps import Proximal, Steps
from .weighted_loss import WeightedLoss

_STATISTICS_BATCH = 256
_Result = Tuple[torch.Tensor, Any, Any]  # loss, output, target


@dataclass(frozen=True)
class Loop:
    """Runs a module over data. The caller loads the module and sets its mode."""

    model: torch.nn.Module
    forward: Forward
    objective: Objective
    device: str

    def train(
        self, data: Source, optimizer: torch.optim.Optimizer, shared: Iterable[torch.Tensor], plan: Plan, steps: Steps, measure: bool,
    ) -> Tuple[Evaluation, int]:
        """The figures of the last epoch or of all ``steps``, if ``measure``, and the sample count. FedProx applies to ``shared``."""
        order = shuffler_of(plan)
        proximal = Proximal(shared, plan.proximal)
        scheduler = steps.scheduler_of(optimizer, plan)
        batches = CheckedBatches(data, plan, steps.count)
        batch_norm = trains_batch_norm(self.model)
        for parameter in self.model.parameters():
            parameter.grad = None  # with a stale gradient, the optimizer would move a frozen weight
        total = NO_EXAMPLES
        has_undefined = False
        seen = 0
        taken = 0
        for number in range(1, plan.epochs + 1) if steps.count is None else itertools.count(1):
            epoch = Epoch(batches.epoch(order), drop_single=batch_norm)
            for batch in epoch:
                plan.check()
                result = self._step(batch, optimizer, proximal, steps.max_grad_norm)
                if scheduler is not None:
                    scheduler.step()
                if measure and (number == plan.epochs or steps.count is not None):
                    if math.isnan(result[0].item()):
                        has_undefined = True
                    else:
                        total = self.objective.add(total, batch.size, *result)
                taken += 1
                if taken == steps.count:
                    batches.finish()
                    return self._figures(total, has_undefined), data.sample_count(max(seen, epoch.examples))
            seen = epoch.examples
        batches.finish()
        return self._figures(total, has_undefined), data.sample_count(seen)

    @torch.no_grad()
    def evaluate(self, data: Source, plan: Plan) -> Evaluation:
        """The figures over all of ``data``, in batches of the plan's size, which is known to fit in memory."""
        total = NO_EXAMPLES
        weighted = WeightedLoss()
        scores = ScoreTally(self.objective)
        for batch in data.batches(max(plan.batch_size, 1)):
            plan.check()
            with weighted.within(self.model) if self.objective.is_in_module else contextlib.nullcontext():
                output, target = self._forward(batch)
            with weighted:
                loss = self.objective.loss(output, target)
            weighted.add(loss.item(), batch.size)
            total = self.objective.add(total, batch.size, loss, output, target)
            if plan.wants_scores:
                scores.add(output, target)
        total = replace(total, scores=scores.total())
        mean = weighted.mean()
        if mean is None or self.objective.is_summed:
            return total
        return replace(total, loss_sum=mean * total.evaluated)

    @torch.no_grad()
    def features(self, data: Source, plan: Plan) -> np.ndarray:
        """The inputs of the scaling layer, whatever form the batches have."""
        rows = []

        def capture(_: torch.nn.Module, inputs: Any) -> None:
            rows.append(inputs[0].cpu().double().reshape(len(inputs[0]), -1).numpy().copy())

        with self.model.get_submodule("scaling").register_forward_pre_hook(capture):
            for batch in data.batches(_STATISTICS_BATCH):
                plan.check()
                self.forward(self.model, to_device(batch.content, self.device))
        if not rows:
            raise ValueError("the module does not call its scaling layer; begin forward() with self.scaling(inputs)")
        return np.concatenate(rows)

    def run(self, batch: Batch) -> _Result:
        """A batch's loss, output and target."""
        output, target = self._forward(batch)
        return self.objective.loss(output, target), output, target

    def _figures(self, total: Evaluation, has_undefined: bool) -> Evaluation:
        """A batch whose targets are all ignored has a NaN loss, and does no harm. It is left out, unless the NaN has another cause."""
        if has_undefined and not (total.evaluated > 0 and has_finite_weights(self.model)):
            return replace(total, loss_sum=math.nan, evaluated=max(total.evaluated, 1))
        return total

    def _forward(self, batch: Batch) -> Tuple[Any, Any]:
        pair = self.forward(self.model, to_device(batch.content, self.device))
        if not isinstance(pair, (tuple, list)) or len(pair) != 2:
            raise TypeError(f"forward= must return (output, target), not {type(pair).__name__}")
        return pair[0], pair[1]

    def _step(self, batch: Batch, optimizer: torch.optim.Optimizer, proximal: Proximal, max_norm: Optional[float]) -> _Result:
        first: List[_Result] = []

        def gradient() -> Any:
            optimizer.zero_grad()
            loss, output, target = self.run(batch)
            loss.backward()
            proximal.add_gradient()
            if max_norm is not None:
                torch.nn.utils.clip_grad_norm_([weight for group in optimizer.param_groups for weight in group["params"]], max_norm)
            if not first:
                first.append((loss, output, target))
            return loss.detach()

        if isinstance(optimizer, torch.optim.LBFGS):  # its line search evaluates the objective repeatedly
            optimizer.step(lambda: gradient() + proximal.value())
        else:
            gradient()
            optimizer.step()
        return first[0]


def has_finite_weights(model: torch.nn.Module) -> bool:
    return all(bool(weight.isfinite().all()) for weight in model.parameters() if weight.requires_grad)
