"""Runs Flower clients unchanged, with DemoFl's secure aggregation and failover in place of Flower's server."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import os
import pathlib
import pkgutil
import sys
import weakref
from typing import Any, Callable, Dict, Iterator, Mapping, Optional, Tuple, Union

from . import safetensors
from ._calls import CallKind
from ._flower.buffers import buffers_of, unrecognised
from ._flower.clients import AppCaller, Reply, caller_of, is_a, warn_of_missing_api
from ._flower.layers import OwnLayers
from ._flower.proximal import PROXIMAL_KEYS, watching_proximal
from ._flower.values import for_client, from_client, named_arrays, shapes_of, translate_metrics
from ._hooks import Lifetime
from ._serving.figures import count_of, figures_of, update_of
from ._serving.snapshots import modules_in
from ._torch.opacus import private_steps_only
from ._vectors import sha256_of
from ._warnings import warn, warn_without_raising
from .trainer import Evaluation, Job, Parameters, Plan, Shape, Update

Config = Union[Mapping[str, Any], Callable[[int], Mapping[str, Any]], None]
"""A dict, or a function of the round's number, like Flower's ``on_fit_config_fn``."""

_IGNORED_KEYS = ("lr", "epochs", "batch", "momentum", "weight-decay")

_trained_from: weakref.WeakKeyDictionary[Any, str] = weakref.WeakKeyDictionary()
"""The hash of the start model that each client object gave before it first trained; empty if it gave none."""


class FlowerTrainer:
    """A trainer that calls a Flower client as Flower's ``FedAvg`` does.

    client
        A ``ClientApp``, a ``client_fn``, or an instance of ``NumPyClient`` or ``Client``.
    initial
        The start model, which also gives the arrays' names, order and dtypes: a PyTorch module, an ``ArrayRecord``, or a dict or list of
        arrays. By default, the client's ``get_parameters()``. With neither, the client gets the job's tensors as float32.
    node_config, run_config
        The ``Context``'s. The server cannot change them.
    train_config, evaluate_config
        A message's config has the job's ``config:`` and ``server-round``, then these entries, which take precedence.

    The job's ``proximal`` is sent as ``proximal-mu`` and ``proximal_mu``, and a client that reads neither gives a warning.
    Messages use the keys ``arrays``, ``config`` and
    ``num-examples``. The metrics ``loss``, and beside it ``accuracy`` or ``acc``, may have the prefix ``train_`` in training, and
    ``eval_``, ``val_`` or ``test_`` in evaluation. An accuracy keeps its unit, a fraction or percent. A client that evaluates no examples
    does not count towards that round's ``k-min``. A ``client_fn`` is also called when the trainer is made, to find its methods.

    In a list of arrays, batch norms are recognised by their pattern, so that their statistics skip a server optimiser. That fails for
    Keras batch norms that have already been trained. The trainer warns of such arrays, and asks for a dict with names as ``initial``.

    Calling a ``ClientApp`` needs a few of Flower's private names. The trainer looks for all that it uses before a job's first round,
    and warns only if your version lacks one.
    """

    _state_lifetime = Lifetime.RUN  # as in Flower

    def __init__(
        self, client: Any, *, initial: Any = None, node_config: Optional[Mapping[str, Any]] = None,
        run_config: Optional[Mapping[str, Any]] = None, train_config: Config = None, evaluate_config: Config = None,
    ) -> None:
        self._client = caller_of(client, node_config or {}, dict(_flat(run_config or {})))
        has_client_object = is_a(client, "NumPyClient", "Client")
        self._client_object = getattr(client, "numpy_client", client) if has_client_object else None
        self._initial = named_arrays(self._client.initial() if initial is None else initial)
        self._own_start = sha256_of(self._initial) if initial is None and has_client_object else ""
        self._buffers: Dict[str, Any] = buffers_of(initial, self._initial)
        self._train_config = train_config
        self._evaluate_config = evaluate_config
        self.evaluates = self._client.evaluates
        self._has_trained = False
        with contextlib.suppress(TypeError):  # the client cannot be a weak key
            self._has_trained = self._client_object in _trained_from

    def describe(self, job: Job) -> Optional[Mapping[str, Shape]]:
        """The initial model's shapes, if there is one. Warns of job keys that do not reach the client."""
        if isinstance(self._client, AppCaller):
            warn_of_missing_api(self._client)
        ignored = [key for key in _IGNORED_KEYS if key in (job.keys or ())]
        if ignored:
            warn(
                "trainer-ignores-key", ", ".join(ignored),
                f"The job sets {', '.join(ignored)}, which a Flower client ignores. Move each value to the job's config or the trainer's "
                "run_config=, under the name that the client reads.")
        if (doubtful := unrecognised(self._initial, self._buffers.get("buffers", ()))) and "server-optimizer" in job.averaging_keys:
            warn(
                "flower-buffers-unnamed", "",
                f"Array {doubtful[0]} may be a batch norm's variance, which the server optimiser must not step. Pass initial= as a dict "
                "with the arrays' names, such as moving_mean and moving_variance.")
        return shapes_of(self._initial) or None

    def _unused_keys(self) -> Tuple[str, ...]:
        return _IGNORED_KEYS

    def train(self, parameters: Parameters, plan: Plan) -> Update:
        """Calls ``fit``, or the app's train function."""
        with contextlib.suppress(TypeError):  # there is no client object, or it cannot be a weak key
            _trained_from[self._client_object] = _trained_from.get(self._client_object) or self._own_start
        layers = OwnLayers(self._client_object) if plan.trained_before and not self._has_trained else None
        self._has_trained = True
        arrays = for_client(parameters, self._initial)
        with private_steps_only(modules_in(self._client_object)):
            train = functools.partial(self._client.train, trained_before=plan.trained_before)
            reply = _call(train, arrays, plan, self._train_config)
        trained = from_client(reply.arrays, arrays)
        examples = count_of(reply.examples, least=0)
        if layers is not None and (lost := layers.beside(trained, changed=True)):
            warn_without_raising(
                "local-state-missing", plan.party,
                f"the Flower client was made anew before round {plan.index}, and has layers of its own, such as '{lost[0]}'; unless it "
                "stores them itself, their earlier training was lost, so start the job again")
        return update_of(trained, examples, figures_of(examples, translate_metrics(reply.metrics, "training")))

    def evaluate(self, parameters: Parameters, plan: Plan) -> Evaluation:
        """Calls ``evaluate``, or the app's evaluate function."""
        arrays = for_client(parameters, self._initial)
        layers = OwnLayers(self._client_object) if CallKind.of(plan) is CallKind.EVALUATE and not self._has_trained else None
        reply = _call(self._client.evaluate, arrays, dataclasses.replace(plan, proximal=0), self._evaluate_config)
        figures = figures_of(count_of(reply.examples, least=0), translate_metrics(reply.metrics, "evaluation"))
        if layers is not None and layers.beside(arrays, changed=False):
            return dataclasses.replace(figures, untrained_local=True)
        return figures

    def party_state(self) -> Any:
        """An app's ``context.state``, also as it was before the last round. A client object has none."""
        return self._client.state()

    def load_party_state(self, state: Any) -> None:
        """Continues from another trainer's :meth:`party_state`."""
        self._client.load_state(state)

    def _note_resume(self) -> None:
        self._has_trained = True

    def save_start(self, path: str) -> None:
        """Writes the initial model as a job's ``start:`` file."""
        if not self._initial:
            raise ValueError("the Flower client provides no initial model; pass your ServerApp's, as FlowerTrainer(app, initial=Net())")
        earlier = [start for client, start in _trained_from.items() if client is self._client_object and start]
        if self._own_start and any(start != self._own_start for start in earlier):
            warn(
                "start-already-trained", "",
                "The start model is the one that an earlier run left in the Flower client. To compare settings, make new clients for "
                "each run. To continue training, pass the earlier result's model as start=.")
        safetensors.save(path, {name: self._initial[name] for name in shapes_of(self._initial)}, **self._buffers)


def load(
    folder: Union[str, os.PathLike], partition: Optional[int] = None, partitions: Optional[int] = None, **options: Any,
) -> FlowerTrainer:
    """A trainer for the Flower project in ``folder``, with the ``clientapp`` and run config of its ``pyproject.toml``.

    ``partition`` and ``partitions`` become the node config's ``partition-id`` and ``num-partitions``. The options are those of
    :class:`FlowerTrainer`; ``run_config`` overrides single keys. The folder is added to ``sys.path``.
    """
    if sys.version_info >= (3, 11):
        import tomllib
    else:
        import tomli as tomllib  # a dependency of Flower
    path = pathlib.Path(folder, "pyproject.toml").resolve()
    try:
        app = tomllib.loads(path.read_text(encoding="utf-8-sig"))["tool"]["flwr"]["app"]
        reference = app["components"]["clientapp"]
        defaults = dict(_flat(app.get("config", {})))
    except (OSError, ValueError) as error:
        raise ValueError(f"cannot read {path}: {error}; give the folder of a Flower project") from None
    except (KeyError, TypeError):
        raise ValueError(f"{path} names no clientapp in [tool.flwr.app.components]; give the folder of a Flower project") from None
    overrides = dict(_flat(options.pop("run_config", None) or {}))
    if unknown := sorted(set(overrides) - set(defaults)):
        raise ValueError(f"run_config has the key '{unknown[0]}', which {path} lacks; its keys are: {', '.join(defaults)}")
    if str(path.parent) not in sys.path:
        sys.path.insert(0, str(path.parent))
    node_config = {key: value for key, value in (("partition-id", partition), ("num-partitions", partitions)) if value is not None}
    node_config.update(options.pop("node_config", None) or {})
    return FlowerTrainer(pkgutil.resolve_name(reference), node_config=node_config, run_config={**defaults, **overrides}, **options)


def _call(method: Callable[[Parameters, Dict[str, Any], int], Reply], arrays: Parameters, plan: Plan, own: Config) -> Reply:
    config: Dict[str, Any] = {**dict(_flat(plan.config)), "server-round": plan.index}
    if plan.proximal:
        config.update(dict.fromkeys(PROXIMAL_KEYS, plan.proximal))
    config.update(own(plan.index) if callable(own) else own or {})
    plan.check()
    try:
        with watching_proximal(config, plan) as watched:
            return method(arrays, watched, plan.index)
    except KeyError as error:
        raise LookupError(
            f"the Flower client looked up the missing key {error}; if your ServerApp sent it, add it to the job's config, "
            "and if it belongs to the Context, to the trainer's run_config= or node_config=") from error


def _flat(config: Mapping[str, Any], prefix: str = "") -> Iterator[Tuple[str, Any]]:
    """Nested tables become dotted keys, as in Flower."""
    for key, value in config.items():
        if isinstance(value, Mapping):
            yield from _flat(value, f"{prefix}{key}.")
        else:
            yield prefix + key, value
