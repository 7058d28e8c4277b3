"""The part of a ``DTensor`` that one rank holds, as under FSDP2."""

from __future__ import annotations

from typing import Any, Tuple

import numpy as np
import torch

Region = Tuple[slice, ...]


def is_sharded(tensor: Any) -> bool:
    """Whether it is a DTensor, which older versions of PyTorch lack."""
    return hasattr(tensor, "device_mesh")


def local_part(tensor: Any) -> torch.Tensor:
    """This rank's values, in the tensor's own memory."""
    return tensor.detach().to_local() if is_sharded(tensor) else tensor


def region_of(tensor: Any) -> Region:
    """The position of those values in the whole tensor. Shards are split as by ``torch.chunk``, so the last ones may be empty."""
    ranges = [range(length) for length in tensor.shape]
    mesh = tensor.device_mesh
    for placement, parts, index in zip(tensor.placements, mesh.shape, mesh.get_coordinate()):
        if type(placement).__name__ == "Shard":
            length = -(-len(ranges[placement.dim]) // parts)
            ranges[placement.dim] = ranges[placement.dim][index * length:(index + 1) * length]
        elif not placement.is_replicate():
            raise ValueError(f"a tensor has the placement {placement!r}; use DDP or fully_shard, without tensor parallelism")
    return tuple(slice(part.start, part.stop) for part in ranges)


def values_at(tensor: Any, positions: torch.Tensor) -> torch.Tensor:
    """Some values of the flattened whole tensor. All ranks must call this together."""
    indices = np.stack(np.unravel_index(positions.numpy(), tuple(tensor.shape)), axis=1)
    own = local_part(tensor)
    indices -= np.array([part.start for part in region_of(tensor)])
    is_own = ((indices >= 0) & (indices < tuple(own.shape))).all(axis=1)
    values = torch.zeros(len(positions), dtype=torch.float32, device=own.device)
    if is_own.any():
        values[torch.from_numpy(is_own)] = own[torch.from_numpy(indices[is_own]).unbind(1)].float()
    for dimension, placement in enumerate(tensor.placements):
        if placement.is_shard():
            torch.distributed.all_reduce(values, group=tensor.device_mesh.get_group(dimension))
    return values
