"""The owner's values of tensors that one job's start file overwrites, and that the next may leave out."""

from __future__ import annotations

import contextlib
import weakref
from typing import Collection, Dict, Iterator, NamedTuple

import numpy as np
import torch

from ..trainer import Parameters
from .state import ModuleState, array_of, checksum


class _Overwritten(NamedTuple):
    original: torch.Tensor
    written: int
    """The checksum of the job's values. With any other, the owner has replaced them since."""


# By layer and the tensor's own name, because trainers may share a module, or only its frozen base.
_by_layer: weakref.WeakKeyDictionary[torch.nn.Module, Dict[str, _Overwritten]] = weakref.WeakKeyDictionary()


def of(state: ModuleState) -> Dict[str, torch.Tensor]:
    """The owner's values of the tensors that now hold a job's."""
    originals = {}
    for path, layer in state.modules.items():
        for leaf, overwritten in list(_by_layer.get(layer, {}).items()):
            name = f"{path}.{leaf}" if path else leaf
            if name in state.tensors and checksum(state.tensors[name].to(overwritten.original.dtype)) == overwritten.written:
                originals.update(dict.fromkeys(state.aliases[name], overwritten.original))
    return originals


def write(state: ModuleState, arrays: Parameters, optional: Collection[str]) -> None:
    """Loads a job's model over the owner's. Copies only the ``optional`` tensors that differ, since a base can fill the memory."""
    earlier = of(state)
    state.assign(earlier.items())
    forget(state)
    changed = [name for name in optional if not np.array_equal(array_of(state.tensors[name]), arrays[name])]
    originals = {name: earlier[name] if name in earlier else state.tensors[name].to("cpu", copy=True) for name in changed}
    try:
        state.write(arrays)
    finally:
        for name, original in originals.items():
            leaf = name.removeprefix(f"{state.owner_path(name)}.")
            _by_layer.setdefault(state.owner(name), {})[leaf] = _Overwritten(original, checksum(state.tensors[name]))


@contextlib.contextmanager
def restored(model: torch.nn.Module, names: Collection[str]) -> Iterator[None]:
    """Undoes a :func:`write` of these tensors, for a job that only evaluates."""
    state = ModuleState(model)
    values = {name: state.tensors[name].detach().to("cpu", copy=True) for name in {*names, *of(state)} if name in state.tensors}
    records = {layer: dict(_by_layer[layer]) for layer in state.modules.values() if layer in _by_layer}
    try:
        yield
    finally:
        state = ModuleState(model)
        state.assign(values.items())
        forget(state)
        _by_layer.update(records)


def forget(state: ModuleState) -> None:
    """Makes the module's present values the owner's."""
    for layer in state.modules.values():
        _by_layer.pop(layer, None)
