"""A module's state as named tensors, and their conversion to and from the federation's float32 arrays."""

from __future__ import annotations

import copy
from typing import Any, Dict, Hashable, Iterable, Iterator, List, Mapping, Optional, Set, Tuple, TypeVar

import numpy as np
import torch

from .._vectors import uncompiled
from ..trainer import Parameters, Shape
from .shards import is_sharded, local_part

EXTRA_STATE = "_extra_state"
_MAX_LISTED = 8
_WRAPPERS = ("_orig_mod", "module")
_INNER_MODULES = {
    "OptimizedModule": "_orig_mod", "DataParallel": "module", "DistributedDataParallel": "module", "GradSampleModule": "_module",
    "AbstractGradSampleModule": "_module", "DifferentiallyPrivateDistributedDataParallel": "module",
}
"""The attribute in which a wrapper keeps its module, by the name of its class."""
_Value = TypeVar("_Value")


class ModuleState:
    """A view of ``state_dict()``. Make a new one after running the module, which may replace its buffers."""

    def __init__(self, model: torch.nn.Module) -> None:
        self.model = model
        self.modules = dict(model.named_modules(remove_duplicate=False))
        _require_values(self.modules)
        self.tensors: Dict[str, torch.Tensor] = {}
        """Dense tensors, including those in extra state. Of a sharded tensor, this rank's part."""
        self.sharded: Dict[str, Any] = {}
        """The DTensors themselves."""
        self.unsupported: Dict[str, str] = {}
        """The reason why an entry cannot be averaged, by its name."""
        self.extra: Dict[str, Any] = {}
        """Copies of the results of ``get_extra_state()``."""
        self.objects: List[str] = []
        """Names of the values in extra state that are not tensors."""
        self.quantised: Dict[str, torch.Tensor] = {}
        """The constants of frozen, quantised layers. Those that ``state_dict()`` computes are not in ``tensors``."""
        quantised_layers = {path for path, layer in self.modules.items() if _is_quantised(layer)}
        again = model.state_dict(keep_vars=True)
        self.entries = list(again)
        """The keys of ``state_dict()``."""
        for name, value in self._detached(again).items():
            if name.rpartition(".")[2] == EXTRA_STATE:
                self._add_extra(name, value)
            elif not torch.is_tensor(value):
                self.unsupported[name] = "quantised" if "_packed_params" in name else "not a tensor"
            elif is_sharded(value):
                self.sharded[name] = again[name]
                self.tensors[name] = local_part(value)
            elif not _is_dense(value):
                self.unsupported[name] = "quantised" if value.is_quantized else "sparse"
            elif value.data_ptr() == again[name].data_ptr():
                self.tensors[name] = value
            elif self.owner_path(name) in quantised_layers:
                self.quantised[name] = value
            else:
                self.unsupported[name] = "a copy made by state_dict()"
        groups: Dict[Hashable, List[str]] = {}
        for name, tensor in self.tensors.items():
            groups.setdefault(_memory(self.sharded.get(name, tensor)), []).append(name)
        self.aliases = {name: group for group in groups.values() for name in group}
        """All names of a tensor, by each of them. A tied weight has several."""
        # Not by model.parameters(), because each walk over the module costs a tenth of a small party's round.
        own = [weight for layer in self.modules.values() for weight in layer._parameters.values() if weight is not None]
        self.parameters = {name: weight for weight in own if _is_dense(weight) for name in groups.get(_memory(weight), [])}
        if quantised_layers:
            self._add_quantised(quantised_layers)

    def owner(self, name: str) -> torch.nn.Module:
        """The innermost submodule that has this entry."""
        return self.modules[self.owner_path(name)]

    def owner_path(self, name: str) -> str:
        """That submodule's name."""
        return next(path for path in paths_of(name) if path in self.modules)

    def shape(self, name: str) -> Shape:
        """The shape in a job. A complex tensor has a last dimension of 2: the real and imaginary parts."""
        return tuple(real_view(self.sharded.get(name, self.tensors[name])).shape)

    def whole_shape(self, name: str, array: np.ndarray) -> Shape:
        """The shape in the job of an array, which for a sharded tensor is this rank's part."""
        return self.shape(name) if name in self.sharded and array.shape == self.tensors[name].shape else array.shape

    def read(self, names: Iterable[str]) -> Parameters:
        """Float32 copies."""
        return {name: array_of(self.tensors[name]) for name in names}

    def write(self, arrays: Mapping[str, np.ndarray]) -> None:
        """Loads float32 arrays, rounded to each tensor's dtype."""
        self.assign((name, _converted(name, arrays[name], tensor)) for name, tensor in self.tensors.items() if name in arrays)

    def assign(self, values: Iterable[Tuple[str, torch.Tensor]]) -> None:
        """Copies tensors into the module."""
        names = []
        with torch.no_grad():
            for name, value in values:
                tensor = self.tensors[name]
                if 0 in tensor.stride():  # an expand()ed buffer can be written only through its distinct elements
                    distinct = tuple(slice(None) if stride else slice(1) for stride in tensor.stride())
                    tensor = tensor[distinct]
                    value = value[distinct]
                tensor.copy_(value)
                names.append(name)
        set_extra_state(self.model, {key: value for key, value in self.extra.items() if any(name.startswith(key) for name in names)})

    def trained(self, name: str, received: np.ndarray) -> np.ndarray:
        """The value to send back. For a dtype coarser than float32 it is ``received`` plus the change, so rounding is no update."""
        tensor = self.tensors[name]
        result = array_of(tensor)
        if result.shape != received.shape:
            raise ValueError(f"tensor '{name}' changed its shape in training, so it cannot be averaged")
        if real_view(tensor).dtype in (torch.float32, torch.float64):
            return result
        loaded = array_of(_converted(name, received, tensor))
        change = np.subtract(result, loaded, out=np.zeros_like(result), where=result != loaded)
        return np.asarray(received + change, dtype=np.float32)

    def _detached(self, entries: Mapping[str, Any]) -> Mapping[str, Any]:
        """A second ``state_dict()`` shows which entries are copies. The usual module has only its own tensors, and needs none."""
        own = {id(tensor) for layer in self.modules.values() for tensor in [*layer._parameters.values(), *layer._buffers.values()]}
        if all(id(value) in own and value is not None for value in entries.values()):
            return {name: tensor.detach() for name, tensor in entries.items()}
        return self.model.state_dict()

    def _add_quantised(self, layers: Set[str]) -> None:
        for name, tensor in self.tensors.items():
            is_trained = name in self.parameters and self.parameters[name].requires_grad
            if not is_trained and self.owner_path(name) in layers:
                is_packed = hasattr(self.parameters.get(name), "quant_state")  # bitsandbytes can keep its bytes in any dtype
                self.quantised[name] = tensor.view(torch.uint8) if is_packed else tensor

    def _add_extra(self, name: str, value: Any) -> None:
        self.extra[name] = copy.deepcopy(value)
        for path, leaf in _leaves(name, self.extra[name]):
            if torch.is_tensor(leaf) and _is_dense(leaf):
                self.tensors[path] = leaf.detach()
            elif leaf is not None:
                self.objects.append(path)


def spelling(values: Mapping[str, _Value], model: torch.nn.Module, entries: Optional[List[str]] = None) -> Dict[str, _Value]:
    """The values in their order, under the module's names. Either may have come from ``torch.compile`` or a data-parallel wrapper.

    ``entries`` are the keys of the module's ``state_dict()``, if the caller has them.
    """
    names = entries or list(model.state_dict(keep_vars=True))
    if values.keys() <= set(names) and all(unwrapped(name) == name and "_module." not in name for name in names):
        return dict(values)
    plain = dict(zip(plain_names(names, model), names))
    own = {**plain, **{uncompiled(name): name for name in names}, **{name: name for name in names}}
    if plain.keys() >= values.keys():  # with a layer called "module", one tensor's plain name can be another's wrapped one
        own = plain
    by_bare_name: Dict[str, List[str]] = {}
    for name in names:
        by_bare_name.setdefault(unwrapped(name), []).append(name)

    def spelt(given: str) -> str:
        path, extra, leaf = given.partition(EXTRA_STATE)
        entry = path + extra
        alike = by_bare_name.get(unwrapped(entry), [])
        fallback = alike[0] if len(alike) == 1 else entry  # a layer of the user's may be called "module" too
        return own.get(entry, own.get(uncompiled(entry), fallback)) + leaf

    renamed = {spelt(name): value for name, value in values.items()}
    return renamed if len(renamed) == len(values) else dict(values)


def plain_names(names: Iterable[str], model: torch.nn.Module) -> List[str]:
    """The names that the module's tensors would have without its wrappers. A user's own layer may be called "module", and stays."""
    inner = set()
    for path, layer in model.named_modules(remove_duplicate=False):
        attribute = next((_INNER_MODULES[kind.__name__] for kind in type(layer).__mro__ if kind.__name__ in _INNER_MODULES), None)
        if attribute is not None:
            inner.add(f"{path}.{attribute}".lstrip("."))

    def plain(name: str) -> str:
        parts = name.split(".")
        return ".".join(part for length, part in enumerate(parts, 1) if ".".join(parts[:length]) not in inner)

    return list(map(plain, names) if inner else names)


def unwrapped(name: str) -> str:
    """A tensor's name without the parts that ``torch.compile``, ``DataParallel`` and ``DistributedDataParallel`` add."""
    *path, leaf = name.split(".")
    return ".".join([part for part in path if part not in _WRAPPERS] + [leaf])


def paths_of(name: str) -> List[str]:
    """``a.b`` gives ``a.b``, ``a`` and the root's empty name."""
    parts = name.split(".")
    return [".".join(parts[:length]) for length in range(len(parts), -1, -1)]


def set_extra_state(model: torch.nn.Module, extra: Mapping[str, Any]) -> None:
    """Gives each submodule a copy of its extra state."""
    for name, value in extra.items():
        model.get_submodule(name.rpartition(".")[0]).set_extra_state(copy.deepcopy(value))


def real_view(tensor: torch.Tensor) -> torch.Tensor:
    """A complex tensor as pairs of reals; any other unchanged."""
    return torch.view_as_real(tensor.resolve_conj()) if tensor.is_complex() else tensor


def is_continuous(tensor: torch.Tensor) -> bool:
    """Whether the dtype is floating point or complex."""
    return tensor.is_floating_point() or tensor.is_complex()


def checksum(tensor: torch.Tensor) -> int:
    """The sum of the bit patterns. It is exact, tolerates NaN, and keeps no copy of a large frozen base."""
    flat = real_view(tensor).contiguous().reshape(-1)
    return int(flat.view({1: torch.uint8, 2: torch.int16, 4: torch.int32, 8: torch.int64}[flat.element_size()]).sum())


def listed(names: Iterable[str]) -> str:
    """The first few names, for a message."""
    quoted = [f"'{name}'" for name in names]
    return ", ".join(quoted[:_MAX_LISTED]) + (f" and {len(quoted) - _MAX_LISTED} more" if len(quoted) > _MAX_LISTED else "")


def _require_values(modules: Mapping[str, torch.nn.Module]) -> None:
    for kind in {type(layer).__name__ for layer in modules.values()} & {"FullyShardedDataParallel", "DeepSpeedEngine"}:
        raise ValueError(f"a {kind} keeps its weights where DemoFl cannot load them; use DDP, or FSDP2's fully_shard")
    for path, layer in modules.items():
        for leaf, tensor in [*layer._parameters.items(), *layer._buffers.items()]:
            name = f"{path}.{leaf}" if path else leaf
            if tensor is not None and torch.nn.parameter.is_lazy(tensor):
                raise ValueError(f"tensor '{name}' is lazy and has no shape yet; run one batch through the module first")
            if tensor is not None and tensor.is_meta:
                raise ValueError(f"tensor '{name}' is on the meta device and has no values; load the module's weights first")


def _is_quantised(layer: torch.nn.Module) -> bool:
    """Whether the layer's weight is a matrix of integer codes, as with bitsandbytes, GPTQ or AWQ."""
    for name, tensor in [*layer._parameters.items(), *layer._buffers.items()]:
        if name in ("weight", "qweight", "weight_packed") and tensor is not None and tensor.dim() > 1:
            if not is_continuous(tensor) or getattr(tensor, "quant_state", None) is not None:
                return True
    return False


def _is_dense(tensor: torch.Tensor) -> bool:
    return tensor.layout == torch.strided and not tensor.is_quantized


def _memory(tensor: torch.Tensor) -> Hashable:
    if is_sharded(tensor):  # a rank's part may be empty, and then has no address
        return id(tensor)
    return tensor.device, tensor.data_ptr() or id(tensor), tensor.dtype, tensor.shape, tensor.stride()


def _leaves(name: str, value: Any) -> Iterator[Tuple[str, Any]]:
    if isinstance(value, (Mapping, list, tuple)):
        for key, item in value.items() if isinstance(value, Mapping) else enumerate(value):
            yield from _leaves(f"{name}.{key}", item)
    else:
        yield name, value


def array_of(tensor: torch.Tensor) -> np.ndarray:
    """A float32 copy."""
    return real_view(tensor.detach()).to("cpu", torch.float32, copy=True).contiguous().numpy()


def _converted(name: str, array: np.ndarray, like: torch.Tensor) -> torch.Tensor:
    values = torch.from_numpy(np.asarray(array).copy())
    if not is_continuous(like):
        low, high = (0, 1) if like.dtype == torch.bool else (torch.iinfo(like.dtype).min, torch.iinfo(like.dtype).max)
        rounded = values.double().round().clamp(float(low), float(high)).to(like.dtype)
        # Float32 rounds integers above 2^24: keep the exact ones wherever they agree.
        return torch.where(like.cpu().float() == values, like.cpu(), rounded)
    result = values.to(real_view(like).dtype)
    if result.dtype != values.dtype and (values.isfinite() & ~result.double().isfinite()).any():
        raise ValueError(f"tensor '{name}' overflows {like.dtype}; keep it in float32 or bfloat16")
    return torch.view_as_complex(result) if like.is_complex() else result
