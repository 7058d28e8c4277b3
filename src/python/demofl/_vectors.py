"""One flat vector on the wire, named arrays on this side."""

from __future__ import annotations

import collections
import hashlib
import math
import sys
import weakref
from typing import Any, Deque, Dict, Iterable, Iterator, Mapping, Tuple

import numpy as np

from .trainer import Parameters, Shape

PIECE_BYTES = 64 * 1024
MAX_PARAMETERS = 1_000_000_000
_CACHE_LINE_BYTES = 64

_spare: Deque[np.ndarray] = collections.deque(maxlen=1)


class VectorError(ValueError):
    """The bytes or arrays are not those of the model; says where."""


def shapes_of(tensors: Iterable) -> Dict[str, Shape]:
    """Names and shapes from Tensor messages."""
    return {tensor.name: tuple(tensor.dimensions) for tensor in tensors}


def uncompiled(name: str) -> str:
    """A tensor's name without the parts that ``torch.compile`` adds."""
    return ".".join(part for part in name.split(".") if part != "_orig_mod")


def sha256_of(arrays: Mapping[str, np.ndarray]) -> str:
    """The hash by which the protocol knows a model: of its float32 vector, in hex."""
    digest = hashlib.sha256()
    for array in arrays.values():
        digest.update(np.ascontiguousarray(array, dtype="<f4").data)
    return digest.hexdigest()


def length_of(shapes: Mapping[str, Shape]) -> int:
    """The number of parameters in all tensors together."""
    return sum(math.prod(shape) for shape in shapes.values())


def allocate(shapes: Mapping[str, Shape]) -> Tuple[Parameters, memoryview]:
    """Writable float32 arrays, not initialised, and the bytes of all of them."""
    length = length_of(shapes)
    if length > MAX_PARAMETERS:
        raise VectorError(f"the model has {length} parameters, more than {MAX_PARAMETERS}")
    vector = _recycled(length)
    arrays, at = {}, 0
    for name, shape in shapes.items():
        count = math.prod(shape)
        arrays[name] = vector[at:at + count].reshape(shape)
        at += count
    return arrays, vector.view(np.uint8).data


def _recycled(length: int) -> np.ndarray:
    """A vector in the memory of an earlier one that nothing refers to any more. Fresh pages cost more than filling them."""
    try:
        memory = _spare.pop()
    except IndexError:
        memory = None
    if memory is None or len(memory) != length:
        memory = _aligned(length)
    # Every view, and every tensor over a view, keeps this array alive.
    vector = np.asarray(memory.data)
    weakref.finalize(vector, _spare.append, memory).atexit = False
    return vector


def _aligned(length: int) -> np.ndarray:
    """A vector that begins at a cache line.

    A large allocation begins 16 bytes into a page, and on some AMD processors the kernel copies a file to such an address six times slower.
    """
    size = 4 * length
    memory = np.empty(size + _CACHE_LINE_BYTES, np.uint8)  # NumPy asks for huge pages; a bytearray takes a page fault for every 4 KiB
    start = -memory.ctypes.data % _CACHE_LINE_BYTES
    return memory[start:start + size].view("<f4")


def unpack(pieces: Iterable[bytes], shapes: Mapping[str, Shape]) -> Parameters:
    """Writable float32 arrays over the pieces' bytes."""
    (arrays, buffer), filled = allocate(shapes), 0
    for piece in pieces:
        if filled + len(piece) > len(buffer):
            raise VectorError(f"there are more than the {len(buffer)} bytes of the model")
        buffer[filled:filled + len(piece)] = piece
        filled += len(piece)
    if filled < len(buffer):
        raise VectorError(f"there are {filled} of the {len(buffer)} bytes of the model")
    return arrays


def pack(arrays: Mapping[str, np.ndarray], shapes: Mapping[str, Shape]) -> Iterator[bytes]:
    """Checks names and shapes at once, then gives the vector's bytes in pieces, tensors in the order of ``shapes``."""
    return pieces_of(buffers_of(arrays, shapes))


def float32_of(values: Any) -> np.ndarray:
    """NumPy cannot read a PyTorch tensor in bfloat16, on a device or with a gradient."""
    torch = sys.modules.get("torch")
    if torch is not None and torch.is_tensor(values):
        values = values.detach().cpu()
        values = values.float() if values.is_floating_point() else values
    return np.asarray(values, np.float32)


def buffers_of(arrays: Mapping[str, np.ndarray], shapes: Mapping[str, Shape]) -> Iterator[memoryview]:
    """Likewise, but gives each tensor's bytes, without a copy if it is contiguous float32."""
    unknown, missing = sorted(set(arrays) - set(shapes)), sorted(set(shapes) - set(arrays))
    if unknown or missing:
        raise VectorError(f"the trained tensors are not the model's: unknown {unknown}, missing {missing}")
    for name, shape in shapes.items():
        if np.shape(arrays[name]) != shape:
            raise VectorError(f"tensor '{name}' has shape {np.shape(arrays[name])}; the model's is {shape}")
    return (np.ascontiguousarray(arrays[name], dtype="<f4").reshape(-1).data.cast("B") for name in shapes)


def pieces_of(buffers: Iterable[memoryview]) -> Iterator[bytes]:
    """The buffers' bytes in pieces of one size, but for the last."""
    rest = b""
    for data in buffers:
        at = 0
        # Small tensors share a piece: a message each would cost more than its content.
        while len(rest) + len(data) - at >= PIECE_BYTES:
            take = PIECE_BYTES - len(rest)
            yield rest + bytes(data[at:at + take])
            rest, at = b"", at + take
        rest += bytes(data[at:])
    if rest:
        yield rest
