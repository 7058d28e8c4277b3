"""Refuses to train a module of Opacus without Opacus' optimiser, which alone clips the gradients and adds noise.

A DPOptimizer lets the plain optimiser within it step. The call stack tells that step from a bare one, whereas the tensors that Opacus
leaves in the parameters outlast the DPOptimizer. This module does not import PyTorch, because Flower clients and functions may lack it.
"""

from __future__ import annotations

import functools
import sys
import threading
import traceback
from contextlib import contextmanager
from importlib.abc import MetaPathFinder
from typing import Any, Callable, Iterable, Iterator, Set

_threads_in_rounds: Set[int] = set()
_watched_threads: Set[int] = set()
"""Those of them that may use Opacus."""
_installing = threading.Lock()


@contextmanager
def private_steps_only(modules: Iterable[Any] = ()) -> Iterator[None]:
    """A step of this thread raises ValueError if it would change parameters of Opacus without a DPOptimizer.

    The steps are watched once Opacus is imported, because a round may call ``make_private``, or if one of the ``modules`` is prepared.
    """
    thread = threading.get_ident()
    is_outermost = thread not in _threads_in_rounds
    with _installing:
        if _import_watch not in sys.meta_path:
            sys.meta_path.insert(0, _import_watch)
        _threads_in_rounds.add(thread)
    try:
        if "opacus" in sys.modules or any(_is_prepared(module.parameters()) for module in modules):
            _watch({thread})
        yield
    finally:
        if is_outermost:
            with _installing:
                _threads_in_rounds.discard(thread)
                _watched_threads.discard(thread)


class _ImportWatch(MetaPathFinder):
    """Notices a round that is the first to import Opacus, and leaves the import to the other finders."""

    def find_spec(self, fullname: str, path: Any = None, target: Any = None) -> None:
        # PyTorch may be absent at first, but Opacus has imported it before its own later modules.
        if fullname.partition(".")[0] == "opacus" and _threads_in_rounds:
            _watch(_threads_in_rounds)


_import_watch = _ImportWatch()


def _watch(threads: Set[int]) -> None:
    if hasattr(sys.modules.get("torch"), "optim"):
        with _installing:
            _watch_optimizers()
            _watched_threads.update(threads)


def _check(optimizer: Any, *_: Any) -> None:
    if threading.get_ident() not in _watched_threads or _is_private(optimizer) or _delegates(optimizer):
        return
    parameters = (parameter for group in optimizer.param_groups for parameter in group["params"])
    if _is_prepared(parameters) and not _is_within_private_step():
        raise ValueError(
            f"the module is prepared for Opacus, but {type(optimizer).__name__} is no DPOptimizer, so it would train without Opacus' "
            "differential privacy; step with the optimiser that make_private() returns, and wrap each new one in a DPOptimizer, in a "
            "PyTorchTrainer as optimizer=lambda parameters, plan: DPOptimizer(...). If you add the noise yourself, do so in a subclass")


def _is_prepared(parameters: Iterable[Any]) -> bool:
    """Opacus marks the parameters, so it is also found if the trainer gets the module without its wrapper."""
    return any(parameter.requires_grad and hasattr(parameter, "grad_sample") for parameter in parameters)


def _is_private(optimizer: Any) -> bool:
    return any(kind.__name__ == "DPOptimizer" for kind in type(optimizer).__mro__)


def _delegates(optimizer: Any) -> bool:
    """Whether it wraps another optimiser, whose own step is checked."""
    return any(isinstance(value, sys.modules["torch"].optim.Optimizer) for value in vars(optimizer).values())


def _is_within_private_step() -> bool:
    frames = traceback.walk_stack(sys._getframe())
    return any(frame.f_code.co_name == "step" and _is_private(frame.f_locals.get("self")) for frame, _ in frames)


def _watch_optimizers() -> None:
    """The check stays in place, because removing it would disturb the steps of other threads."""
    if not _register_hook():
        _wrap_steps(sys.modules["torch"].optim.Optimizer)


@functools.lru_cache(maxsize=None)
def _register_hook() -> bool:
    """False for PyTorch 1, which has no such hook."""
    register = getattr(sys.modules["torch.optim.optimizer"], "register_optimizer_step_pre_hook", None)
    if register is not None:
        register(_check)
    return register is not None


def _wrap_steps(base: type) -> None:
    for kind in base.__subclasses__():
        step = vars(kind).get("step")
        if step is not None and not hasattr(step, "_checks_opacus"):
            setattr(kind, "step", _checked(step))
        _wrap_steps(kind)


def _checked(step: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(step)
    def checked(optimizer: Any, *arguments: Any, **keywords: Any) -> Any:
        _check(optimizer)
        return step(optimizer, *arguments, **keywords)

    setattr(checked, "_checks_opacus", True)
    return checked
