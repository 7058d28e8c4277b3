"""Calls Flower's kinds of client in one way. This is the only module that knows Flower's types, and it imports them on first use."""

from __future__ import annotations

import copy
import importlib
import inspect
import secrets
from typing import Any, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Union

import numpy as np

from .._warnings import warn, warn_without_raising
from ..trainer import Parameters

_WEIGHT = "num-examples"
_TESTED = "1.26, 1.28 and 1.30"
_SECAGG_MODS = ("secagg_mod", "secaggplus_mod")

# Flower moves its names between releases. The first of these modules that has a name provides it.
_MODULES = ("flwr.app", "flwr.clientapp", "flwr.common", "flwr.client")
_IDENTITY_MODULE = "flwr.supercore.task_identity"
_COMPAT_MODULES = ("flwr.compat.common.recorddict_compat", "flwr.common.recorddict_compat")

# The names that the callers use, each with the keywords that they pass to it.
_MESSAGE_API = {
    "Context": ("run_id", "node_id", "node_config", "state", "run_config"), "Message": ("dst_node_id", "message_type", "group_id"),
    "RecordDict": ()}
_RECORD_API = ("Array", "ArrayRecord", "ConfigRecord")
_INSTRUCTION_API = ("Code", "EvaluateIns", "FitIns", "GetParametersIns", "ndarrays_to_parameters", "parameters_to_ndarrays")
_COMPAT_API = (
    "evaluateins_to_recorddict", "fitins_to_recorddict", "getparametersins_to_recorddict",
    "recorddict_to_evaluateres", "recorddict_to_fitres", "recorddict_to_getparametersres")


class Reply(NamedTuple):
    """A client's answer. The caller owns the arrays."""

    arrays: Union[Parameters, List[np.ndarray]]
    examples: Any
    metrics: Mapping[str, Any]


class Names:
    """Flower's names as attributes, from whichever of the modules has them."""

    def __init__(self, *modules: str) -> None:
        self._modules = modules

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        for module in self._modules:
            try:
                return getattr(importlib.import_module(module), name)
            except AttributeError:
                continue
            except ModuleNotFoundError as error:
                if error.name == "flwr" or not f"{module}.".startswith(f"{error.name}."):  # Flower or one of its dependencies is missing
                    raise
        raise _untested(f"{name} in {' or '.join(self._modules)}")

    def lacking(self, names: Iterable[str]) -> List[str]:
        """Those of the names that no module has."""
        missing = []
        for name in names:
            try:
                getattr(self, name)
            except ImportError:
                missing.append(name)
        return missing


def is_a(candidate: object, *names: str) -> bool:
    """``isinstance`` for Flower's classes, without importing Flower."""
    return any(base.__name__ in names and base.__module__.startswith("flwr.") for base in type(candidate).__mro__)


def warn_of_missing_api(caller: AppCaller) -> None:
    """Flower's version says little, because most releases change nothing that is used here."""
    if missing := caller.missing_api():
        warn(
            "flower-version-untested", "",
            f"Flower {_version()} lacks parts of the API that DemoFl uses to call a ClientApp: {', '.join(missing)}. Install one of the "
            f"tested versions, {_TESTED}, or pass a NumPyClient.")


def caller_of(client: Any, node_config: Mapping[str, Any], run_config: Mapping[str, Any]) -> Union[NumPyCaller, AppCaller]:
    if is_a(client, "NumPyClient", "Client") and (node_config or run_config):
        raise ValueError("node_config= and run_config= need a ClientApp or a client_fn; a client object has no Context")
    if is_a(client, "NumPyClient"):
        return NumPyCaller(client)
    if not (is_a(client, "ClientApp", "Client") or (callable(client) and not isinstance(client, type))):
        raise TypeError(f"expected a Flower ClientApp, a client_fn, or an instance of NumPyClient or Client, not a {type(client).__name__}")
    app = client
    if not is_a(client, "ClientApp"):
        app = Names(*_MODULES).ClientApp((lambda context: client) if is_a(client, "Client") else client)
    for name in ("_mods", "_call", "_registered_funcs"):
        if not hasattr(app, name):
            raise _untested(f"ClientApp.{name}")
    mods = [*app._mods, *(value for call in app._registered_funcs.values() for _, value in _captured(call))]
    if any(getattr(getattr(mod, "func", mod), "__name__", "") in _SECAGG_MODS for mod in mods):  # func: of a functools.partial
        raise ValueError("the ClientApp has a SecAgg mod, which needs Flower's server; remove it, because the DemoFl node masks the update")
    return (ClientFnCaller if app._call else AppCaller)(app, node_config, run_config)


class NumPyCaller:
    """A ``NumPyClient``, called directly: nothing is serialised."""

    def __init__(self, client: Any) -> None:
        self._client = client
        self.evaluates = _overrides(client, "evaluate")

    def initial(self) -> List[np.ndarray]:
        return self._client.get_parameters(config={})

    def state(self) -> Any:
        return None

    def load_state(self, state: Any) -> None:
        raise ValueError("a NumPyClient has no context.state; resume with the run's ClientApp")

    def train(self, arrays: Parameters, config: Dict[str, Any], index: int, trained_before: bool) -> Reply:
        trained, examples, metrics = _triple(self._client.fit(list(arrays.values()), config), "fit", "arrays")
        # Copied, because Tensor.numpy() shares memory with a module that the next party may train.
        return Reply([np.array(array) for array in trained], examples, metrics)

    def evaluate(self, arrays: Parameters, config: Dict[str, Any], index: int) -> Reply:
        loss, examples, metrics = _triple(self._client.evaluate(list(arrays.values()), config), "evaluate", "loss")
        return Reply([], examples, {**metrics, "loss": loss})


class AppCaller:
    """A ``ClientApp`` with ``@app.train()``. It gets the messages of Flower's ``FedAvg``, through its mods and lifespan."""

    def __init__(self, app: Any, node_config: Mapping[str, Any], run_config: Mapping[str, Any]) -> None:
        common = Names(*_MODULES)
        if not app._call and "train.default" not in app._registered_funcs:
            raise ValueError("the ClientApp has no @app.train() function; queries and named actions need Flower's server")
        self._flwr = common
        self._app = app
        self._context = self._new_context(secrets.randbits(63), node_config, run_config)
        self._index = 0
        self._state_before = common.RecordDict()
        self._is_kept = False
        self.evaluates = "evaluate.default" in app._registered_funcs

    def missing_api(self) -> List[str]:
        """The parts of Flower that a round would need, and that the installed version lacks."""
        missing = self._missing_for_messages() + self._flwr.lacking(_RECORD_API)
        if not _shows_mods(self._flwr):
            missing.append("a function's mods (to refuse SecAgg)")
        return missing

    def _missing_for_messages(self) -> List[str]:
        missing = self._flwr.lacking(_MESSAGE_API)
        for name in [name for name in _MESSAGE_API if name not in missing]:
            missing += [f"{name}({keyword}=)" for keyword in _MESSAGE_API[name] if not _takes(getattr(self._flwr, name), keyword)]
        return missing

    def _new_context(self, node_id: int, node_config: Mapping[str, Any], run_config: Mapping[str, Any]) -> Any:
        state = self._flwr.RecordDict()
        return self._flwr.Context(run_id=0, node_id=node_id, node_config=dict(node_config), state=state, run_config=dict(run_config))

    def initial(self) -> List[np.ndarray]:
        return []

    def state(self) -> Any:
        return self._index, self._state_before, self._context.state, self._context.node_id

    def load_state(self, state: Any) -> None:
        self._index, self._state_before, self._context.state, self._context.node_id = state
        self._is_kept = True

    def train(self, arrays: Parameters, config: Dict[str, Any], index: int, trained_before: bool) -> Reply:
        has_lost_state = trained_before and self._index == 0 and not self._is_kept
        # A repeated round starts from the state before it. A lower index is a new job.
        if index != self._index:
            self._state_before = self._context.state if index > self._index else self._flwr.RecordDict()
        self._context.state = copy.deepcopy(self._state_before)
        self._index = index
        try:
            reply = self._exchange("train", arrays, config, index)
        except BaseException:
            self._context.state = copy.deepcopy(self._state_before)
            raise
        if has_lost_state and any(isinstance(record, self._flwr.ArrayRecord) for record in self._context.state.values()):
            self._index = 0
            self._context.state = self._flwr.RecordDict()
            raise ValueError("the arrays that the Flower client had in context.state were lost, as in a restart; start the job again")
        if has_lost_state and len(self._context.state):
            warn_without_raising(
                "local-state-missing", "context.state",
                f"the Flower client has trained before round {index}, but its context.state started empty, because only a local run "
                "stores it; if training depends on that state, start the job again")
        return reply

    def evaluate(self, arrays: Parameters, config: Dict[str, Any], index: int) -> Reply:
        return self._exchange("evaluate", arrays, config, index)

    def _exchange(self, kind: str, arrays: Parameters, config: Dict[str, Any], index: int) -> Reply:
        flwr = self._flwr
        content = self._send(kind, index, flwr.RecordDict({
            "arrays": flwr.ArrayRecord({name: flwr.Array(array) for name, array in arrays.items()}), "config": flwr.ConfigRecord(config)}))
        metrics = dict(_single(content.metric_records, kind, "MetricRecord"))
        if _WEIGHT not in metrics:
            raise ValueError(f"the {kind} reply has no metric '{_WEIGHT}'; add it, because FedAvg weights parties by it")
        trained = _single(content.array_records, kind, "ArrayRecord") if kind == "train" else {}
        return Reply({name: array.numpy() for name, array in trained.items()}, metrics.pop(_WEIGHT), metrics)

    def _send(self, kind: str, index: int, content: Any) -> Any:
        _set_task_identity()
        message = self._flwr.Message(content, dst_node_id=self._context.node_id, message_type=kind, group_id=str(index))
        reply = self._app(message, self._context)
        if not is_a(reply, "Message"):
            raise TypeError(f"the ClientApp's {kind} function must return a Message, not a {type(reply).__name__}")
        if reply.has_error():
            raise RuntimeError(f"the ClientApp replied with error {reply.error.code}: {reply.error.reason}")
        return reply.content


class ClientFnCaller(AppCaller):
    """A ``ClientApp(client_fn=...)``. It gets ``FitIns`` and ``EvaluateIns``."""

    def __init__(self, app: Any, node_config: Mapping[str, Any], run_config: Mapping[str, Any]) -> None:
        super().__init__(app, node_config, run_config)
        self._compat = Names(*_COMPAT_MODULES)
        # The node must know before the first round whether the client evaluates, and only the client's class tells.
        client_fn = dict(_captured(app._call)).get("client_fn")
        client = client_fn(self._new_context(self._context.node_id, node_config, run_config)) if client_fn else None
        self.evaluates = client is None or _overrides(getattr(client, "numpy_client", client), "evaluate")

    def missing_api(self) -> List[str]:
        missing = self._missing_for_messages() + self._flwr.lacking(_INSTRUCTION_API) + self._compat.lacking(_COMPAT_API)
        if "client_fn" not in dict(_captured(self._app._call)):
            missing.append("the app's client_fn (to tell whether it evaluates)")
        return missing

    def initial(self) -> List[np.ndarray]:
        content = self._send("get_parameters", 0, self._compat.getparametersins_to_recorddict(self._flwr.GetParametersIns({})))
        return self._flwr.parameters_to_ndarrays(self._compat.recorddict_to_getparametersres(content, False).parameters)

    def _exchange(self, kind: str, arrays: Parameters, config: Dict[str, Any], index: int) -> Reply:
        flwr = self._flwr
        compat = self._compat
        parameters = flwr.ndarrays_to_parameters(list(arrays.values()))
        if kind == "train":
            content = self._send(kind, index, compat.fitins_to_recorddict(flwr.FitIns(parameters, config), False))
            result = self._succeeded(compat.recorddict_to_fitres(content, False))
            return Reply(flwr.parameters_to_ndarrays(result.parameters), result.num_examples, result.metrics)
        content = self._send(kind, index, compat.evaluateins_to_recorddict(flwr.EvaluateIns(parameters, config), False))
        result = self._succeeded(compat.recorddict_to_evaluateres(content))
        return Reply([], result.num_examples, {**result.metrics, "loss": result.loss})

    def _succeeded(self, result: Any) -> Any:
        if result.status.code != self._flwr.Code.OK:
            raise RuntimeError(f"the Flower client replied with {result.status.code.name}: {result.status.message}")
        return result


def _captured(call: Any) -> Iterator[Any]:
    """The variables of Flower's closures, by name. A ClientApp keeps its client_fn and each of a function's mods only there."""
    if inspect.isfunction(call) and call.__module__.startswith("flwr."):
        for name, cell in zip(call.__code__.co_freevars, call.__closure__ or ()):
            yield name, cell.cell_contents
            if name != "client_fn":
                yield from _captured(cell.cell_contents)


def _shows_mods(flwr: Names) -> bool:
    """Whether :func:`_captured` finds a mod that is registered with a new app. Its failure would otherwise go unnoticed."""
    def mod(message: Any, context: Any, call: Any) -> Any:
        return call(message, context)

    try:
        app = flwr.ClientApp()
        app.train(mods=[mod])(lambda message, context: message)
    except (AttributeError, ImportError, TypeError):
        return False
    return any(value is mod for call in app._registered_funcs.values() for _, value in _captured(call))


def _takes(function: Any, keyword: str) -> bool:
    try:
        inspect.signature(function).bind_partial(**{keyword: None})
    except TypeError:
        return False
    return True


def _set_task_identity() -> None:
    """From Flower 1.38, a Message takes its sender from the process's TaskIdentity. One that Flower itself has set is kept."""
    try:
        identity = importlib.import_module(_IDENTITY_MODULE).TaskIdentity
    except ModuleNotFoundError:
        return
    for name, value in {"run_id": 0, "node_id": 0, "task_id": 1}.items():
        try:
            getattr(identity, name)
        except RuntimeError:
            setattr(identity, name, value)


def _version() -> str:
    return getattr(importlib.import_module("flwr"), "__version__", "unknown")


def _untested(name: str) -> ImportError:
    return ImportError(
        f"Flower {_version()} has no {name}, which DemoFl needs to call a ClientApp; install one of the tested versions, {_TESTED}, "
        "or pass a NumPyClient")


def _overrides(client: Any, method: str) -> bool:
    return hasattr(client, method) and not getattr(type(client), method).__module__.startswith("flwr.")


def _triple(result: Any, method: str, first: str) -> Any:
    if not (isinstance(result, (tuple, list)) and len(result) == 3 and isinstance(result[2], Mapping)):
        raise TypeError(f"NumPyClient.{method}() must return ({first}, number of examples, dict of metrics)")
    return result


def _single(records: Mapping[str, Any], kind: str, record: str) -> Any:
    if len(records) != 1:
        raise ValueError(f"the {kind} reply has {len(records)} {record}s; FedAvg needs exactly one")
    return next(iter(records.values()))
