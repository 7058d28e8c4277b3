"""Records the seeds that code on the sample gives to generators of random numbers, and replaces them to show what depends on them."""

from __future__ import annotations

import contextlib
import functools
import os
import random
import sys
import zlib
from typing import Any, Callable, Iterator, List, Optional

import numpy as np

_NUMPY_SEEDERS = ("seed", "default_rng", "RandomState", "PCG64", "PCG64DXSM", "MT19937", "Philox", "SFC64")
_SEEDED = (np.random.Generator, np.random.BitGenerator, np.random.RandomState)
_MAX_SEEDS = 1000


class Seeds:
    """``found`` has the seeds as texts, and ``own`` those that the code in the ``folder`` has set without a library.

    A ``salt`` other than 0 replaces each seed, or each of the ``salted`` ones, by one that depends on both.
    """

    def __init__(self, folder: str, salt: int, salted: Optional[List[str]]) -> None:
        self.found: List[str] = []
        self.own: List[str] = []
        self._folder = folder + os.sep
        self._salt = salt
        self._salted = salted

    @contextlib.contextmanager
    def watching(self) -> Iterator[None]:
        """pandas, SciPy and scikit-learn pass their ``random_state`` on to these functions of NumPy."""
        seeders = [(np.random, name) for name in _NUMPY_SEEDERS if hasattr(np.random, name)]
        places = [*seeders, (random, "seed"), (random, "Random")]
        if "torch" in sys.modules:
            places.append((sys.modules["torch"], "manual_seed"))
        with contextlib.ExitStack() as patches:
            for module, name in places:
                original = getattr(module, name)
                patches.callback(setattr, module, name, original)
                watched = self._watched(original)
                setattr(module, name, _class_like(original, watched) if isinstance(original, type) else watched)
            yield

    def _watched(self, original: Callable[..., Any]) -> Callable[..., Any]:
        @functools.wraps(original, updated=())
        def watched(*arguments: Any, **options: Any) -> Any:
            if arguments:
                arguments = (self._take(arguments[0]), *arguments[1:])
            elif "seed" in options:
                options["seed"] = self._take(options["seed"])
            return original(*arguments, **options)

        return watched

    def _take(self, seed: Any) -> Any:
        if seed is None or isinstance(seed, _SEEDED):
            return seed
        text = str(seed)
        if len(self.found) < _MAX_SEEDS:
            self.found.append(text)
            if _file_of_caller().startswith(self._folder):
                self.own.append(text)
        is_salted = self._salt != 0 and (self._salted is None or text in self._salted)
        return zlib.crc32(f"{self._salt} {text}".encode()) if is_salted else seed


def _file_of_caller() -> str:
    frame = sys._getframe()
    while frame.f_back is not None and frame.f_globals is globals():
        frame = frame.f_back
    return frame.f_code.co_filename


def _class_like(original: type, create: Callable[..., Any]) -> type:
    """A stand-in for a class, which libraries also name in ``isinstance``."""
    class Forwarding(type):
        def __call__(cls, *arguments: Any, **options: Any) -> Any:
            return create(*arguments, **options) if cls is stand_in else super().__call__(*arguments, **options)

        def __instancecheck__(cls, value: Any) -> bool:
            return isinstance(value, original) if cls is stand_in else super().__instancecheck__(value)

    stand_in = Forwarding(original.__name__, (original,), {})
    return stand_in
