"""Differential tests of training: real federations under drawn options, beside references that share no code with the product.

A family of draws is a module NAME_draws.py in this folder, with:

    draws(seed)    a list of dicts of options
    check(draw)    runs one in the working directory. Returns "equal", "refused" or "warned"; raises AssertionError otherwise.
    quick()        a short subset of them, such as continuous integration runs
"""

import argparse
import collections
import importlib
import json
import os
import pathlib
import sys
import tempfile
import time
import traceback

FAMILIES = sorted(path.stem[:-len("_draws")] for path in pathlib.Path(__file__).parent.glob("*_draws.py"))


def outcome_of(family, draw):
    with tempfile.TemporaryDirectory(prefix="draw-") as folder:
        before = os.getcwd()
        os.chdir(folder)
        try:
            return family.check(draw)
        except Exception:
            traceback.print_exc(limit=-3, file=sys.stdout)
            return "failed"
        finally:
            os.chdir(before)


def main():
    parser = argparse.ArgumentParser(
        prog="scripts/differential", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("family", choices=FAMILIES)
    parser.add_argument("--seed", type=int, default=0, help="selects the covering array and the data")
    parser.add_argument("--quick", action="store_true", help="only a short subset of the draws")
    parser.add_argument("--draw", type=json.loads, help="only this draw, as a failure prints it")
    parser.add_argument("--part", default="1/1", help="K/N: every Nth draw, from the Kth")
    options = parser.parse_args()
    family = importlib.import_module(f"{options.family}_draws")
    part, parts = map(int, options.part.split("/"))
    if options.draw:
        draws = [options.draw]
    elif options.quick:
        draws = family.quick()
    else:
        draws = family.draws(options.seed)
    outcomes = collections.Counter()
    for number, draw in list(enumerate(draws, 1))[part - 1::parts]:
        started = time.monotonic()
        outcome = outcome_of(family, draw)
        outcomes[outcome] += 1
        print(f"{number}/{len(draws)} {outcome} in {time.monotonic() - started:.0f} s:", *draw.values(), flush=True)
        if outcome == "failed":
            print(f"    scripts/differential {options.family} --draw '{json.dumps(draw)}'", flush=True)
    print(f"{outcomes['equal']} equal, {outcomes['refused']} refused, {outcomes['warned']} warned, {outcomes['failed']} failed")
    return int(outcomes["failed"] > 0 or not outcomes)


if __name__ == "__main__":
    sys.exit(main())
