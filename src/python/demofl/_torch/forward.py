"""The default way from a batch to the module's output and the target."""

from __future__ import annotations

import inspect
from typing import Any, Callable, Dict, List, Mapping, NamedTuple, Sequence, Tuple

import torch

from .._warnings import warn_without_raising
from .state import listed

Forward = Callable[[Any, Any], Tuple[Any, Any]]
"""``forward(model, batch)`` gives ``(output, target)``."""

_TARGETS = ("labels", "label", "targets", "target", "y")
_MASKS = ("seg", "mask")
_INPUTS = ("image", "images", "img", "input", "inputs", "features", "x")
_ADVICE = "give (input, target) pairs, or pass forward=lambda model, batch: (output, target)"


class _Call(NamedTuple):
    positional: Sequence[Any]
    named: Dict[str, Any]
    target: Any


class DefaultForward:
    """Matches tuple and dict batches to the signature of the module's ``forward``. With ``own_loss`` the module gets the target too."""

    def __init__(self, model: torch.nn.Module, own_loss: bool) -> None:
        arguments = _arguments(model)
        named = [a for a in arguments if a.kind not in (a.VAR_POSITIONAL, a.VAR_KEYWORD)]
        self._names = [a.name for a in named]
        self._required = [a.name for a in named if a.default is a.empty]
        self._any_name = any(a.kind == a.VAR_KEYWORD for a in arguments)
        self._any_count = any(a.kind == a.VAR_POSITIONAL for a in arguments)
        self._own_loss = own_loss

    def __call__(self, model: Any, batch: Any) -> Tuple[Any, Any]:
        if isinstance(batch, Mapping):
            call = self._from_dict(batch)
        else:
            call = self._from_tuple(batch if isinstance(batch, (list, tuple)) else [batch])
        if self._own_loss and call.target is not None and not any(value is call.target for value in call.named.values()):
            free = [name for name in self._names[len(call.positional):] if name not in call.named]
            takers = [name for name in free if name in _TARGETS or name in self._required] + (["labels"] if self._any_name else [])
            if takers:
                call.named[takers[0]] = call.target
        return model(*call.positional, **call.named), call.target

    def _from_tuple(self, batch: Sequence[Any]) -> _Call:
        if len(batch) == 1:
            if not self._own_loss:
                raise ValueError(f"a batch has one {type(batch[0]).__name__} and no target; {_ADVICE}")
            return _Call(batch, {}, None)
        *inputs, target = batch
        if len(inputs) > max(len(self._names), 1) and not self._any_count:
            raise ValueError(f"a batch has {len(batch)} items, and the module takes only {listed(self._names)}; {_ADVICE}")
        if len(inputs) == 1:
            only = inputs[0]
            if isinstance(only, Mapping) and self._takes_by_name(only) and (self._any_name or set(only) <= set(self._names)):
                return _Call((), dict(only), target)
            if isinstance(only, (list, tuple)) and len(only) == len(self._required) > 1 and not self._own_loss:
                return _Call(only, {}, target)
        return _Call(inputs, {}, target)

    def _from_dict(self, batch: Mapping[str, Any]) -> _Call:
        targets = [key for key in _TARGETS if key in batch] or [key for key in _MASKS if key in batch and key not in self._names]
        if len(targets) != 1 and not self._own_loss:
            raise ValueError(f"a dict batch with keys {listed(batch)} needs exactly one target of {listed(_TARGETS + _MASKS)}; {_ADVICE}")
        target = batch[targets[0]] if len(targets) == 1 else None
        tensors = [key for key in batch if key not in targets and torch.is_tensor(batch[key])]
        if self._takes_by_name(batch):
            used = [key for key in batch if key in self._names or (self._any_name and key in tensors)]
            call = _Call((), {key: batch[key] for key in used}, target)
        elif self._required == ["batch"]:
            return _Call([batch], {}, target)
        else:
            inputs = [key for key in _INPUTS if key in batch] or [key for key in tensors if key not in self._names]
            if len(inputs) != 1 or any(name not in batch and name not in _TARGETS for name in self._required[1:]):
                raise ValueError(f"a dict batch with keys {listed(batch)} does not fit the module's {listed(self._names)}; {_ADVICE}")
            call = _Call([batch[inputs[0]]], {key: batch[key] for key in self._names[1:] if key in batch}, target)
            used = [*inputs, *call.named]
        unused = [key for key in tensors if key not in used]
        if unused:
            warn_without_raising(
                "batch-entries-unused", ", ".join(map(str, unused)),
                f"the module does not take the batch's {listed(unused)}; pass forward= to use them")
        return call

    def _takes_by_name(self, batch: Mapping[str, Any]) -> bool:
        if not self._names:
            return self._any_name
        return all(name in batch for name in self._required) and any(name in batch and name not in _TARGETS for name in self._names)


def _arguments(model: torch.nn.Module) -> List[inspect.Parameter]:
    """The arguments of ``forward``, seen through wrappers such as DataParallel and torch.compile, which pass everything on."""
    try:
        arguments = list(inspect.signature(model.forward).parameters.values())
    except ValueError:  # a traced module has no signature
        return [inspect.Parameter("input", inspect.Parameter.POSITIONAL_ONLY)]
    children = list(model.children())
    passes_on = [a.kind for a in arguments] == [inspect.Parameter.VAR_POSITIONAL, inspect.Parameter.VAR_KEYWORD]
    return _arguments(children[0]) if len(children) == 1 and (passes_on or hasattr(model, "_orig_mod")) else arguments
