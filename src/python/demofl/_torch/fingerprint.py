"""Compares frozen weights by a few random projections, which tolerate the rounding to 16 bits."""

from __future__ import annotations

import functools
import hashlib
import json
import math
from typing import Dict, List, Mapping, NamedTuple, Union

import numpy as np
import torch

from .._vectors import uncompiled
from .shards import Sharded, values_at
from .state import real_view

# The first four constants define the stored format.
_VERSION = 1
_PROJECTIONS = 4
_SAMPLE = 16_384  # values of a larger tensor, so that any model is compared within the time that a node waits for describe()
_STRIDE = 2_654_435_761  # a prime, which spreads the sample over all rows and columns
_MIN_VALUES = 32  # projections of a shorter tensor would give its values away
_MAX_TENSORS = 1024
_TOLERANCE = 1e-4
_ROUNDED_TOLERANCE = 1e-2  # bfloat16 changes a value by 0.4 % at most
_FLOAT16_STEP = 2.0 ** -24

Weights = Union[torch.Tensor, Sharded]


class Sketch(NamedTuple):
    """One tensor's part of a fingerprint."""

    shape: List[int]
    is_rounded: bool
    """Whether the values fit 16 bits, whatever their dtype is now."""
    projections: List[float]

    def matches(self, tensor: Weights) -> bool:
        """The mean squared difference of the projections estimates the squared L2 distance between the tensors."""
        if list(tensor.shape) != self.shape:
            return False
        sample = _sample_of(tensor)
        values = sample.double().numpy()
        distance = np.linalg.norm(_project(values) - self.projections) / math.sqrt(_PROJECTIONS)
        if self.is_rounded or _is_rounded(sample):
            return bool(distance <= _ROUNDED_TOLERANCE * np.linalg.norm(values) + _FLOAT16_STEP * math.sqrt(len(values)))
        return bool(distance <= _TOLERANCE * np.linalg.norm(values))


def is_comparable(weights: Weights) -> bool:
    """Whether the tensor is long enough, and has floating-point values of 16 bits or more."""
    tensor = weights.whole if isinstance(weights, Sharded) else weights
    return real_view(tensor).is_floating_point() and tensor.element_size() >= 2 and tensor.numel() >= _MIN_VALUES


def is_comparable_code(name: str, tensor: torch.Tensor) -> bool:
    """For a quantised layer's tensor. The ``quant_state`` of bitsandbytes is a text of settings, in which equal bases may differ."""
    return tensor.numel() >= _MIN_VALUES and ".quant_state." not in name


def text_of(tensors: Mapping[str, Weights], quantised: Mapping[str, torch.Tensor] = {}) -> str:
    """The fingerprint for a start file; empty if no tensor is comparable."""
    sections = {"tensors": _sketches_of({name: tensor for name, tensor in tensors.items() if is_comparable(tensor)})}
    codes = {name: tensor for name, tensor in quantised.items() if is_comparable_code(name, tensor)}
    if codes:
        sections["quantised"] = _sketches_of(codes)
    return json.dumps({"version": _VERSION, **sections}, separators=(",", ":")) if any(sections.values()) else ""


def with_section(text: str, section: str, tensors: Mapping[str, Weights]) -> str:
    """Adds sketches of tensors of any size and type. They could give values away, so the result must not leave the machine."""
    content = json.loads(text) if text else {"version": _VERSION}
    return json.dumps({**content, section: _sketches_of(tensors)})


def parse(text: str, section: str = "tensors") -> Dict[str, Sketch]:
    """The sketches by tensor name. An unknown format counts as no fingerprint. Raises ValueError if the text is malformed."""
    if not text:
        return {}
    try:
        content = json.loads(text)
        if content["version"] != _VERSION:
            return {}
        return {
            name: Sketch(list(shape), bool(is_rounded), np.array(projections, float).reshape(_PROJECTIONS).tolist())
            for name, (shape, is_rounded, projections) in content.get(section, {}).items()}
    except (ValueError, TypeError, KeyError, AttributeError) as error:
        raise ValueError("the start file's fingerprint of frozen weights is malformed; write the file again with save_start()") from error


def _sketches_of(tensors: Mapping[str, Weights]) -> Dict[str, Sketch]:
    sketches = {}
    for name in sorted(tensors, key=lambda name: -tensors[name].numel())[:_MAX_TENSORS]:
        sample = _sample_of(tensors[name])
        projections = [float(f"{value:.7g}") for value in _project(sample.double().numpy())]
        sketches[uncompiled(name)] = Sketch(list(tensors[name].shape), _is_rounded(sample), projections)
    return sketches


def _sample_of(weights: Weights) -> torch.Tensor:
    whole = real_view((weights.whole if isinstance(weights, Sharded) else weights).detach())
    positions = torch.arange(min(whole.numel(), _SAMPLE), device="cpu")
    if whole.numel() > _SAMPLE:
        positions = positions * _STRIDE % whole.numel()
    values = values_at(whole, real_view(weights.own), positions) if isinstance(weights, Sharded) else whole.reshape(-1)[positions]
    return values.to("cpu", torch.float32).nan_to_num(0, 0, 0)


def _is_rounded(sample: torch.Tensor) -> bool:
    return any(torch.equal(sample, sample.to(dtype).float()) for dtype in (torch.bfloat16, torch.float16))


def _project(values: np.ndarray) -> np.ndarray:
    return _directions()[:, :len(values)] @ values


@functools.lru_cache(maxsize=None)
def _directions() -> np.ndarray:
    """Uniform weights with mean 0 and variance 1. Unlike a library's generator, a hash gives the same ones in every version."""
    stream = hashlib.shake_128(b"demofl frozen weights").digest(_PROJECTIONS * _SAMPLE)
    return (np.frombuffer(stream, np.uint8).reshape(_PROJECTIONS, _SAMPLE) - 127.5) * math.sqrt(12) / 256
