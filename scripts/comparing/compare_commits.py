"""Compares the time, CPU time and peak memory of two commits in alternating pairs. Fails on a loss of over 15 % beyond the noise."""

import argparse
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from compare_builds import Build, build_of, last_release
from compare_meter import Meter, end_descendants
from compare_rule import MAX_RATIO, Comparison, has_loss, is_unclear, measure_until_settled
from compare_suites import SUITES, Figures, Suite, Trial
from time_install import CHECKOUT, commit_of


def measure(suite: Suite, build: Build, data: Path) -> Figures:
    with tempfile.TemporaryDirectory(prefix="demofl-") as folder, Meter() as meter:
        trial = Trial(build, Path(folder), data)
        figures = suite.measure(trial)
    figures["CPU (s)"] = meter.cpu_seconds
    if suite.has_memory:
        figures["memory (MB)"] = meter.peak
        figures.update({f"{role} (MB)": peak for role, peak in meter.role_peaks.items()})
    # Not every suite has a process of a server or a node.
    return {name: value for name, value in figures.items() if value > 0}


def comparisons_of(taken: dict[str, list[Figures]]) -> dict[str, Comparison]:
    """Of the figures that all trials have."""
    trials = taken["baseline"] + taken["candidate"]
    comparisons = {}
    for figure in dict.fromkeys(name for trial in trials for name in trial):
        if all(figure in trial for trial in trials):
            series = {side: [trial[figure] for trial in own] for side, own in taken.items()}
            comparisons[figure] = Comparison(**series)
        else:
            print(f"Warning: {figure} is left out, because some runs had no such process.", file=sys.stderr, flush=True)
    return comparisons


def compare(name: str, builds: dict[str, Build], pairs: int, data: Path) -> dict[str, Comparison]:
    taken: dict[str, list[Figures]] = {side: [] for side in builds}

    def measure_up_to(last: int) -> dict[str, Comparison]:
        if last > pairs:
            print(f"{name} may have a loss, so it gets more pairs.", file=sys.stderr, flush=True)
        for pair in range(len(taken["baseline"]), last):
            # The commits take turns to go first, so that a drift of the machine favours neither.
            for side in reversed(builds) if pair % 2 else builds:
                print(f"{name}, pair {pair + 1} of {last}: {side} ...", file=sys.stderr, flush=True)
                taken[side].append(measure(SUITES[name], builds[side], data))
        return comparisons_of(taken)

    return measure_until_settled(measure_up_to, pairs)


def row_of(suite: str, figure: str, comparison: Comparison) -> str:
    verdict = ""
    if comparison.is_loss:
        verdict = "LOSS"
    elif comparison.is_unclear:
        verdict = "unclear"
    before = statistics.median(comparison.baseline)
    after = statistics.median(comparison.candidate)
    noise = f"{comparison.noise:.2f}" if len(comparison.ratios) > 1 else "-"
    return f"{suite:16}{figure:24}{before:10.4g}{after:10.4g}{comparison.ratio:8.2f}{noise:>8}  {verdict}".rstrip()


def report(results: dict[str, dict[str, Comparison]], broken: list[str], accepted: list[str]) -> int:
    """Prints the table and the verdict, and returns the exit code."""
    print(f"\n{'suite':16}{'figure':24}{'baseline':>10}{'candidate':>10}{'ratio':>8}{'noise':>8}")
    for suite, figures in results.items():
        for figure, comparison in figures.items():
            print(row_of(suite, figure, comparison))
    print()

    lost = [suite for suite, figures in results.items() if has_loss(figures)]
    unclear = [suite for suite, figures in results.items() if is_unclear(figures)]
    refused = [suite for suite in lost if suite not in accepted]
    loss = f"loss of over {100 * (MAX_RATIO - 1):.0f} % beyond the noise"
    if unclear:
        print(f"The noise may hide a loss. On an idle machine, repeat with: --only {' '.join(unclear)} --pairs 9")
    if len(lost) > len(refused):
        print(f"Accepted losses: {', '.join(suite for suite in lost if suite in accepted)}.")
    if refused:
        print(f"Failed: a {loss} in {', '.join(refused)}.")
    if broken:
        print(f"Failed: {', '.join(broken)} did not run to the end; see the errors above.")
    if refused or broken:
        return 1
    if not results:
        print("Failed: no suite was measured. Choose one that both commits have.")
        return 1
    print(f"Passed: no {'other ' if lost else ''}{loss}.")
    return 0


def prepare(options: argparse.Namespace) -> dict[str, Build]:
    """Builds both commits, and says what is compared."""
    candidate = commit_of(options.candidate)
    builds = {
        "baseline": build_of(options.baseline or last_release(candidate), options.baseline_program, options.cache),
        "candidate": build_of(candidate, options.candidate_program, options.cache),
    }
    for side, build in builds.items():
        # Reading the form also loads the program into the page cache.
        print(f"{side}: {build.commit[:8]}, {build.program} ({build.form})", flush=True)
    if builds["baseline"].form != builds["candidate"].form:
        print("Warning: the programs were built in different ways, which changes their start-up time and memory.", flush=True)
    used = "src/python/demofl" if options.candidate_program else "src"
    if options.candidate == "HEAD" and subprocess.check_output(["git", "status", "--porcelain", used], cwd=CHECKOUT):
        print(f"Warning: {used} has uncommitted changes, which are not measured.", flush=True)
    return builds


def run(options: argparse.Namespace) -> int:
    builds = prepare(options)
    results = {}
    broken = []
    with tempfile.TemporaryDirectory(prefix="demofl-tables-") as data:
        for name in dict.fromkeys(options.only or SUITES):
            if not all(SUITES[name].suits(build) for build in builds.values()):
                print(f"{name} is left out, because a commit lacks that feature.", flush=True)
                continue
            began = time.monotonic()
            try:
                results[name] = compare(name, builds, options.pairs, Path(data))
            except (RuntimeError, OSError, subprocess.TimeoutExpired) as failure:
                print(f"{name} failed: {failure}", file=sys.stderr, flush=True)
                broken.append(name)
                continue
            ratios = ", ".join(f"{figure} {comparison.ratio:.2f}" for figure, comparison in results[name].items())
            print(f"{name} took {time.monotonic() - began:.0f} s. Ratios: {ratios}", file=sys.stderr, flush=True)
    return report(results, broken, options.accept_loss)


def parse_options() -> argparse.Namespace:
    suites = "\n".join(f"  {name:16}{suite.description}" for name, suite in SUITES.items())
    parser = argparse.ArgumentParser(
        prog="scripts/compare", description=__doc__, epilog=f"suites:\n{suites}", formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--baseline", metavar="COMMIT", help="(default: the last release)")
    parser.add_argument("--candidate", default="HEAD", metavar="COMMIT", help="(default: HEAD)")
    for side in "baseline", "candidate":
        parser.add_argument(f"--{side}-program", type=Path, metavar="FILE", help=f"a built demofl or demofl.dll of the {side}'s commit")
    parser.add_argument("--only", nargs="+", action="extend", choices=SUITES, metavar="SUITE", help="only these suites")
    parser.add_argument("--pairs", type=int, default=3, help="runs of each suite with each commit (default: %(default)s)")
    parser.add_argument(
        "--accept-loss", action="append", default=[], choices=SUITES, metavar="SUITE", help="do not fail on its losses; can be repeated")
    parser.add_argument(
        "--cache", type=Path, default=CHECKOUT / "artifacts" / "compare", metavar="FOLDER", help="for builds (default: artifacts/compare)")
    options = parser.parse_args()
    if not Path(f"/proc/self/task/{os.getpid()}/children").exists():
        parser.error("this needs Linux, whose /proc lists a process's children and their memory")
    if options.pairs < 1:
        parser.error("--pairs needs 1 or more")
    if options.baseline_program and not options.baseline:
        parser.error("--baseline-program needs --baseline, the commit that it was built from, for that commit's Python package")
    for program in options.baseline_program, options.candidate_program:
        if program is not None and not program.is_file():
            parser.error(f"{program} is no file. Name a built demofl or demofl.dll, or leave the option out to build the commit.")
    return options


def main() -> int:
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        return run(options)
    except KeyboardInterrupt:
        end_descendants()
        print("Interrupted.", file=sys.stderr)
        return 130


if __name__ == "__main__":
    sys.exit(main())
