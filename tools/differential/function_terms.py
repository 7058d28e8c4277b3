"""The site function of function_sums.py. A site's file has its number, and each call's seed draws another function."""

from __future__ import annotations

from pathlib import Path
from typing import Dict

import numpy as np

import demofl

SMALL = 16_384
"""The most numbers of a result that gets the finer step."""

RANGES = [(-30, 30), (-6, 12), (-6, 12), (-30, -10), (-20, 0), (10, 16)]
"""Of the decimal exponents. The last one straddles a large result's limit."""


def terms_of(seed: int, sites: int) -> Dict[str, np.ndarray]:
    """Arrays whose first axis is the site. Their names differ between draws, so that no warning counts as a repeat."""
    random = np.random.default_rng(seed)
    low, high = RANGES[random.integers(len(RANGES))]
    shapes = [tuple(random.integers(1, 6, random.integers(4))) for _ in range(random.integers(1, 4))]
    if random.random() < 0.4:
        shapes.append((SMALL + int(random.integers(-100, 2000)),))
    terms = {f"floats-{seed}-{index}": _floats(random, (sites, *shape), low, high) for index, shape in enumerate(shapes)}
    terms[f"integers-{seed}"] = random.integers(-2**58, 2**58, (sites, 3))
    return terms


def _floats(random: np.random.Generator, shape: tuple, low: int, high: int) -> np.ndarray:
    """In half of the arrays, one site cancels another exactly or almost, and leaves the smaller terms."""
    terms = random.choice([-1.0, 1.0], shape) * 10 ** random.uniform(low, high, shape)
    if random.random() < 0.5:
        first, second = random.choice(shape[0], 2, replace=False)
        terms[first] = 10 ** random.uniform(high - 2, high, shape[1:])
        terms[second] = -terms[first] * (1 - random.choice([0, 1e-15, 1e-9], shape[1:]))
    return terms


@demofl.summed
def drawn(path: str, seed: int, sites: int) -> Dict[str, np.ndarray]:
    site = int(Path(path).read_text())
    return {name: terms[site] for name, terms in terms_of(seed, sites).items()}
