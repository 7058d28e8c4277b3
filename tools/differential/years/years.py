"""Draws years of operators' commands, runs them against real servers and nodes, and compares these with a model after each step.

A seed that is divisible by three begins with one server, and the others with three. In every fourth year, the certificates can expire.
"""

import argparse
import collections
import concurrent.futures
import os
import random
import shutil
import sys
import tempfile
import time
import traceback
from pathlib import Path

import year_code_steps  # noqa: F401
import year_job_steps  # noqa: F401
import year_log_steps  # noqa: F401
import year_member_steps  # noqa: F401
import year_metrics
import year_server_steps  # noqa: F401
from harness.command_host import CommandHost
from harness.waiting import Violation, require
from year_checks import check
from year_federation import ADMINISTRATOR, Federation
from year_institutions import check_institutions
from year_members import Calendar
from year_model import Model
from year_steps import STEPS, draw_step

# In a list of steps, this stands for a drawn one.
DRAWN = "any"
# Every year begins with something to lose, and with the copies that later steps go back to.
OPENING = ["submit", "back-up", "back-up-organiser"]
# The test suite's year goes back to each kind of copy after a change.
SHORT = ["renew-certificates", "install-earlier-kit", "replace-token", "replace-server", "issue-from-earlier-copy", "restore",
         "submit", "submit-with-mistyped-site"]
# CI's part of it starts no further servers. KitTests, MembershipTests and ClusterRestoreTests cover the steps that it leaves out.
SAMPLE = ["renew-certificates", "install-earlier-kit", "replace-token", "submit-with-mistyped-site"]


def host_beside(program, host, folder):
    """A command host that runs the tested program's assemblies."""
    shutil.copytree(program.parent, folder, copy_function=os.symlink, ignore=shutil.ignore_patterns(f"{host.stem}.*"))
    shutil.copy(program.with_suffix(".runtimeconfig.json"), folder / f"{host.stem}.runtimeconfig.json")
    return shutil.copy(host, folder)


def take_steps(federation, seed, options, taken):
    federation.found()
    check(federation)
    for index, given in enumerate(OPENING + (options.take or [DRAWN] * options.steps)):
        began = time.monotonic()
        name = draw_step(federation, random.Random(f"{seed} {index}")) if given == DRAWN else given
        taken.append(name)
        require(STEPS[name].is_possible(federation), "this step is not possible now")
        STEPS[name].take(federation, random.Random(f"{seed} {index} {name}"))
        check(federation)
        if options.verbose:
            print(f"year {seed}: {name}, {time.monotonic() - began:.1f} s", flush=True)


def run_year(seed, options):
    """Needs a process of its own, because it changes the environment. Returns success, the steps and the compared metrics."""
    folder = Path(tempfile.mkdtemp(prefix=f"demofl-year-{seed}-"))
    taken = []
    began = time.monotonic()
    os.environ["XDG_CONFIG_HOME"] = str(folder / "config")
    # A job's code imports this repository's package.
    os.environ["PYTHONPATH"] = str(Path(__file__).resolve().parents[3] / "src" / "python")
    model = Model(["first", "second", "third"] if seed % 3 else ["first"], ["north", "east", "south"], [ADMINISTRATOR, "ben"])
    calendar = Calendar(folder / "clock")
    try:
        if seed % 4 == 3:
            calendar.install()
        with CommandHost(host_beside(options.program, options.host, folder / "program")) as host:
            with Federation(folder, host, calendar, model) as federation:
                if options.institutions:
                    check_institutions(federation)
                else:
                    take_steps(federation, seed, options, taken)
    except Exception as error:
        reason = error if isinstance(error, Violation) else traceback.format_exc()
        print(f"year {seed} FAILS at step {len(taken)}: {reason}\n  steps: {' '.join(taken)}\n  logs: {folder / 'logs'}", flush=True)
        return False, taken, year_metrics.compared
    shutil.rmtree(folder)
    print(f"year {seed} holds: {len(taken)} steps, {time.monotonic() - began:.0f} s, {sum(os.times()[:4]):.0f} CPU-s", flush=True)
    return True, taken, year_metrics.compared


def main():
    parser = argparse.ArgumentParser(prog="scripts/differential years", description=__doc__)
    parser.add_argument("--host", type=Path, required=True, help="DemoFl.CommandHost.dll, which the script supplies")
    parser.add_argument("--seeds", type=int, nargs="+", default=range(30), help="the years to run (default: 0 to 29)")
    parser.add_argument("--steps", type=int, default=25, help="drawn steps in a year, after a first job and backups")
    parser.add_argument("--take", nargs="+", choices=[DRAWN, *sorted(STEPS)], metavar="STEP",
                        help=f"take these steps instead, where `{DRAWN}` draws one: %(choices)s")
    parser.add_argument("--parallel", type=int, default=2 * os.cpu_count(), help="years at a time; they mostly wait")
    parser.add_argument("--short", action="store_true", help="run the short year of the test suite")
    parser.add_argument("--institutions", action="store_true", help="compare the metrics of three institutions instead")
    parser.add_argument("--verbose", action="store_true", help="print each step")
    options = parser.parse_args()
    options.program = Path(os.environ.get("DEMOFL_TESTED") or options.host.with_name("demofl.dll")).resolve()
    if options.short:
        options.take = SHORT if os.environ.get("DEMOFL_EXHAUSTIVE") else SAMPLE
    seeds = [1] if options.institutions or options.short else options.seeds
    with concurrent.futures.ProcessPoolExecutor(options.parallel, max_tasks_per_child=1) as pool:
        held, taken, compared = zip(*pool.map(run_year, seeds, [options] * len(seeds)))
    counts = collections.Counter(name for steps in taken for name in steps)
    print(", ".join(f"{name} {counts[name]}" for name in sorted(counts)))
    print(f"{sum(held)} of {len(held)} years hold: {counts.total()} steps, {len(set().union(*compared))} metrics compared")
    return 0 if all(held) else 1


if __name__ == "__main__":
    sys.exit(main())
