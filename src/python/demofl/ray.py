"""Runs the trainers of an experiment on a Ray cluster: ``demofl.run(..., executor=RayExecutor())``."""

from __future__ import annotations

import collections
import importlib
import threading
from concurrent import futures
from typing import Any, Callable, Dict, NamedTuple, OrderedDict, Set

import numpy as np

from ._local.parcels import Parcel
from ._warnings import warn

# The function of trainer=, this round's model, and the previous one for a late evaluation.
_STORED_PARCELS = 3


class RayExecutor(futures.Executor):
    """Makes each call of a trainer a task on the cluster that ``ray.init()`` has connected to. Needs the package ``ray``.

    Each machine gets a round's model once. It also gets the function ``trainer`` of :func:`demofl.run` once, with the data that the
    function refers to, and each worker keeps that function between its calls. A trainer from a list travels with every call.
    A call with a GPU gets a new worker, so that the GPU's memory is free when the call ends.

    Parameters
    ----------
    num_cpus, num_gpus
        What each party's call reserves. With ``num_gpus=0.25``, four parties share a GPU, whose memory Ray does not divide.
    max_retries
        How often a call is repeated after its worker was lost. An exception of the trainer is never a reason to repeat it.
    """

    def __init__(self, num_cpus: float = 1, num_gpus: float = 0, max_retries: int = 3) -> None:
        self._ray = _connected_ray()
        # Ray ends a worker that has a GPU after each call. A kept one would hold memory that Ray gives to the next call as well.
        self._task = self._ray.remote(num_cpus=num_cpus, num_gpus=num_gpus, max_retries=max_retries)(_run)
        self._lock = threading.Lock()
        self._stored: OrderedDict[str, Any] = collections.OrderedDict()
        self._pending: Set[futures.Future[Any]] = set()
        self._is_shut_down = False
        machines = [node["Resources"] for node in self._ray.nodes() if node["Alive"]]
        if not any(machine.get("CPU", 0) >= num_cpus and machine.get("GPU", 0) >= num_gpus for machine in machines):
            warn(
                "executor-lacks-resources", "",
                f"No machine of the Ray cluster has the resources for num_cpus={num_cpus:g} and num_gpus={num_gpus:g}, so a run waits "
                "until one joins. Lower them, unless the cluster adds machines on demand.")

    def submit(self, function: Callable[..., Any], /, *arguments: Any, **keywords: Any) -> futures.Future[Any]:
        """Starts a task. Cancelling the future ends its worker, which Ray replaces."""
        future: futures.Future[Any] = futures.Future()
        with self._lock:
            if self._is_shut_down:
                raise RuntimeError("this RayExecutor has been shut down; make a new one")
            labels = {
                place: _Label(value.key, value.is_reusable) for place, value in enumerate(arguments) if isinstance(value, Parcel)}
            values = [self._store(value) if isinstance(value, Parcel) else value for value in arguments]
            task = self._task.remote(function, labels, keywords, *values)
            self._pending.add(future)
        future.add_done_callback(lambda _: self._end(future, task))
        task.future().add_done_callback(lambda done: _settle(future, done))
        return future

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        """Frees what the executor has put into Ray's object store. The connection to Ray stays open, and workers keep their function."""
        with self._lock:
            self._is_shut_down = True
            self._stored.clear()
            pending = list(self._pending)
        if cancel_futures:
            for future in pending:
                future.cancel()
        if wait:
            futures.wait([future for future in pending if not future.cancelled()])

    def _store(self, parcel: Parcel) -> Any:
        """A reference to the content in Ray's object store. Workers read an array there without copying it."""
        if parcel.key not in self._stored:
            self._stored[parcel.key] = self._ray.put(np.frombuffer(parcel.content, np.uint8))
        self._stored.move_to_end(parcel.key)
        if len(self._stored) > _STORED_PARCELS:
            self._stored.popitem(last=False)
        return self._stored[parcel.key]

    def _end(self, future: futures.Future[Any], task: Any) -> None:
        with self._lock:
            self._pending.discard(future)
        if future.cancelled() and self._ray.is_initialized():
            self._ray.cancel(task, force=True)  # an interrupt would not reach a blocking call


class _Label(NamedTuple):
    key: str
    is_reusable: bool


class _KeptParcel(Parcel):
    """A worker runs one task at a time, and keeps the last reusable value that it has opened."""

    opened: Dict[str, Any] = {}

    def __init__(self, content: Any, key: str) -> None:
        super().__init__(content, is_reusable=True)
        self._key = key

    def open(self) -> Any:
        if self._key not in self.opened:
            self.opened.clear()
            self.opened[self._key] = super().open()
        return self.opened[self._key]


def _run(function: Callable[..., Any], labels: Dict[int, _Label], keywords: Dict[str, Any], *values: Any) -> Any:
    arguments = list(values)
    for place, label in labels.items():
        arguments[place] = _KeptParcel(values[place], label.key) if label.is_reusable else Parcel(values[place])
    try:
        return function(*arguments, **keywords)
    except BaseException:
        # A call that was interrupted may have left one party's tensors in a module that all of them share.
        _KeptParcel.opened.clear()
        raise


def _settle(future: futures.Future[Any], task: futures.Future[Any]) -> None:
    """Hands on the task's result or its own exception, whose cause has the worker's traceback."""
    if not future.set_running_or_notify_cancel():
        return
    error = task.exception()
    if error is None:
        future.set_result(task.result())
        return
    raised = getattr(error, "cause", None)
    if isinstance(raised, Exception):
        raised.__cause__ = _WorkerTraceback(str(error))
        error = raised
    future.set_exception(error)


class _WorkerTraceback(Exception):
    pass


def _connected_ray() -> Any:
    try:
        ray = importlib.import_module("ray")
    except ImportError as error:
        raise ImportError("RayExecutor needs Ray: pip install ray") from error
    if not ray.is_initialized():
        raise RuntimeError('RayExecutor needs a cluster; first call ray.init(), or ray.init(address="auto") for one that is running')
    return ray
