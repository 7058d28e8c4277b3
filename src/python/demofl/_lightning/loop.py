"""The training and evaluation loops of a LightningModule, which Lightning's own Trainer runs."""

from __future__ import annotations

import collections
import contextlib
import importlib
import logging
import math
import threading
from typing import Any, Callable, Deque, Dict, Iterable, Iterator, List, Mapping, Optional, Sequence, Tuple

import torch

from .._serving.figures import figures_of
from .._serving.ignored_keys import TrackedPlan
from .._torch.batch_checks import CheckedBatches
from .._torch.data import Batch, Epoch, Source, shuffler_of, trains_batch_norm
from .._torch.loop import has_finite_weights
from .._torch.steps import Proximal, Steps
from .._torch.weighted_loss import WeightedLoss
from ..scores import Scores
from ..trainer import Evaluation, Job, Plan
from .callbacks import Callbacks
from .loss_scale import LossScale, gradient_scale
from .settings import OptimizerSettings, require_monitored_metrics

_QUIET = {"logger": False, "enable_progress_bar": False, "enable_model_summary": False}


class LightningLoop:
    """The caller loads the module and sets its mode."""

    def __init__(self, model: Any, metrics: Sequence[str], options: Mapping[str, Any], restart_schedulers: bool) -> None:
        bases = [base.__module__ for base in type(model).__mro__ if base.__name__ == "LightningModule"]
        if not bases:
            raise TypeError(f"the model is a {type(model).__name__} and no LightningModule; use demofl.pytorch.PyTorchTrainer")
        self._package = bases[-1].partition(".core.")[0]
        self._model = model
        self._metrics = metrics
        self._options = dict(options)
        self._restart_schedulers = restart_schedulers
        self._callbacks = Callbacks(_listed(options.get("callbacks")), model)
        self._runs = {""}
        self.loss_scale = LossScale()
        devices = options.get("devices", 1)
        count = devices if isinstance(devices, int) else len(_listed(devices))  # "auto" and -1 depend on the machine that trains
        _require_one_device(count * options.get("num_nodes", 1))

    @property
    def package(self) -> Any:
        """``lightning.pytorch`` or ``pytorch_lightning``: their classes do not mix."""
        return importlib.import_module(self._package)

    def begin(self, job: Job) -> None:
        """Another run starts with a new loss scale. One that resumes has got its own back with the party's state."""
        if job.run not in self._runs:
            self.loss_scale = LossScale()
        self._runs.add(job.run)

    def train(self, data: Source, shared: Iterable[torch.Tensor], plan: Plan, steps: Steps) -> Tuple[Evaluation, int]:
        """The loss of the last epoch that ran, or of all ``steps``, and the sample count."""
        order = shuffler_of(plan)
        proximal = Proximal(shared, plan.proximal)
        length = data.batch_count(plan.batch_size, trains_batch_norm(self._model))
        batches = CheckedBatches(data, plan, steps.count)
        feed = _feed(lambda: batches.epoch(order), length, plan)
        by_epoch: Dict[int, _Losses] = collections.defaultdict(_Losses)
        settings = OptimizerSettings(plan)

        def after_batch(trainer: Any, module: Any, output: Any, *_: Any) -> None:
            size = feed.sizes.popleft()
            loss = _loss_of(output)
            if loss is not None and module.automatic_optimization:
                loss *= trainer.accumulate_grad_batches  # Lightning has divided by it
            epoch = trainer.current_epoch if steps.count is None else 0
            if epoch < plan.epochs:  # weight averaging adds an epoch without steps, for batch norms
                by_epoch[epoch].add(_first(trainer.callback_metrics, "train_loss", "loss") if loss is None else loss, size)

        def before_step(trainer: Any, module: Any, optimizer: torch.optim.Optimizer) -> None:
            if plan.proximal:
                proximal.add_gradient(optimizer, gradient_scale(trainer.scaler, optimizer))

        hooks = {"on_train_start": settings.record, "on_train_batch_end": after_batch, "on_before_optimizer_step": before_step}
        limits = {"max_epochs": plan.epochs} if steps.count is None else {"max_epochs": -1, "max_steps": int(steps.count)}
        # The trainer validates apart from fit, which would otherwise warn that it has no data for validation_step.
        validates = type(self._model).validation_step is not self.package.LightningModule.validation_step
        self._model.zero_grad(set_to_none=True)
        with self._trainer(plan, hooks, False, limit_val_batches=0, gradient_clip_val=steps.max_grad_norm, **limits) as trainer:
            try:
                with self.loss_scale.continued(trainer.scaler, plan.index):
                    trainer.fit(self._model, feed, [] if validates else None)
            except self.package.utilities.exceptions.MisconfigurationException:
                require_monitored_metrics(trainer)
                raise
        batches.finish()
        settings.warn_of_ignored(trainer.plan.fields_read)
        if not self._restart_schedulers:
            settings.warn_of_restart(trainer.plan.fields_read)
        losses = by_epoch[max(by_epoch, default=0)]
        mean = math.nan if losses.has_undefined and not has_finite_weights(self._model) else losses.mean
        return figures_of(losses.examples, {"loss": mean}), data.sample_count(feed.examples)

    def evaluate(self, data: Source, plan: Plan) -> Evaluation:
        """The values that ``validation_step`` logs, as Lightning reduces them over an epoch. Class weights count over all batches."""
        size = max(plan.batch_size, 1)
        feed = _feed(lambda: data.batches(size), data.batch_count(size, False), plan)
        losses = _Losses()
        weighted = WeightedLoss()
        in_batch: Dict[str, Any] = {}
        parts: List[Scores] = []

        def after_batch(trainer: Any, module: Any, output: Any, *_: Any) -> None:
            examples = feed.sizes.popleft()
            losses.add(_loss_of(output), examples)
            weighted.add(in_batch.get("val_loss", in_batch.get("loss", _loss_of(output))), examples)
            in_batch.clear()
            if plan.wants_scores:
                if not (isinstance(output, Mapping) and isinstance(output.get("scores"), Scores)):
                    raise ValueError("curves need scores; let validation_step return {'scores': demofl.Scores(labels, logits=logits)}")
                parts.append(output["scores"])

        hooks = {"on_validation_batch_end": after_batch}
        left_out = set(self._callbacks.swapping)
        with self._trainer(plan, hooks, validates=True) as trainer, weighted.within(self._model), _recording_losses(self._model, in_batch):
            trainer.validate(self._model, feed, verbose=False)
            logged = dict(trainer.callback_metrics)
        if self._callbacks.swapping != left_out:  # these figures are of a callback's weights
            return self.evaluate(data, plan)
        loss = weighted.mean()
        if loss is None or in_batch:  # a loss that is logged after the last batch is the module's own total
            loss = _first(logged, "val_loss", "loss")
        means = {name: _first(logged, name, f"val_{name}") for name in self._metrics}
        if loss is None:
            loss = math.nan if losses.has_undefined else losses.mean
        means["loss"] = loss
        for name, value in means.items():
            if value is None:
                raise ValueError(f"validation_step gives no {name}; call self.log('val_{name}', ...) in it")
        scores = {"scores": Scores._joined(parts)} if parts else {}
        return figures_of(feed.examples, {**means, **scores, "accuracy": _first(logged, "val_acc", "val_accuracy", "accuracy")})

    @contextlib.contextmanager
    def _trainer(self, plan: Plan, hooks: Mapping[str, Any], validates: bool, **settings: Any) -> Iterator[Any]:
        # A tensor that the module caches in inference mode could never be used in training.
        defaults: Dict[str, Any] = {**_QUIET, "accelerator": "cpu", "devices": 1, "inference_mode": False}
        known = self.package.callbacks
        with _without_notes(), self._callbacks.for_call(known, validates) as callbacks:
            defaults["enable_checkpointing"] = any(isinstance(callback, known.Checkpoint) for callback in callbacks)
            options = {**defaults, **self._options, **settings, "callbacks": [known.LambdaCallback(**hooks), *callbacks]}
            options["plugins"] = self._plugins()
            trainer = self.package.Trainer(num_sanity_val_steps=0, **options)
            _require_one_device(trainer.num_devices * trainer.num_nodes)
            # Under Slurm, Lightning would load any hpc_ckpt_*.ckpt in its folder over the global model. No option prevents that.
            trainer._checkpoint_connector._user_managed = True
            trainer.plan = TrackedPlan.of(plan)
            try:
                yield trainer
            finally:
                self._model.trainer = None

    def _plugins(self) -> List[Any]:
        """A party is one process. Lightning would take it for a rank of the Slurm, LSF or MPI job that it runs in."""
        environments = importlib.import_module(f"{self._package}.plugins.environments")
        plugins = _listed(self._options.get("plugins"))
        given = [*plugins, getattr(self._options.get("strategy"), "cluster_environment", None)]
        if not any(isinstance(plugin, environments.ClusterEnvironment) for plugin in given):
            plugins.append(environments.LightningEnvironment())
        return plugins


class _Feed:
    """Batches for Lightning, which may read one ahead. ``sizes`` has those of the batches that it has not finished."""

    def __init__(self, batches: Callable[[], Iterable[Batch]], plan: Plan) -> None:
        self._batches = batches
        self._plan = plan
        self.sizes: Deque[int] = collections.deque()
        self.examples = 0

    def __iter__(self) -> Iterator[Any]:
        self.sizes.clear()
        epoch = Epoch(iter(self._batches()), drop_single=False)
        for batch in epoch:
            self._plan.check()
            self.sizes.append(batch.size)
            self.examples = max(self.examples, epoch.examples)
            yield batch.content


class _SizedFeed(_Feed):
    """Lightning stops after ``length`` batches, and derives ``estimated_stepping_batches`` from it."""

    def __init__(self, batches: Callable[[], Iterable[Batch]], plan: Plan, length: int) -> None:
        super().__init__(batches, plan)
        self._length = length

    def __len__(self) -> int:
        return self._length


class _Losses:
    """The mean of batches' losses, weighted by their sizes. A batch whose targets are all ignored has NaN, and is left out of it."""

    def __init__(self) -> None:
        self._sum = 0.0
        self._in_sum = 0
        self.examples = 0

    @property
    def has_undefined(self) -> bool:
        return self._in_sum < self.examples

    @property
    def mean(self) -> Optional[float]:
        if self._in_sum:
            return self._sum / self._in_sum
        return math.nan if self.examples else None

    def add(self, loss: Optional[float], size: int) -> None:
        if loss is None:
            return
        self.examples += size
        if not math.isnan(loss):
            self._sum = self._sum + loss * size
            self._in_sum += size


def _listed(option: Any) -> List[Any]:
    if option is None:
        return []
    return list(option) if isinstance(option, (list, tuple)) else [option]


def _require_one_device(count: int) -> None:
    if count > 1:
        raise ValueError(
            f"devices= and num_nodes= select {count} devices, and a party trains on one, because Lightning would start a copy of the "
            "party's process for each; pass devices=1 or a GPU's index as in devices=[1], or fit in a demofl.client.Script with launcher=")


def _feed(batches: Callable[[], Iterable[Batch]], length: Optional[int], plan: Plan) -> _Feed:
    # Without a length, or with 0, the source itself reports an empty epoch.
    return _SizedFeed(batches, plan, length) if length else _Feed(batches, plan)


def _loss_of(output: Any) -> Optional[float]:
    loss = output.get("loss") if isinstance(output, Mapping) else output
    return loss.item() if isinstance(loss, torch.Tensor) and loss.numel() == 1 else None


def _first(logged: Mapping[str, Any], *names: str) -> Optional[float]:
    return next((float(logged[name]) for name in names if name in logged), None)


@contextlib.contextmanager
def _recording_losses(model: Any, losses: Dict[str, Any]) -> Iterator[None]:
    """Records each logged loss, of which Lightning keeps only a running mean. One that the module reduces in its own way is None."""
    log = model.log

    def record(name: str, value: Any, *arguments: Any, **options: Any) -> None:
        log(name, value, *arguments, **options)
        if name in ("val_loss", "loss"):
            is_mean = isinstance(value, (torch.Tensor, float)) and options.get("reduce_fx", "mean") in ("mean", torch.mean)
            losses[name] = float(value) if is_mean else None

    model.log = record
    try:
        yield
    finally:
        del model.log


@contextlib.contextmanager
def _without_notes() -> Iterator[None]:
    """Lightning lists the machine's devices for every Trainer, and so would in every round of every party. Its warnings stay."""
    thread = threading.get_ident()

    def keeps(record: logging.LogRecord) -> bool:
        return record.thread != thread or record.levelno > logging.INFO

    with contextlib.ExitStack() as stack:
        for package in ("lightning.pytorch", "pytorch_lightning"):  # the one imported last logs for both
            logger = logging.getLogger(f"{package}.utilities.rank_zero")
            logger.addFilter(keeps)
            stack.callback(logger.removeFilter, keeps)
        yield
