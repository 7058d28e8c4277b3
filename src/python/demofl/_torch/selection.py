"""Decides which tensors of a module are averaged, and validates a job's tensors against that."""

from __future__ import annotations

import functools
from contextlib import contextmanager
from fnmatch import fnmatchcase
from typing import Collection, Dict, Iterable, Iterator, List, Mapping, NamedTuple, Sequence, Set, Union

import torch

from .. import safetensors
from .._serving.classes import Classes, with_classes
from .._vectors import uncompiled
from .._warnings import warn_without_raising
from ..trainer import Job, Parameters, Shape
from . import fingerprint, originals
from .modes import frozen_modules
from .shards import Sharded
from .state import ModuleState, checksum, is_continuous, listed, paths_of, plain_names, real_view, spelling, unwrapped

Patterns = Union[str, type, Sequence[Union[str, type]]]
"""Names of tensors or submodules, with shell wildcards, or module classes."""

_OF_PEER = "peer"  # the fingerprint's section that one trainer of a local run adds for the others


class Start(NamedTuple):
    """The content of a start file."""

    arrays: Parameters
    buffers: List[str]
    metadata: Dict[str, str]

    def save(self, path: str) -> None:
        safetensors.save(path, self.arrays, buffers=self.buffers, metadata=self.metadata)


class Selection:
    """The role of each tensor, given the module's current ``requires_grad`` flags and modes."""

    def __init__(self, model: torch.nn.Module, local: Patterns = (), shared: Patterns = ()) -> None:
        self.state = ModuleState(model)
        self.local = self._match("local", local)
        self._shared = self._match("shared", shared)

    @functools.cached_property
    def _frozen(self) -> Set[torch.nn.Module]:
        return set(frozen_modules(self.state.model))

    def require_supported(self) -> None:
        """Raises ValueError for state that can be neither averaged nor left out silently."""
        refused = {name: reason for name, reason in self.state.unsupported.items() if name not in self.local}
        if refused:
            raise ValueError(
                f"cannot average {listed(refused)} ({', '.join(sorted(set(refused.values())))}); "
                "use dense floating point tensors, or name them in the trainer's local=")

    def default(self) -> List[str]:
        """The tensors of a new start file. A tied weight has its first name."""
        return [name for name in self._candidates() if self._is_trained(name) or self._is_optional_default(name)]

    def start(self, checks_frozen: bool, classes: Classes) -> Start:
        """The tensors of :meth:`default` under their plain names, with the fingerprint of the frozen parameters and the classes."""
        names = self.default()
        plain = dict(zip(names, plain_names(names, self.state.model)))
        buffers = [plain[name] for name in names if name not in self.state.parameters]
        metadata = with_classes(self.start_metadata(names) if checks_frozen else {}, classes)
        return Start({plain[name]: array for name, array in self.state.read(names).items()}, buffers, metadata)

    def start_metadata(self, names: Collection[str]) -> Dict[str, str]:
        """The fingerprint of the parameters that a start file with these tensors leaves out."""
        values = self._owners_values()
        codes = self._codes(names)
        frozen = {name: values[name] for name in self._used(self.absent(names)) if name in self.state.parameters and name not in codes}
        text = fingerprint.text_of(frozen, codes)
        return {"frozen_fingerprint": text} if text else {}

    def with_own_tensors(self, text: str, names: Collection[str], has_trained: bool) -> str:
        """Adds the tensors that a job leaves out to its fingerprint, unless that has frozen weights already."""
        if fingerprint.parse(text) or fingerprint.parse(text, "quantised"):
            return text
        values = self._owners_values()
        own = {name: values[name] for name in self._constant(names, has_trained)}
        return fingerprint.with_section(text, _OF_PEER, own) if own else text

    def load(self, arrays: Parameters) -> None:
        """Loads a job's model. Tensors that it leaves out get the owner's values back, if an earlier job has overwritten them."""
        self.check_job({name: self.state.whole_shape(name, array) for name, array in arrays.items()})
        state = self.state
        shared = {name: array for name, array in arrays.items() if name not in self.local}
        # Integer buffers belong to the local state.
        optional = [
            name for name in shared if not self._is_trained(name) and (name in state.parameters or is_continuous(state.tensors[name]))]
        originals.write(state, shared, optional)

    def absent(self, names: Collection[str]) -> List[str]:
        """The tensors that are neither local nor among ``names`` under any alias."""
        return [name for name in self._candidates() if not any(alias in names for alias in self.state.aliases[name])]

    def check_job(self, shapes: Mapping[str, Shape]) -> None:
        """Raises ValueError unless the job's tensors fit the module and include all that it trains."""
        missing = [name for name in self.absent(shapes) if self._is_trained(name)]
        self._check(shapes, missing, "write the start file with save_start(), or name the missing tensors in local=")

    def check_result(self, shapes: Mapping[str, Shape], strict: bool) -> None:
        """Raises ValueError unless a checkpoint fits the module. Tensors that start files omit may be missing."""
        needed = {name for name in self.default() if strict and self.state.owner(name) not in self._frozen}
        self._check(shapes, [name for name in self.absent(shapes) if name in needed], "strict=False allows missing tensors")

    def check_omissions(self, job: Job, names: Collection[str], checks_frozen: bool, has_trained: bool = True) -> None:
        """Raises ValueError if the frozen weights are not those of the job's start file. Warns of what else the job leaves out."""
        sketches = spelling(fingerprint.parse(job.frozen_fingerprint), self.state.model) if checks_frozen else {}
        of_codes = spelling(fingerprint.parse(job.frozen_fingerprint, "quantised"), self.state.model) if checks_frozen else {}
        codes = self._codes(names)
        different = self._different(sketches, names)
        different += [name for name, sketch in of_codes.items() if name in codes and not sketch.matches(codes[name])]
        of_peer = spelling(fingerprint.parse(job.frozen_fingerprint, _OF_PEER), self.state.model) if checks_frozen else {}
        compared = [name for name in self._constant(names, has_trained) if name in of_peer] if of_peer else []
        values = self._owners_values() if compared else {}
        different += [name for name in compared if not of_peer[name].matches(values[name])]
        if different:
            origin = "of another party" if of_peer else "that the start file was written with"
            others = f" and {len(different) - 1} more" if len(different) > 1 else ""  # a node quotes only 500 characters
            text = (
                f"the frozen weights '{different[0]}'{others} differ from those {origin}; load the same base model, "
                "name them in shared= or local= and write a new start file, or pass check_frozen=False")
            if "epsilon" not in job.averaging_keys:
                raise ValueError(text)
            # The weights may derive from the owner's data, so neither a refusal nor the run's report may tell of them.
            warn_without_raising("frozen-weights-differ", different[0], f"In run {job.run}, {text}.")
        expected = [name for name in of_codes if self.local.isdisjoint(paths_of(name))]
        if (sketches or of_codes) and (codes or expected) and codes.keys().isdisjoint(expected):
            name = [*codes, *expected][0]
            warn_without_raising(
                "frozen-weights-unchecked", name,
                f"frozen weights such as '{name}' are not compared, because the start file's fingerprint is not of the same quantisation; "
                "quantise the base alike everywhere and write a new start file, or pass check_frozen=False")
        self.warn_of_omissions(names, of_frozen=checks_frozen and not (sketches or of_codes), compared=compared)

    def warn_of_omissions(self, names: Collection[str], of_frozen: bool, compared: Collection[str] = ()) -> None:
        """Warns of what a job with these tensors leaves out."""
        state = self.state
        known = set(state.parameters.values())
        hidden = [name for name, parameter in state.model.named_parameters() if parameter.requires_grad and parameter not in known]
        left_out = self._constant(names, has_trained=False) if of_frozen else []
        unchecked = [name for name in left_out if name not in compared and not self._follows_from_shape(name)]
        if unchecked:
            warn_without_raising(
                "frozen-weights-unchecked", unchecked[0],
                "neither averaged nor compared, so every party must load the same values (shared= adds finite tensors to a start file): "
                + listed(unchecked))
        unshared = [name for name in state.objects + hidden if name not in self.local]
        if unshared:
            warn_without_raising(
                "state-not-averaged", unshared[0], f"not tensors of state_dict(), so they stay local: {listed(unshared)}")
        local = [name for name in names if name in self.local]
        if local:
            warn_without_raising(
                "local-tensors-listed", local[0],
                f"local, but listed by the job, so this party reports no change in them: {listed(local)}")

    @contextmanager
    def guard_absent(self, names: Collection[str]) -> Iterator[None]:
        """Raises ValueError if the block changes a tensor that is neither averaged nor local: the parties' models would drift apart.

        Afterwards, :attr:`state` is that of the trained module.
        """
        state = self.state
        # A quantised layer may convert its frozen bias to the dtype of its input.
        guarded = [name for name in self.absent(names) if not (name in state.quantised and name in state.parameters)]
        before = {name: checksum(state.tensors[name]) for name in guarded if is_continuous(state.tensors[name])}
        yield
        after = Selection(state.model)
        self.state = after.state
        changed = [name for name in before if checksum(after.state.tensors[name]) != before[name]]
        if not after.state.tensors.keys() <= state.tensors.keys():
            changed += [name for name in after.default() if name not in state.tensors]
        if changed:
            raise ValueError(
                f"training changed {listed(changed)}, which the job does not average; "
                "name them in local=, or in shared= and write a new start file")

    def _constant(self, names: Collection[str], has_trained: bool) -> List[str]:
        """The tensors that a job leaves out, and that all parties should have alike. Training may change an integer buffer."""
        absent = [name for name in self._used(self.absent(names)) if not name.endswith("num_batches_tracked")]
        return [name for name in absent if not has_trained or name in self.state.parameters or is_continuous(self.state.tensors[name])]

    def _follows_from_shape(self, name: str) -> bool:
        """Whether a buffer counts positions, or depends only on their distance, as a causal or a sliding-window mask does."""
        tensor = self.state.tensors[name]
        if name in self.state.parameters or name in self.state.quantised or tensor.dim() == 0:
            return False
        if tensor.dim() >= 2 and min(tensor.shape[-2:]) > 1 and torch.equal(tensor[..., 1:, 1:], tensor[..., :-1, :-1]):
            return True
        return not is_continuous(tensor) and bool((tensor == torch.arange(tensor.shape[-1], device=tensor.device)).all())

    def _owners_values(self) -> Dict[str, fingerprint.Weights]:
        values = {**self.state.tensors, **originals.of(self.state)}
        return {**values, **{name: Sharded(whole, values[name]) for name, whole in self.state.sharded.items()}}

    def _codes(self, names: Collection[str]) -> Dict[str, torch.Tensor]:
        """The comparable tensors of quantised layers that a job with these tensors leaves out."""
        return {
            name: self.state.quantised[name] for name in self._used(self.state.quantised)
            if name not in names and name not in self.local and fingerprint.is_comparable_code(name, self.state.quantised[name])}

    def _used(self, names: Iterable[str]) -> List[str]:
        """Leaves out the originals of the layers that PEFT has replaced by copies. A new head's original is random at each party."""
        replaced = tuple(f"{path}.original_module.".lstrip(".") for path, layer in self.state.modules.items() if _runs_a_copy(layer))
        return [name for name in names if not all(alias.startswith(replaced) for alias in self.state.aliases.get(name, [name]))]

    def _different(self, sketches: Mapping[str, fingerprint.Sketch], names: Collection[str]) -> List[str]:
        """Leaves out short, local, unused and quantised tensors, whatever the start file says."""
        values = self._owners_values()
        different = []
        for name in self._used(sketches):
            if name in names or name in self.local:
                continue
            if name not in values:
                # A local layer may have other tensors at each party.
                layer = self.state.owner_path(name)
                if not any(own.startswith(f"{layer}.") for own in self.local):
                    different.append(name)
            elif name in self.state.parameters and fingerprint.is_comparable(values[name]) and not sketches[name].matches(values[name]):
                different.append(name)
        return different

    def _check(self, shapes: Mapping[str, Shape], missing: List[str], advice: str) -> None:
        unknown = [name for name in shapes if name not in self.state.tensors]
        if unknown or missing:
            problems = [f"{kind} {listed(names)}" for kind, names in (("unknown", unknown), ("missing", missing)) if names]
            advice = "use the module that the start file was written from" if unknown else advice
            raise ValueError(f"the module's tensors are not those given: {'; '.join(problems)}; {advice}")
        for name, shape in shapes.items():
            if self.state.shape(name) != tuple(shape):
                raise ValueError(f"tensor '{name}' has shape {self.state.shape(name)} in the module, and not {tuple(shape)}")

    def _candidates(self) -> List[str]:
        state = self.state
        return [name for name in state.tensors if state.aliases[name][0] == name and name not in self.local and all(state.shape(name))]

    def _is_trained(self, name: str) -> bool:
        if name in self.state.parameters:
            return self.state.parameters[name].requires_grad
        return self._is_running_statistic(name) and self.state.owner(name).training

    def _is_optional_default(self, name: str) -> bool:
        tensor = self.state.tensors[name]
        constant = name in self.state.parameters or self._is_running_statistic(name) or self.state.owner(name) in self._frozen
        wanted = name in self._shared or (is_continuous(tensor) and not constant and name not in self.state.quantised)
        return wanted and bool(real_view(tensor).float().isfinite().all())

    def _is_running_statistic(self, name: str) -> bool:
        return name.endswith(("running_mean", "running_var")) and bool(getattr(self.state.owner(name), "track_running_stats", False))

    def _match(self, option: str, patterns: Patterns) -> Set[str]:
        state = self.state
        matched = set()
        names = [*state.tensors, *state.unsupported, *state.objects, *sorted(state.quantised.keys() - state.tensors.keys())]
        for pattern in [patterns] if isinstance(patterns, (str, type)) else patterns:
            if isinstance(pattern, type):
                found = [name for name in names if any(isinstance(state.modules.get(path), pattern) for path in paths_of(name))]
            elif isinstance(pattern, str):
                found = [name for name in names if any(fnmatchcase(path, pattern) for path in paths_of(name) + paths_of(uncompiled(name)))]
                found = found or [name for name in names if any(fnmatchcase(path, pattern) for path in paths_of(unwrapped(name)))]
            else:
                raise TypeError(f"{option}= takes names and module classes, not a {type(pattern).__name__}")
            if not found:
                raise ValueError(f"{option}={pattern!r} matches no tensor; the module has {listed(names)}")
            matched.update([alias for name in found for alias in state.aliases.get(name, [name])])
        return matched


def _runs_a_copy(layer: torch.nn.Module) -> bool:
    """Whether the layer is one of PEFT's ``modules_to_save``, and its active adapter has a copy of it."""
    children = dict(layer.named_children())
    copies = children.get("modules_to_save")
    if "original_module" not in children or not isinstance(copies, torch.nn.ModuleDict) or getattr(layer, "disable_adapters", False):
        return False
    adapters = getattr(layer, "active_adapters", None) or [getattr(layer, "active_adapter", None)]
    return all(isinstance(adapter, str) and adapter in copies for adapter in adapters)
