"""Reads and writes safetensors files of float32 tensors: DemoFl's checkpoints, and the models that its jobs start from."""

from __future__ import annotations

import json
import math
import os
import struct
from typing import Any, Dict, Iterable, Mapping, Optional

import numpy as np

from ._vectors import float32_of
from .trainer import Parameters

_MAX_HEADER_BYTES = 16 * 1024 * 1024
_DTYPES = {
    "F64": "<f8", "F32": "<f4", "F16": "<f2", "BF16": "<u2", "I64": "<i8", "I32": "<i4", "I16": "<i2", "I8": "i1",
    "U64": "<u8", "U32": "<u4", "U16": "<u2", "U8": "u1", "BOOL": "?",
}


def load(path: str) -> Parameters:
    """The file's tensors as float32, in the order of their bytes. Raises ValueError where it is not a complete safetensors file."""
    with open(path, "rb") as file:
        start = file.read(8)
        length = struct.unpack("<Q", start)[0] if len(start) == 8 else 0
        if not 2 <= length <= _MAX_HEADER_BYTES:
            raise ValueError(f"{path} is not a safetensors file")
        header = json.loads(file.read(length))
        body = bytearray(file.read())
    header.pop("__metadata__", None)
    tensors = {}
    for name, entry in sorted(header.items(), key=lambda item: item[1]["data_offsets"]):
        begin, end = entry["data_offsets"]
        if entry["dtype"] not in _DTYPES:
            raise ValueError(f"{path}: tensor '{name}' has the unsupported dtype {entry['dtype']}; save it as float32")
        dtype, count = np.dtype(_DTYPES[entry["dtype"]]), math.prod(entry["shape"])
        if not 0 <= begin <= end <= len(body) or end - begin != count * dtype.itemsize:
            raise ValueError(f"{path}: tensor '{name}' is truncated, or its size does not match its shape")
        values = np.frombuffer(body, dtype, count, begin)
        if entry["dtype"] == "BF16":  # the upper half of a float32
            values = (values.astype("<u4") << 16).view("<f4")
        tensors[name] = values.astype("<f4", copy=False).reshape(entry["shape"])
    return tensors


def save(
    path: str, tensors: Mapping[str, np.ndarray], *, buffers: Optional[Iterable[str]] = None, variances: Optional[Iterable[str]] = None,
    metadata: Optional[Mapping[str, str]] = None,
) -> None:
    """Writes the tensors as float32, in their order, by way of a temporary file beside it.

    In a start file, ``buffers`` names the tensors that skip the server optimiser, and ``variances`` the buffers that must not become
    negative. By default, buffers are recognised by the names ``running_mean``, ``running_var``, ``num_batches_tracked``, ``moving_mean``,
    ``moving_variance``, ``_mean``, ``_variance``, ``batch_stats.*`` and ``scaling.*``. One whose name ends with ``var`` or ``variance``
    counts as a variance, unless the name also has ``log`` or ``ln``, or it starts negative. A variance that would turn negative becomes 0.

    Among the further ``metadata``, ``job.lr``, ``job.batch`` and ``job.momentum`` are the defaults of a job that starts from the file.
    """
    header: Dict[str, Dict[str, Any]] = {"__metadata__": {"format": "pt"}}  # without which transformers refuse the file
    header["__metadata__"].update({key: str(value) for key, value in (metadata or {}).items()})
    for key, names in ((key, list(given)) for key, given in (("buffers", buffers), ("variances", variances)) if given is not None):
        if not set(names) <= set(tensors):
            raise ValueError(f"{key}= names '{min(set(names) - set(tensors))}', which is not among the tensors; give a list of their names")
        header["__metadata__"][key] = json.dumps(names)
    arrays, at = [], 0
    for name, tensor in tensors.items():
        array = np.ascontiguousarray(float32_of(tensor), dtype="<f4").reshape(np.shape(tensor))
        header[name] = {"dtype": "F32", "shape": list(array.shape), "data_offsets": [at, at + array.nbytes]}
        arrays.append(array)
        at += array.nbytes
    text = json.dumps(header, separators=(",", ":")).encode()
    text += b" " * (-len(text) % 8)
    temporary = f"{path}.{os.getpid()}.tmp"
    with open(temporary, "wb") as file:
        file.write(struct.pack("<Q", len(text)) + text)
        for array in arrays:
            file.write(array.tobytes())
    os.replace(temporary, path)
