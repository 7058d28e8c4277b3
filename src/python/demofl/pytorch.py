"""Trains a PyTorch module."""

from __future__ import annotations

import dataclasses
from typing import Any, Callable, Collection, ContextManager, Dict, Iterable, Mapping, Optional, Sequence, Tuple, Union

import torch
from torch.utils.data import DataLoader, Dataset

from . import scaling
from ._calls import CallKind
from ._hooks import Lifetime
from ._records import diagnostic_of
from ._serving import classes as _classes
from ._serving.failures import ONLY_EVALUATES
from ._serving.held_models import TRAINED
from ._serving.job_states import JobStates
from ._torch import originals
from ._torch.classes import classes_of
from ._torch.data import Collate, Source
from ._torch.dice import dice as dice  # noqa: F401
from ._torch.forward import DefaultForward, Forward
from ._torch.local import LocalState
from ._torch.loop import Loop
from ._torch.modes import Modes
from ._torch.objective import Metric, Objective, right_answers
from ._torch.opacus import private_steps_only
from ._torch.optimizers import OptimizerFactory as OptimizerFactory
from ._torch.optimizers import default_rate_of, factory_of, use_default_rate
from ._torch.private import ClippedGradients, poisson_sample, require_separable
from ._torch.selection import Patterns, Selection
from ._torch.shards import region_of
from ._torch.state import ModuleState, array_of, checksum, is_continuous, spelling
from ._torch.steps import Scheduler, Steps
from ._vectors import sha256_of
from ._warnings import Notice, Notices, deliver, sent_to, warn_without_raising
from .trainer import Evaluation, GradientSum, Job, JobRefused, Parameters, Plan, Shape, Update

Loss = Callable[[Any, Any], torch.Tensor]
Data = Union[Dataset, DataLoader, Sequence]

_TELLING_SAMPLE = 8  # fewer examples may all be broken ones by chance


class _DefaultDevice(str):
    """Tells the default of ``device=`` from an explicit "cpu"."""


def sgd(parameters: Iterable[torch.nn.Parameter], plan: Plan) -> torch.optim.Optimizer:
    """What the plan says: stochastic gradient descent with its learning rate, momentum and weight decay."""
    return torch.optim.SGD(parameters, lr=plan.learning_rate, momentum=plan.momentum, weight_decay=plan.weight_decay)


def count_correct(output: Any, target: Any) -> int:
    """How many rows of class scores have their largest at the target's class; 0 for anything that is no classification."""
    return right_answers(output, target) or 0


class PyTorchTrainer:
    """Trains ``model`` on ``dataset`` as the federation's plan says.

    model
        The federation averages the tensors of the job's start file (:meth:`save_start`), by their names in ``state_dict()``. That file
        and the result have the plain module's names, without the prefixes of ``torch.compile``, data-parallel wrappers or Opacus.
    dataset
        A ``Dataset``, an ``IterableDataset``, or a ``DataLoader``, which keeps its own batch size and sampler. Examples are tuples that
        end with the target, or dicts. A dict is passed by keyword if it matches the module's ``forward``, and whole to a
        ``forward(self, batch)``. Otherwise the input is ``image``, ``images``, ``img``, ``input``, ``inputs``, ``features``, ``x`` or the
        only other tensor. The target is ``labels``, ``label``, ``targets``, ``target`` or ``y``, or else ``seg`` or ``mask``.
        With None, the trainer only evaluates on ``holdout``.
    loss
        ``loss(output, target)``, such as ``torch.nn.functional.cross_entropy``. None takes the module's own ``output.loss``.
        PyTorch's own losses get ``output.logits`` if that exists, while your functions get the whole output.
    optimizer
        Makes a round's optimizer from the parameters and the plan; :func:`sgd` by default. Its state does not outlive the round.
        A class such as ``torch.optim.Adam``, or a ``functools.partial`` of one, gets the job's ``lr``, and its ``momentum`` and
        ``weight-decay`` if they are above 0. The keywords of a ``partial`` take precedence. If the job sets no ``lr``, an optimizer
        other than ``SGD``, ``ASGD`` and ``Adagrad`` has its own default rate, also where your function gives it the plan's.
        A module of Opacus is refused with any optimizer but a ``DPOptimizer``, so give it a function that makes one.
    holdout
        Validation data. With it the figures are those of the model *as received*, and the trainer answers evaluation rounds. Without it
        they are those of the last training epoch. With class weights or ``ignore_index`` in PyTorch's cross-entropy or NLL, a party's
        validation loss is that of all its rows as one batch. Parties' losses are then averaged by their numbers of examples.
    device
        Moves the module to this device. If it is not given, the module stays where it is, and batches go to its first parameter.
    correct
        Counts a batch's right answers. By default accuracy is measured for class scores, and for one score with PyTorch's BCE losses.
    metrics
        Functions ``metric(output, target)`` that give a batch's ``(sum, count)``, by name; :func:`dice` is one.
    logits
        ``logits(output)`` gives a batch's logits for pooled curves and :func:`dice`.
        The default covers the same outputs as that of ``correct``.
    schedule
        ``schedule(plan)`` gives the round's learning rate.
    steps
        The optimiser steps of a round, in place of the job's ``epochs``. The data is reshuffled whenever it runs out, and may be endless.
        A ``DataLoader`` that does not shuffle is refused if a round does not reach its end.
    max_grad_norm
        Clips each step's gradient to this L2 norm. This is no differential privacy.
    scheduler
        ``scheduler(optimizer)`` or ``scheduler(optimizer, plan)`` makes a round's learning rate scheduler, which steps after every batch.
        With ``steps=100``, this one decays linearly over the whole job:
        ``LambdaLR(optimizer, lambda step: 1 - (100 * (plan.index - 1) + step) / (100 * plan.rounds))``.
    local
        Tensors that never leave this party: names of tensors or submodules, with shell wildcards, or module classes.
        They are rolled back when a round fails or is repeated.
    local_path
        A file for the local tensors. It is written after every round, and read here if it exists. They then continue in every job.
    shared
        Frozen or integer tensors that :meth:`save_start` also writes, named as in ``local``, which takes precedence.
    check_frozen
        With False, :meth:`save_start` writes no fingerprint of the frozen weights, and the trainer accepts a job with other ones.
    classes
        The class names in the order of their numbers, or a dict of numbers by name. By default they are the dataset's ``class_to_idx``,
        ``classes`` or Hugging Face ``ClassLabel``, unless the output layer is ``local``. :meth:`save_start` writes them for the server
        and all parties, or only their hash if the output layer has another size. A trainer refuses a job that numbers a class differently,
        or has another name for a number. Under an epsilon, names from the dataset only give a warning, because a refusal would tell the
        server about them. With False, nothing is written or compared.
    collate_fn
        Makes a batch from a list of examples, as in a ``DataLoader``.
    forward
        ``forward(model, batch)`` gives ``(output, target)``, for batches of any other form, as in
        ``lambda model, batch: (model(batch["scan"]), batch["outcome"])``.
    reduction
        ``"sum"`` if the loss sums over the batch. By default, the loss's own ``reduction``, or else ``"mean"``.
    sample_count
        The party's weight, in place of its number of examples. For an ``IterableDataset`` or a custom batch sampler, the default is the
        number of examples that the round has read, up to one pass over the data.

    Where an epoch's last batch would have one example and the module trains a batch norm, that batch is dropped. A layer in ``eval()``
    stays so if it is frozen or its parent is training, and all other layers train. A module's own ``training_step`` is ignored, with a
    warning. The plan's seed shuffles a map-style dataset. Other generators are seeded only if the plan is ``repeatable``.

    Trainers that take turns may share a module. Each keeps its own local tensors and integer buffers.

    A module that has a :class:`Scaling` named ``scaling`` also measures the columns of its inputs, where a federation standardizes them.
    """

    _calls_training_step = False

    def __init__(
        self, model: torch.nn.Module, dataset: Optional[Data], loss: Optional[Loss], *, optimizer: Union[OptimizerFactory, type] = sgd,
        holdout: Optional[Data] = None, device: str = _DefaultDevice("cpu"), correct: Callable[[Any, Any], int] = count_correct,
        metrics: Optional[Mapping[str, Metric]] = None, schedule: Optional[Callable[[Plan], float]] = None, local: Patterns = (),
        local_path: Optional[str] = None, shared: Patterns = (), collate_fn: Optional[Collate] = None, forward: Optional[Forward] = None,
        reduction: Optional[str] = None, sample_count: Optional[int] = None, steps: Optional[int] = None,
        max_grad_norm: Optional[float] = None, scheduler: Optional[Scheduler] = None, check_frozen: bool = True, classes: Any = None,
        logits: Optional[Callable[[Any], torch.Tensor]] = None,
    ) -> None:
        self._notices = Notices()  # found once, and true of every job
        if hasattr(model, "training_step") and not self._calls_training_step:
            text = "PyTorchTrainer ignores the module's training_step and optimisers; use demofl.lightning.LightningTrainer"
            unused = diagnostic_of("trainer-method-unused", "training_step", text)
            deliver(Notice(unused, UserWarning))
            self._notices.add(Notice(unused, category=None))
        self._steps = Steps(steps, max_grad_norm, schedule, scheduler)
        if collate_fn is not None and all(data is None or isinstance(data, DataLoader) for data in (dataset, holdout)):
            raise ValueError("collate_fn= does not apply to a DataLoader; give it to the DataLoader itself")
        if sample_count is not None and sample_count < 1:
            raise ValueError("sample_count= must be 1 or more")
        self._trains = dataset is not None
        if dataset is None:
            if holdout is None:
                raise ValueError("a trainer without a dataset only evaluates, and needs holdout=")
            dataset = holdout
        self._dataset = Source("dataset", dataset, collate_fn)
        self._holdout = None if holdout is None else Source("holdout", holdout, collate_fn)
        self._patterns = [given if isinstance(given, (str, type)) else list(given) for given in (local, shared)]
        selection = Selection(model, *self._patterns)
        selection.require_supported()
        self._classes = classes_of(classes, {"dataset": dataset, "holdout": holdout}, selection)
        self._local = LocalState(selection.state, selection.local, local_path)
        self._state_lifetime = Lifetime.MODEL if local_path is None else Lifetime.FILE
        self._checks_frozen = check_frozen
        if not isinstance(device, _DefaultDevice):
            model.to(device)
        # A plain "cuda" means each thread's current GPU, and rounds run in other threads than this one.
        device = next((str(tensor.device) for tensor in [*model.parameters(), *model.buffers()]), str(device))
        self.model = model
        objective = Objective(loss, reduction, None if correct is count_correct else correct, metrics or {}, logits)
        self._loop = Loop(model, forward or DefaultForward(model, own_loss=loss is None), objective, device)
        self._modes = Modes(model)
        self._optimizer = sgd if optimizer is sgd else factory_of(optimizer, schedule is not None)
        self._default_rate = default_rate_of(optimizer)
        self._job_has_default_rate = False
        self._sample_count = sample_count
        self._is_uncoupled = False
        self._loss_notices = Notices()
        self.standardizes = isinstance(getattr(model, "scaling", None), Scaling)
        self.evaluates = holdout is not None

    def describe(self, job: Job) -> Dict[str, Shape]:
        """The job's tensors, or those of :meth:`save_start` if it lists none. Raises :class:`~demofl.JobRefused` unless they fit."""
        if CallKind.of_job(job).trains and not self._trains:
            raise JobRefused(ONLY_EVALUATES)
        _classes.compare(self._classes, job)
        with self._modes.training():
            selection = self._selection()
            shapes = dict(job.tensors) or {name: selection.state.shape(name) for name in selection.default()}
            own = spelling(shapes, self.model, selection.state.entries)
            try:
                selection.check_job(own)
                selection.check_omissions(job, own, self._checks_frozen, has_trained=self._local.has_trained)
                if job.per_example:
                    self._require_per_example(selection, own)
                    if not self._is_uncoupled:  # once, because later the module holds weights that the server chose
                        with sent_to(self._loss_notices.add):
                            ClippedGradients(self._loop, selection, own).require_uncoupled(self._dataset)
                        self._is_uncoupled = True
                    deliver(*self._loss_notices)
            except ValueError as error:
                raise JobRefused(str(error)) from error
            deliver(*self._notices)
            self._local.begin(job)
            self._job_has_default_rate = job.keys is not None and "lr" not in job.keys
            return shapes

    def train(self, parameters: Parameters, plan: Plan) -> Update:
        """One round of local training, or the columns' statistics before it."""
        if not self._trains:
            raise JobRefused(ONLY_EVALUATES)
        if plan.stage != "training":
            with self._modes.evaluation():
                return scaling.measure(parameters, self._loop.features(self._dataset, plan), plan)
        if self._job_has_default_rate and self._default_rate is not None:
            plan = dataclasses.replace(plan, learning_rate=self._default_rate)
        elif self._job_has_default_rate and self._steps.schedule is not None:
            # The schedule starts from the optimiser's own rate, and only a call shows which optimiser a function makes.
            plan = use_default_rate(self._optimizer(self.model.parameters(), plan), plan)
        plan = self._steps.scheduled(plan)
        with self._modes.training(), self._local.training(plan), self._dataset.seeded(plan):
            selection, own = self._load(parameters)
            validation = None if self._holdout is None else self._validate(self._holdout, plan)
            shared = [parameter for name, parameter in selection.state.parameters.items() if name not in selection.local]
            with selection.guard_absent(own), private_steps_only([self.model]):
                seen, count = self._fit(shared, plan, measure=validation is None)
            arrays = [array.copy() if name in selection.local else selection.state.trained(name, array) for name, array in own.items()]
        trained = dict(zip(parameters, arrays))
        figures = validation or seen
        return Update(
            trained, self._sample_count or count, figures.loss_sum, figures.correct, figures.evaluated, metrics=figures.metrics,
            held_out=validation is not None, has_accuracy=figures.has_accuracy, untrained_local=figures.untrained_local)

    def clipped_gradients(self, parameters: Parameters, plan: Plan) -> GradientSum:
        """One round of differential privacy per record: the sum of a secret Poisson sample's clipped gradients, by ``torch.func``.

        The check for a loss that couples examples tries up to six of them, and can miss it. Such a loss is still private, but sees each
        example alone. A gradient that is not finite counts as zero.

        Class weights multiply each example's loss before clipping, and unlike in PyTorch the loss is not divided by their sum. The trainer
        warns if their average is far from 1. Larger weights need a larger ``gradient-clip``.
        """
        with self._modes.training(), self._local.evaluation(plan.index):
            selection, own = self._load(parameters)
            count = self._require_per_example(selection, own)
            gradients, rows = ClippedGradients(self._loop, selection, own), poisson_sample(count, plan.sample_rate)
            sums, lost = gradients.sum(self._dataset, rows, plan), gradients.not_finite
        if lost:
            warn_without_raising(
                "example-gradient-not-finite", plan.party,
                f"{plan.party} has examples whose gradient is not finite in '{lost[0]}' (round {plan.index}). They count as zero; look for "
                "missing or extreme values in its data")
        is_void = len(lost) == len(rows) >= min(count, _TELLING_SAMPLE)
        return GradientSum(dict(zip(parameters, sums.values())), count, dict(zip(own, parameters))[lost[0]] if is_void else None)

    def evaluate(self, parameters: Parameters, plan: Plan) -> Evaluation:
        """The figures of ``parameters``, with this party's local tensors, on ``holdout``."""
        if self._holdout is None:
            raise ValueError("this trainer has no validation data; pass holdout=")
        # Loaded in training mode, because some LoRA layers merge their adapters into the base in eval().
        with self._modes.training(), self._local.validation(parameters, plan):
            self._load(parameters)
            return self._validate(self._holdout, plan)

    def save_start(self, path: str) -> None:
        """Writes a job's ``start:`` file: trainable parameters (tied ones once), buffers that training may change, and ``shared``.

        These tensors are averaged as float32, and integers are then rounded. A buffer that contains inf or NaN is left out, as is extra
        state that is not a tensor. A sparse or ``torch.qint8`` tensor must be ``local``, and is neither saved nor rolled back. One that is
        lazy or on the meta device is refused, and so is a job that lacks a trainable tensor that is not ``local``.

        The file also has a fingerprint of the frozen weights: four random projections of a sample from each, which tolerate rounding to 16
        bits. A trainer with other weights refuses the job, or under an epsilon only warns its owner. Buffers, local tensors, and tensors
        with fewer than 32 values are not compared, nor is the unused original of a layer that PEFT trains as a copy, such as a
        classifier's head. Of a frozen layer that is quantised, as in QLoRA, the codes and scales are compared. If a start file has no
        such fingerprint, a local run compares all tensors that the job leaves out between its trainers, and a node warns of them.
        """
        with self._modes.training():
            selection = self._selection()
            if not selection.default():
                raise ValueError("the module has no tensor to average: all are frozen or local")
            selection.warn_of_omissions(selection.default(), of_frozen=False)
            selection.start(self._checks_frozen, self._classes).save(path)

    def load_result(self, parameters: Parameters) -> None:
        """Puts the federation's model and this party's local tensors into the module. :func:`demofl.run` ends with this call.

        A trainer that was made after the run lacks that party's local tensors, and raises ValueError. Use :meth:`Result.party_model`.
        """
        states = JobStates.of(self)
        states.check_loaded(parameters)
        if not states.has_been_offered and self._local.is_untrained and sha256_of(parameters) in TRAINED:
            raise ValueError(
                "this trainer has had no part in the run, so the local tensors in its module are not known to be its party's; load that "
                "party's model with demofl.pytorch.load(module, result.party_model(name)). To keep the module's present local tensors, "
                "use demofl.pytorch.load(module, parameters, strict=False)")
        with self._modes.training():
            self._local.settle(is_own_module=not states.stands_for_all)
            selection, _ = self._load(parameters)
            originals.forget(selection.state)

    def local_tensors(self) -> Parameters:
        """Float32 copies of the tensors named in ``local``. With a checkpoint they make up this party's model."""
        local = self._selection().local
        return {name: array_of(tensor) for name, tensor in self._local.snapshot().tensors.items() if name in local}

    def keep_state(self, path: Optional[str], resume: bool) -> None:
        """Keeps local tensors and integer buffers in a file, unless there is a ``local_path``. :func:`demofl.run` calls this."""
        if self._local.is_empty:
            return
        with self._modes.training():
            self._local.keep(path, resume)

    def party_state(self) -> Any:
        """Local tensors and integer buffers, also as they were before the last round; None without any."""
        if self._local.is_empty:
            return None
        with self._modes.training():
            return self._local.export()

    def load_party_state(self, state: Any) -> None:
        """Continues from another trainer's :meth:`party_state`."""
        with self._modes.training():
            self._local.adopt(state)

    @property
    def _stateless_model(self) -> Optional[torch.nn.Module]:
        return self.model if type(self) is PyTorchTrainer and self._local.is_empty else None

    def _load_committed(self, parameters: Parameters, rounds: Optional[int]) -> None:
        """Replaces local training by the federation's model after ``rounds`` rounds, when a run ends without a result."""
        with self._modes.training():
            self._local.roll_back(rounds)
            self._load(parameters)

    def _start_metadata(self, arrays: Parameters) -> Dict[str, str]:
        """For a start file that is written from the user's arrays."""
        with self._modes.training():
            metadata = self._selection().start_metadata(spelling(arrays, self.model)) if self._checks_frozen else {}
        return _classes.with_classes(metadata, self._classes)

    def _with_own_tensors(self, job: Job) -> str:
        """The job's fingerprint for the other trainers of this process, with the tensors that it fails to cover."""
        with self._modes.training():
            selection = self._selection()
            names = spelling(dict.fromkeys(job.tensors), self.model, selection.state.entries)
            return selection.with_own_tensors(job.frozen_fingerprint, names, self._local.has_trained)

    def _checksums(self, names: Iterable[str]) -> Dict[str, int]:
        """Tells later whether the module still holds a run's result."""
        with self._modes.training():
            tensors = ModuleState(self.model).tensors
            return {name: checksum(tensors[name]) for name in spelling(dict.fromkeys(names), self.model) if name in tensors}

    def _examples(self) -> Tuple[Any, ...]:
        return tuple(source._data for source in (self._dataset, self._holdout) if source is not None)

    def _metric_names(self) -> Collection[str]:
        return self._loop.objective._metrics

    def _save_state(self) -> None:
        self._local._save()

    def _unsaved(self) -> ContextManager[None]:
        return self._local.unsaved()

    def _require_per_example(self, selection: Selection, names: Collection[str]) -> int:
        """The dataset's size. Raises ValueError unless this trainer can run DP-SGD."""
        if self._optimizer is not sgd or self._steps != Steps() or self._sample_count is not None:
            raise ValueError(
                "with differential privacy per record the server takes the step, so optimizer=, schedule=, scheduler=, steps=, "
                "max_grad_norm= and sample_count= do not apply; leave them out, and set lr and server-optimizer in the job")
        require_separable(selection, names)
        return self._dataset.population()

    def _selection(self) -> Selection:
        return Selection(self.model, *self._patterns)

    def _load(self, parameters: Parameters) -> Tuple[Selection, Parameters]:
        """Also gives the arrays under the module's names."""
        selection = self._selection()
        own = spelling(parameters, self.model, selection.state.entries)
        selection.load(own)
        return selection, own

    def _validate(self, holdout: Source, plan: Plan) -> Evaluation:
        with self._modes.evaluation(), holdout.seeded(plan):
            return dataclasses.replace(self._measure(holdout, plan), untrained_local=self._local.is_untrained)

    def _fit(self, shared: Iterable[torch.Tensor], plan: Plan, measure: bool) -> Tuple[Evaluation, int]:
        optimizer = self._optimizer(self.model.parameters(), plan)
        if self._job_has_default_rate and self._default_rate is None and self._steps.schedule is None:
            plan = use_default_rate(optimizer, plan)
        return self._loop.train(self._dataset, optimizer, shared, plan, self._steps, measure)

    def _measure(self, holdout: Source, plan: Plan) -> Evaluation:
        return self._loop.evaluate(holdout, plan)


class Scaling(torch.nn.Module):
    """The first layer of a standardized model: as an attribute ``scaling``, its buffers have the federation's names."""

    mean: torch.Tensor
    magnitude: torch.Tensor
    variance: torch.Tensor

    def __init__(self, columns: int) -> None:
        super().__init__()
        self.register_buffer("mean", torch.zeros(columns))
        self.register_buffer("magnitude", torch.zeros(columns))  # only from zero does a sum over the parties make exactly zero
        self.register_buffer("variance", torch.ones(columns))

    def forward(self, inputs: torch.Tensor) -> torch.Tensor:
        """Every column with mean 0 and deviation 1; one of nothing but zeros as zeros."""
        factors = 1 / (self.magnitude * (self.variance.clamp(min=0) + scaling.EPSILON).sqrt())
        return (inputs - self.mean) * torch.where((factors > 0) & factors.isfinite(), factors, torch.zeros_like(factors))


class RoundSums(torch.nn.Module):
    """Buffers of these shapes. As a module's attribute ``round_sums`` they are summed over the parties, into :attr:`demofl.Round.sums`.

    They are zero when a party's round begins.
    """

    def __init__(self, **shapes: Union[int, Shape]) -> None:
        super().__init__()
        for name, shape in shapes.items():
            self.register_buffer(name, torch.zeros(shape))


def tensors_of(model: torch.nn.Module) -> Parameters:
    """Copies of all the module's floating point and complex tensors as float32 arrays, by name, also frozen and tied ones."""
    selection = Selection(model)
    selection.require_supported()
    if selection.state.sharded:
        raise ValueError("the module is sharded, so this rank has only a part of it; read the model from the run's result")
    return selection.state.read(name for name, tensor in selection.state.tensors.items() if is_continuous(tensor))


def load(model: torch.nn.Module, parameters: Parameters, *, strict: bool = True) -> None:
    """Puts arrays, such as a checkpoint's by :func:`demofl.safetensors.load`, into the module's tensors of the same names.

    Tensors that a start file omits, such as frozen ones, may be missing and keep their values. With ``strict=False`` any tensor may.
    Names match with and without the ``_orig_mod.`` of ``torch.compile`` and the ``module.`` of data-parallel wrappers.
    """
    selection, parameters = Selection(model), spelling(parameters, model)
    selection.check_result({name: array.shape for name, array in parameters.items()}, strict)
    sharded = selection.state.sharded
    selection.state.write({name: array[region_of(sharded[name])] if name in sharded else array for name, array in parameters.items()})
