"""Reads the local tensors that a local run has left in its folder."""

from __future__ import annotations

import pickle
from pathlib import Path
from typing import Dict, NamedTuple, Optional

import torch

from .._vectors import uncompiled
from ..trainer import Parameters
from .local import _Snapshot
from .state import array_of


class _Stored(NamedTuple):
    last_round: Optional[int]
    before: _Snapshot
    after: _Snapshot


def tensors_after(rounds: int, folder: Path, party: str) -> Optional[Parameters]:
    """A party's local tensors and integer buffers after so many committed rounds. None unless the folder has trained ones."""
    stored = _of_listed(folder / f"{party}.pt") or _of_made(folder / f"{party}.state")
    if stored is None:
        return None
    snapshot = stored.before if stored.last_round == rounds + 1 else stored.after
    return {uncompiled(name): array_of(tensor) for name, tensor in snapshot.tensors.items()} if snapshot.is_trained else None


def _of_listed(path: Path) -> Optional[_Stored]:
    if not path.is_file():
        return None
    saved: Dict = torch.load(path, map_location="cpu", weights_only=True)
    before = _Snapshot(saved["before"], {}, saved.get("was_trained", True))
    return _Stored(saved["index"], before, _Snapshot(saved["tensors"], {}, saved.get("is_trained", True)))


def _of_made(path: Path) -> Optional[_Stored]:
    """The file has the ``party_state()`` of any kind of trainer."""
    if not path.is_file():
        return None
    state = pickle.loads(path.read_bytes())
    state = getattr(state, "tensors", state)  # Lightning's may have a loss scale beside them
    is_of_module = isinstance(state, tuple) and len(state) >= 3 and isinstance(state[2], _Snapshot)
    return _Stored(*state[:3]) if is_of_module else None
