"""Draws pairs of features, and runs each draw locally and on a service.

Training is compared with a plain loop, and a rehearsed study plan with the same plan on real nodes.
"""

from __future__ import annotations

import argparse
import collections
import contextlib
import importlib.util
import itertools
import os
import random
import sys
import tempfile
import time
import traceback
import warnings
from pathlib import Path
from typing import Any, Dict, List, Union

import pair_plans
import pair_training
from harness.command_host import CommandHost
from pair_data import MODULES, Draw
from pair_plans import Plan
from pair_service import SharedService

FEATURES = ["evaluation", "by_site", "sampling", "turns", "code"]
OPTIONS = ["local", "resuming", "stopping", "project"]
TRAINERS = ["pytorch", "made", "script", "ranks", "arrays", "function", "custom", "flower", "scikit", "lightning"]
PLANS = 12

QUICK: List[Union[Draw, Plan]] = [
    Draw("made", 1, evaluation=True, by_site=True, turns=True, local=True, resuming=True),
    Draw("pytorch", 2, evaluation=True, sampling=True, local=True, stopping=True),
    Plan(2, by_site=True, cohort=True, drawn=0)]
"""These start no script, so PyTorch is imported once."""

_WITH_LOCAL_STATE = [*MODULES, "custom", "flower"]
_CHEAP = ["pytorch", "custom", "function"]
_CHANCE = 0.25
_CHANCE_OF_LOCAL = 0.7


def draws(seed: int) -> List[Union[Draw, Plan]]:
    """Each feature meets each option and each kind of trainer, with the others drawn at random. The plans follow."""
    choice = random.Random(seed)
    partners: List[Dict[str, Any]] = [*({option: True} for option in OPTIONS), *({"trainer": kind} for kind in TRAINERS)]
    pairs = [{feature: True, **partner} for partner, feature in itertools.product(partners, FEATURES)]
    pairs.remove({"code": True, "trainer": "made"})  # only a local run takes a function as trainer=
    training = [_completed(pair, choice, 1000 * seed + number) for number, pair in enumerate(pairs)]
    return [*training, *(_plan(choice, 1000 * seed + number, by_site=number % 3 > 0) for number in range(PLANS))]


def _plan(choice: random.Random, seed: int, by_site: bool) -> Plan:
    cohort, fewer_sites, project, settling = (choice.random() < 0.5 for _ in range(4))
    return Plan(seed, by_site, cohort, fewer_sites, project, settling)


def _completed(pair: Dict[str, Any], choice: random.Random, seed: int) -> Draw:
    """Code starts processes at every site, so a draw has it only as one of its pair."""
    draw = {name: choice.random() < _CHANCE for name in [*FEATURES, *OPTIONS] if name != "code"}
    draw["local"] = choice.random() < _CHANCE_OF_LOCAL
    draw.update({"trainer": choice.choice([kind for kind in _CHEAP if kind in _WITH_LOCAL_STATE or "local" not in pair]), **pair})
    draw["evaluation"] |= draw["by_site"]
    draw["local"] &= draw["trainer"] in _WITH_LOCAL_STATE
    if draw["trainer"] == "flower" and draw.get("code"):
        draw["local"] = False  # a new process cannot tell which numbers of a client object are its own layers
    draw["runtime"] = bool(draw.get("code")) and choice.random() < 0.5
    return Draw(seed=seed, **draw)


def outcome_of(draw: Union[Draw, Plan], service: SharedService, folder: Path) -> str:
    if isinstance(draw, Draw) and draw.trainer == "lightning" and not importlib.util.find_spec("lightning"):
        return "skipped"
    folder.mkdir()
    os.chdir(folder)
    try:
        with open("messages.txt", "w") as messages, contextlib.redirect_stderr(messages):
            return pair_plans.check(draw, service) if isinstance(draw, Plan) else pair_training.check(draw, service)
    except AssertionError as error:
        print(error)
    except Exception:
        traceback.print_exc(limit=-3, file=sys.stdout)
    return "failed"


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/differential pairs", description=__doc__)
    parser.add_argument("--host", required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument("--seed", type=int, default=0, help="selects the data, the questions, and the options beside each pair")
    parser.add_argument("--quick", action="store_true", help="only the few fixed draws that continuous integration runs")
    parser.add_argument("--list", action="store_true", help="only show the draws with their numbers")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keep the service and the runs in this new folder")
    parser.add_argument("numbers", nargs="*", metavar="N[-M]", help="only these draws, or ranges of them")
    options = parser.parse_args()
    chosen = dict(enumerate(QUICK if options.quick else draws(options.seed), 1))
    if ranges := [[int(end) for end in text.split("-")] for text in options.numbers]:
        chosen = {number: draw for number, draw in chosen.items() if any(ends[0] <= number <= ends[-1] for ends in ranges)}
    if options.list:
        print("\n".join(f"{number} {draw}" for number, draw in chosen.items()))
        return 0

    warnings.simplefilter("ignore")  # the results and the nodes list them
    outcomes: Dict[str, int] = collections.Counter()
    with contextlib.ExitStack() as stack:
        folder = (options.keep or Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="pairs-")))).absolute()
        stack.callback(os.chdir, os.getcwd())
        host = stack.enter_context(CommandHost(options.host))
        service = stack.enter_context(SharedService(host, folder))
        service.start_server("--time-slice=1ms")  # its jobs take turns after every round
        for number, draw in chosen.items():
            started = time.monotonic()
            outcome = outcome_of(draw, service, folder / str(number))
            outcomes[outcome] += 1
            print(f"{number} {outcome} in {time.monotonic() - started:.0f} s: {draw}", flush=True)
            if outcome == "failed":
                print(f"    scripts/differential pairs {'--quick' if options.quick else f'--seed {options.seed}'} {number} --keep FOLDER")
    print(", ".join(f"{outcomes[outcome]} {outcome}" for outcome in ("equal", "refused", "warned", "skipped", "failed")))
    return int(outcomes["failed"] > 0 or not chosen)


if __name__ == "__main__":
    sys.exit(main())
