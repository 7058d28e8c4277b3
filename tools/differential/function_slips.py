"""Drawn site functions in Python and R, of which every other one has a slip. 95 % of those must be refused.

No correct one may be refused or warned of.
"""

from __future__ import annotations

import argparse
import statistics
import sys
import tempfile
import time
import warnings
from pathlib import Path
from typing import Dict, List, NamedTuple, Optional, Sequence, Set

import numpy as np
import pandas as pd

import demofl
import function_sources
from function_sources import Draw

FUNCTIONS_IN_A_JOB = 20
CALLS = 4

FAULTS = {
    "no sum": {"not-a-sum", "order-by-site"},
    "own rows": {"not-a-sum", "basis-by-site"},
    "one seed": {"same-seed"},
    "earlier call": {"depends-on-calls"},
    "never equal": {"never-equal"},
}


class Outcome(NamedTuple):
    function: Draw
    faults: List[Optional[str]]
    """The kind of each call's refusal, or None if it was answered."""
    warnings: Set[str]
    seconds: List[float]
    """Of each call."""

    @property
    def is_right(self) -> bool:
        if self.function.kind is None:
            return not any(self.faults) and not self.warnings
        # A function that counts its calls still gives the right total in the first.
        wrong_calls = self.faults[1:] if self.function.kind == "earlier call" else self.faults
        return set(wrong_calls) <= FAULTS[self.function.kind]


def tables() -> Dict[str, pd.DataFrame]:
    """Three unlike sites, with two rows for each patient."""
    random = np.random.default_rng(0)
    rows = 120
    return {
        name: pd.DataFrame({
            "patient_id": np.arange(rows) // 2, "age": random.uniform(age, age + 30, rows), "marker": random.gamma(age / 5, 4, rows),
            "visits": random.integers(13, size=rows), "died": random.integers(2, size=rows),
            "arm": random.choice(["control", "drug"], rows), "stage": random.choice(["I", "II", "III", "IV"], rows)})
        for name, age in (("north", 20), ("east", 40), ("south", 60))}


def try_function(sites: demofl.Sites, function: Draw, calls: int) -> Outcome:
    """Its first call has a coefficient of zero, as that of a fit has."""
    sites.choose(key=function.number, value=30)
    earlier = len(sites.diagnostics)
    faults: List[Optional[str]] = []
    seconds = []
    for call in range(calls):
        began = time.perf_counter()
        try:
            sites.call(function.name, {"beta": 0.01 * call, "seed": 11})
            faults.append(None)
        except demofl.SiteFunctionError as error:
            faults.append(error.faults[0].kind)
        seconds.append(time.perf_counter() - began)
    return Outcome(function, faults, {found.code for found in sites.diagnostics[earlier:]}, seconds)


def rehearse(numbers: Sequence[int], language: str, folder: Path, calls: int = CALLS) -> List[Outcome]:
    functions = [function_sources.draw(number, language) for number in numbers]
    (folder / ("sites.py" if language == "python" else "sites.R")).write_text(function_sources.source_of(functions, language))
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", demofl.RunWarning)
        job = {"schema": function_sources.SCHEMA, "max_calls": 1000, "max_numbers": 10**6, "heartbeat": "9s", "progress": False}
        with demofl.open(tables(), folder, **job) as sites:
            return [try_function(sites, function, calls) for function in functions]


def report_cost(language: str, outcomes: List[Outcome]) -> None:
    """Later calls with other numbers are not checked, so a function's last call stands for the time without checks."""
    print(f"{language}: the last call takes a median of {statistics.median(outcome.seconds[-1] for outcome in outcomes):.3f} s")
    for call in range(CALLS - 1):
        added = [outcome.seconds[call] - outcome.seconds[-1] for outcome in outcomes]
        print(f"  call {call + 1} adds a median of {statistics.median(added):.3f} s, and at most {max(added):.3f} s")


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/differential function-slips", description=__doc__)
    parser.add_argument("draws", nargs="?", type=int, default=200, help="the number of functions (default: 200)")
    parser.add_argument("--first", type=int, default=0, help="the seed of the first draw (default: 0)")
    options = parser.parse_args()
    if options.draws < 1 or options.first < 0:
        parser.error("Give at least one draw, and a seed that is not negative.")
    by_language: Dict[str, List[Outcome]] = {"python": [], "r": []}
    for language, outcomes in by_language.items():
        seeds = range(options.first, options.first + options.draws)
        numbers = [seed for seed in seeds if (seed // FUNCTIONS_IN_A_JOB % 2 == 0) == (language == "python")]
        for start in range(0, len(numbers), FUNCTIONS_IN_A_JOB):
            with tempfile.TemporaryDirectory(prefix="draw-") as folder:
                outcomes += rehearse(numbers[start:start + FUNCTIONS_IN_A_JOB], language, Path(folder))
        if correct := [outcome for outcome in outcomes if outcome.function.kind is None]:
            report_cost(language, correct)
    return _judge([*by_language["python"], *by_language["r"]])


def _judge(outcomes: List[Outcome]) -> int:
    for outcome in outcomes:
        if not outcome.is_right:
            print(f"draw {outcome.function.number} ({outcome.function.kind or 'correct'}) has {outcome.faults} and {outcome.warnings}:")
            print(f"  {outcome.function.entries}")
    slips = [outcome.is_right for outcome in outcomes if outcome.function.kind is not None]
    correct = [outcome.is_right for outcome in outcomes if outcome.function.kind is None]
    print(f"{sum(slips)} of {len(slips)} slips are refused, and {correct.count(False)} of {len(correct)} correct functions fail or warn")
    return 0 if all(correct) and sum(slips) >= 0.95 * len(slips) else 1


if __name__ == "__main__":
    sys.exit(main())
