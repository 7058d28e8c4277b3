"""Drawn site functions at 3 to 10 sites, beside math.fsum and the bounds of docs/guides/site-functions.md."""

from __future__ import annotations

import argparse
import collections
import contextlib
import io
import math
import shutil
import sys
import tempfile
import time
import warnings
from pathlib import Path
from typing import Counter, Iterable, Set

import numpy as np

import demofl
import function_terms

SITES = range(3, 11)


def check(sites: demofl.Sites, seed: int, count: int) -> str:
    """Returns "equal", "warned" or "refused"; raises AssertionError otherwise."""
    terms = function_terms.terms_of(seed, count)
    floats = {name: array for name, array in terms.items() if array.dtype == float}
    is_small = sum(array[0].size for array in terms.values()) <= function_terms.SMALL
    step = 2.0 ** (-160 if is_small else -72)
    limit = step * 2.0 ** ((6 if is_small else 2) * (63 - math.ceil(math.log2(count))))
    too_large = {f"site-{site}" for site in range(count) if any(np.abs(array[site]).max() >= limit for array in floats.values())}
    is_ordinary = all(1e-6 <= np.abs(array).min() and np.abs(array).max() <= 1e12 for array in floats.values())
    earlier = len(sites.diagnostics)
    try:
        with contextlib.redirect_stderr(io.StringIO()):  # each site explains its overflow
            totals = sites.drawn(seed=seed, sites=count)
    except demofl.SiteFunctionError as error:
        _check_refusal(error, too_large)
        return "refused"
    assert not too_large, f"the numbers of {sorted(too_large)} exceed the limit, and were summed"
    warned = " ".join(found.text for found in sites.diagnostics[earlier:] if found.severity == "warning")
    assert not (is_ordinary and warned), f"ordinary numbers gave a warning: {warned}"
    assert list(totals) == list(terms)
    for name, array in terms.items():
        assert np.shape(totals[name]) == array.shape[1:], f"{name} has another shape"
        cells = array.reshape(count, -1).T.tolist()
        found = np.ravel(totals[name])
        if name not in floats:
            assert found.tolist() == [sum(cell) for cell in cells], f"{name} is not exact"
            continue
        exact = np.array([math.fsum(cell) for cell in cells])
        magnitudes = np.abs(cells).sum(axis=1)
        errors = np.abs(found - exact)
        assert (errors <= count * step / 2 + np.spacing(np.abs(exact))).all(), f"{name} is beyond the bound"
        assert name in warned or (errors <= 1e-9 * magnitudes).all(), f"{name} has lost precision without a warning"
        assert not is_ordinary or (errors <= 1e-15 * magnitudes).all(), f"{name} is not right to 1e-15"
    return "warned" if warned else "equal"


def _check_refusal(error: demofl.SiteFunctionError, too_large: Set[str]) -> None:
    assert too_large and dict(error.faults) == dict.fromkeys(too_large, "overflow"), f"refused: {error}"


def rehearse(count: int, seeds: Iterable[int], folder: Path) -> Counter[str]:
    """Checks these draws in one rehearsal."""
    (folder / "code").mkdir()
    shutil.copy(function_terms.__file__, folder / "code/sites.py")
    files = {f"site-{site}": folder / f"{site}.txt" for site in range(count)}
    for site, file in enumerate(files.values()):
        file.write_text(str(site))
    outcomes: Counter[str] = collections.Counter()
    with demofl.open(files, folder / "code", sample=files["site-0"], max_calls=10_000, max_numbers=500_000_000, progress=False) as sites:
        for seed in seeds:
            try:
                outcomes[check(sites, seed, count)] += 1
            except AssertionError as error:
                print(f"failed: draw {seed}: {error}. Repeat it with: scripts/differential functions 1 --first {seed}")
                outcomes["failed"] += 1
    return outcomes


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/differential functions", description=__doc__)
    parser.add_argument("draws", nargs="?", type=int, default=300, help="the number of functions (default: 300)")
    parser.add_argument("--first", type=int, default=0, help="the seed of the first draw (default: 0)")
    options = parser.parse_args()
    if options.draws < 1 or options.first < 0:
        parser.error("Give at least one draw, and a seed that is not negative.")
    warnings.simplefilter("ignore", demofl.RunWarning)  # check() reads them
    began = time.monotonic()
    total: Counter[str] = collections.Counter()
    for count in SITES:
        seeds = [seed for seed in range(options.first, options.first + options.draws) if SITES[seed % len(SITES)] == count]
        if seeds:
            with tempfile.TemporaryDirectory(prefix="draw-") as folder:
                outcomes = rehearse(count, seeds, Path(folder))
            print(f"{count:2} sites: {_summary(outcomes)}", flush=True)
            total += outcomes
    print(f"{options.draws} draws in {time.monotonic() - began:.0f} s: {_summary(total)}")
    return 1 if total["failed"] else 0


def _summary(outcomes: Counter[str]) -> str:
    return ", ".join(f"{outcomes[outcome]} {outcome}" for outcome in ("equal", "warned", "refused", "failed"))


if __name__ == "__main__":
    sys.exit(main())
