"""Warns where a round's batches are not those that the job or the user expects."""

from __future__ import annotations

import contextlib
import pickle
import zlib
from typing import Any, Iterator, Mapping, Optional

import torch
from torch.utils.data import DataLoader, SequentialSampler

from .._warnings import warn_if_repeated, warn_if_set
from ..trainer import Plan
from .data import Batch, Source


class CheckedBatches:
    """One round's training batches. ``steps`` is the trainer's option."""

    def __init__(self, source: Source, plan: Plan, steps: Optional[int]) -> None:
        self._source = source
        self._plan = plan
        self._steps = steps
        self._may_skip_rows = steps is not None and not source.is_indexed
        self._read = 0
        self._checksum = 0
        self._first_state = _shuffle_state(source.loader)

    def epoch(self, order: torch.Generator) -> Iterator[Batch]:
        for batch in self._source.batches(self._plan.batch_size, order):
            self._read += 1
            if self._may_skip_rows and self._read in (1, 2, self._steps):
                self._checksum = _checksum(batch.content, self._checksum)
            yield batch
        self._may_skip_rows = False

    def finish(self) -> None:
        """Issues the warnings, after the round's last step."""
        plan = self._plan
        loader = self._source.loader
        if self._steps is not None and plan.epochs != 1:
            warn_if_set("trainer-ignores-key", "epochs", "The job sets epochs, which the trainer's steps= replaces. Leave one of them out.")
        if loader is not None and getattr(loader.batch_sampler, "batch_size", None) != plan.batch_size:
            warn_if_set(
                "trainer-ignores-key", "batch",
                "The job sets batch, but a DataLoader keeps its own batch size. Give the trainer the Dataset, or leave batch out.")
        if not self._may_skip_rows or self._has_read_all():
            self._check_shuffle()
            return
        # Random augmentation changes the batches, but not the order of a sequential sampler.
        if loader is not None and _is_sequential(loader) and max(plan.index, plan.rounds) > 1:
            raise ValueError(
                "with steps=, every round would read the same first batches of indices, so unless the dataset samples at random, the rest "
                "of the data would never be used; in either case, pass shuffle=True to the DataLoader")
        if self._checksum != 0:
            warn_if_repeated(
                "same-first-batches", "",
                "With steps=, every round trains on the same first batches, and never on the rest of the data. Pass shuffle=True to "
                "the DataLoader, or let the dataset shuffle itself with a new seed for each pass.",
                plan, self._checksum)

    def _check_shuffle(self) -> None:
        if not self._plan.repeatable and self._read > self._plan.epochs and _shuffle_state(self._source.loader) != self._first_state:
            warn_if_repeated(
                "seed-repeats", "DataLoader",
                "The DataLoader's own generator restarts in every round, as it does with executor= or trainer=, so the order of the "
                "batches repeats. Leave generator= out, or give the run a seed.", self._plan, self._first_state)

    def _has_read_all(self) -> bool:
        count = self._source.batch_count(self._plan.batch_size, drop_single=True)
        if count is None and self._source.loader is not None:
            with contextlib.suppress(TypeError):  # a stream has no length
                count = len(self._source.loader)
        return count is not None and self._read >= count


def _shuffle_state(loader: Optional[DataLoader]) -> Optional[int]:
    """A checksum of the sampler's own generator; None without one."""
    sampler = None if loader is None else getattr(loader.batch_sampler, "sampler", loader.sampler)
    generator = getattr(sampler, "generator", None)
    return _checksum(generator.get_state(), 0) if isinstance(generator, torch.Generator) else None


def _is_sequential(loader: DataLoader) -> bool:
    return isinstance(getattr(loader.batch_sampler, "sampler", None), SequentialSampler)


def _checksum(value: Any, running: int) -> int:
    """Continues a CRC over the dense tensors and texts of a nested batch."""
    if torch.is_tensor(value) and value.layout == torch.strided and not (value.is_nested or value.is_quantized):
        return zlib.crc32(value.detach().cpu().flatten().clone(memory_format=torch.contiguous_format).view(torch.uint8).numpy(), running)
    if isinstance(value, (str, bytes)):
        return zlib.crc32(pickle.dumps(value), running)
    if isinstance(value, (Mapping, list, tuple)):
        for item in value.values() if isinstance(value, Mapping) else value:
            running = _checksum(item, running)
    return running
