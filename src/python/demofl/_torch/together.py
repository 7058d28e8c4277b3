"""Decides which parties of a simulation can train together, and gives them the updates that they would have made alone."""

from __future__ import annotations

from typing import Any, Dict, Hashable, List, Optional, Sequence, Tuple

import torch
from torch.utils.data import DataLoader, Subset, TensorDataset

from .._serving.seeding import seeded
from ..pytorch import PyTorchTrainer, sgd
from ..trainer import Evaluation, Parameters, Plan, Update
from .data import shuffler_of
from .forward import DefaultForward
from .stack_checks import CannotStack, require_known, require_plain, require_same_step
from .stacked import Rows, StackedModule

_STACKED_VALUES = {"cpu": 1 << 19}
"""The most parameters of all parties in one stack, by the kind of device. On a CPU they should stay in its cache."""
_STACKED_VALUES_ELSEWHERE = 1 << 27


def kind_of(trainer: PyTorchTrainer) -> Hashable:
    """Equal for trainers that differ only in their examples. Raises CannotStack."""
    if type(trainer) is not PyTorchTrainer:
        raise CannotStack(f"{type(trainer).__name__} may train in its own way")
    if trainer._stateless_model is None:
        raise CannotStack("the module has batch norm or other tensors that each party keeps")
    steps = trainer._steps
    if trainer._optimizer is not sgd or steps.count or steps.max_grad_norm or steps.scheduler:
        raise CannotStack("the trainers have optimizer=, scheduler=, steps= or max_grad_norm=")
    whole = _whole_of(trainer._dataset._data)
    if type(whole) is not TensorDataset or trainer._dataset._collate_fn is not None or not trainer._trains:
        raise CannotStack("their data is not a TensorDataset, or a Subset of one, without collate_fn=")
    fields = tuple((field.shape[1:], field.dtype, field.device) for field in whole.tensors)
    objective = trainer._loop.objective
    forward = None if isinstance(trainer._loop.forward, DefaultForward) else id(trainer._loop.forward)
    return id(trainer.model), forward, _identity_of(objective._loss), objective.is_summed, trainer.evaluates, repr(trainer._classes), fields


def bytes_of(trainer: PyTorchTrainer) -> Dict[int, int]:
    """The sizes of the tensors behind a trainer's datasets, by their addresses. Parties may share them."""
    fields = [field for data in trainer._examples() for field in getattr(_whole_of(data), "tensors", ()) if torch.is_tensor(field)]
    return {field.data_ptr(): field.numel() * field.element_size() for field in fields}


class Group:
    """The parties of one :func:`kind_of`, over a whole run."""

    def __init__(self, first: PyTorchTrainer) -> None:
        self._first = first
        self._is_checked = False

    def train(self, parameters: Parameters, parties: Sequence[Tuple[PyTorchTrainer, Plan]]) -> List[Tuple[memoryview, Update]]:
        """Each party's trained vector, and its update without parameters. Any exception means that they must train alone."""
        first = self._first
        require_known(first._loop)
        plans = [trainer._steps.scheduled(plan) for trainer, plan in parties]
        if len({plan.learning_rate for plan in plans}) > 1:
            raise CannotStack("schedule= gives them different learning rates")
        with first._modes.training():
            names = list(first._load(parameters)[1])
            require_plain(first.model, names)
            stack = StackedModule(first._loop, names)
            rows = [_rows_of(trainer, plan) for (trainer, _), plan in zip(parties, plans)]
            if not self._is_checked:
                with seeded(plans[0]):
                    require_same_step(first._loop, stack, [field[:plans[0].batch_size] for field in rows[0].fields])
                self._is_checked = True
            validations = [_validation_of(trainer, plan) for (trainer, _), plan in zip(parties, plans)]
            trained: Dict[int, Tuple[memoryview, Evaluation]] = {}
            for indices in self._stacks(rows, sum(array.size for array in parameters.values())):
                vectors, figures = stack.train([rows[index] for index in indices], plans[0], measures=not first.evaluates)
                trained.update(zip(indices, zip((row.data.cast("B") for row in vectors.numpy()), figures)))
        return [_answer(trainer, *trained[index], validations[index]) for index, (trainer, _) in enumerate(parties)]

    def _stacks(self, rows: Sequence[Rows], values: int) -> List[List[int]]:
        """Parties of similar size share a stack, so that few steps have only some of them."""
        device = torch.device(self._first._loop.device).type
        count = _STACKED_VALUES.get(device, _STACKED_VALUES_ELSEWHERE) // values
        if count < 2:
            raise CannotStack("the module is too large to gain from it")
        by_size = sorted(range(len(rows)), key=lambda index: -len(rows[index].fields[0]))
        return [by_size[at:at + count] for at in range(0, len(by_size), count)]


def _whole_of(data: Any) -> Any:
    return data.dataset if type(data) is Subset else data


def _identity_of(loss: Any) -> Hashable:
    """Each trainer may have its own instance of one of PyTorch's losses."""
    is_builtin = isinstance(loss, torch.nn.Module) and type(loss).__module__ == "torch.nn.modules.loss"
    if is_builtin and not [*loss.buffers(), *loss.children(), *loss._forward_hooks, *loss._forward_pre_hooks]:
        return type(loss), tuple(item for item in vars(loss).items() if not item[0].startswith("_"))
    return id(loss)


def _rows_of(trainer: PyTorchTrainer, plan: Plan) -> Rows:
    """The orders are those of the trainer's own batches."""
    data: Any = trainer._dataset._data
    shuffler = shuffler_of(plan)
    if type(data) is TensorDataset:
        return Rows(data.tensors, [torch.randperm(len(data), generator=shuffler) for _ in range(plan.epochs)], trainer._loop.objective)
    positions: Any = range(len(data))
    loader = DataLoader(positions, batch_size=len(data), shuffle=True, generator=shuffler, collate_fn=torch.tensor)
    orders = [order for _ in range(plan.epochs) for order in loader]
    return Rows(data.dataset[torch.as_tensor(data.indices)], orders, trainer._loop.objective)


def _validation_of(trainer: PyTorchTrainer, plan: Plan) -> Optional[Evaluation]:
    """Of the model as received, which the module holds throughout."""
    if trainer._holdout is None:
        return None
    with seeded(plan):
        return trainer._validate(trainer._holdout, plan)


def _answer(trainer: PyTorchTrainer, vector: memoryview, seen: Evaluation, validation: Optional[Evaluation]) -> Tuple[memoryview, Update]:
    figures = validation or seen
    count = trainer._sample_count or len(trainer._dataset._data)
    return vector, Update(
        {}, count, figures.loss_sum, figures.correct, figures.evaluated, metrics=figures.metrics, held_out=validation is not None,
        has_accuracy=figures.has_accuracy)
