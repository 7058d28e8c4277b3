"""Tells whether two trainers have the same examples, in any order. It fetches none, so random augmentation makes no difference."""

from __future__ import annotations

import sys
import zlib
from typing import Any, Mapping, NamedTuple

import numpy as np

from .._hooks import HasExamples, supports


class Digest(NamedTuple):
    """Checksums of a trainer's data; 0 for data that is absent or unknown."""

    training: int = 0
    validation: int = 0


def digest_of(trainer: Any) -> Digest:
    return Digest(*map(_of, trainer._examples())) if supports(trainer, HasExamples) else Digest()


def _of(data: Any) -> int:
    if isinstance(data, np.ndarray):
        return _of_rows(data)
    if isinstance(data, (int, float, str, np.generic)):
        return _checksum(data)
    if isinstance(data, Mapping):
        return _of(tuple(data.values()))
    if isinstance(data, tuple):  # the fields of an example
        return _checksum([_of(field) for field in data])
    if isinstance(data, (list, range)):
        return sum(map(_of, data))
    return _of_torch(data, sys.modules["torch"]) if "torch" in sys.modules else 0


def _of_torch(data: Any, torch: Any) -> int:
    kinds = torch.utils.data
    if torch.is_tensor(data) and data.layout == torch.strided and not (data.is_quantized or data.is_nested):
        return _of_rows((data.float() if data.dtype == torch.bfloat16 else data).detach().cpu().numpy())
    if isinstance(data, kinds.DataLoader):
        indices = getattr(data.sampler, "indices", None)
        return _of(data.dataset if indices is None else kinds.Subset(data.dataset, indices))
    if isinstance(data, kinds.Subset):
        indices = np.asarray(data.indices, np.int64)
        if isinstance(data.dataset, kinds.Subset):
            return _of(kinds.Subset(data.dataset.dataset, np.asarray(data.dataset.indices)[indices]))
        return zlib.crc32(np.sort(indices).tobytes())  # the dataset behind them may hold the examples of all parties
    if isinstance(data, kinds.ConcatDataset):
        return _of(list(data.datasets))
    return _of(tuple(data.tensors)) if isinstance(data, kinds.TensorDataset) else 0


def _of_rows(array: np.ndarray) -> int:
    """Sums of bytes are exact, so the order of the rows does not change them."""
    if array.size == 0 or array.dtype.hasobject:
        return 0
    rows = np.ascontiguousarray(array)
    return zlib.crc32(rows.reshape(len(rows), -1).view(np.uint8).sum(axis=0, dtype=np.uint64).tobytes())


def _checksum(value: Any) -> int:
    return zlib.crc32(repr(value).encode())
