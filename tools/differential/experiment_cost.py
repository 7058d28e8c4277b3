"""The CPU time of a simulated experiment, beside a plain PyTorch loop with the same batches. Whole processes are compared.

A sample of the parties trains an MLP of 784-32-10 in each round, on 10,000 MNIST images that dirichlet:0.1 has split.
It fails if the two models differ by more than rounding, or if the run loses a leader.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

SIDES = Path(__file__).with_name("experiment_sides.py")
ROUNDING = 1e-4
PROFILE_LINES = 25


def measure(command: list[str]) -> tuple[float, float]:
    """The elapsed and the CPU seconds of a command with all its descendants."""
    cpu_before = cpu_of_children()
    began = time.monotonic()
    subprocess.run(command, check=True)
    return time.monotonic() - began, cpu_of_children() - cpu_before


def cpu_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def side(name: str, folder: str, options: argparse.Namespace) -> list[str]:
    return [sys.executable, str(SIDES), name, folder, options.data, str(options.parties), str(options.sampled), str(options.rounds)]


def compare(options: argparse.Namespace) -> float:
    """Runs one pair, and returns the ratio of its CPU times."""
    with tempfile.TemporaryDirectory() as folder:
        seconds, cpu = measure(side("demofl", folder, options))
        plain_seconds, plain_cpu = measure(side("plain", folder, options))
        federated = json.loads(Path(folder, "demofl.json").read_text())
        difference = json.loads(Path(folder, "plain.json").read_text())["difference"]
    print(
        f"DemoFl {seconds:.1f} s and {cpu:.1f} CPU-s, of which the program takes {federated['programCpu']:.1f}; "
        f"its first round ends after {federated['firstRound']:.1f} s. The plain loop {plain_seconds:.1f} s and {plain_cpu:.1f} CPU-s. "
        f"The models differ by at most {difference:.1e}.", flush=True)
    if federated["lostLeaders"]:
        sys.exit(f"The run lost {federated['lostLeaders']} leaders.")
    if not difference < ROUNDING:
        sys.exit("The models differ by more than rounding.")
    return cpu / plain_cpu


def profile(options: argparse.Namespace) -> None:
    """Prints the shares of the CPU time by thread, by library and by function."""
    with tempfile.TemporaryDirectory() as folder:
        samples = str(Path(folder, "perf.data"))
        record = ["perf", "record", "--quiet", "--event=cpu-clock", "--freq=500", f"--output={samples}"]
        # The runtime then names its compiled methods for perf.
        names = {"DOTNET_PerfMapEnabled": "3", "DOTNET_PerfMapShowOptimizationTiers": "0", "DOTNET_EnableWriteXorExecute": "0"}
        subprocess.run([*record, *side("demofl", folder, options)], check=True, env={**os.environ, **names})
        for key in ("comm", "dso", "dso,symbol"):
            report = subprocess.run(
                ["perf", "report", "--stdio", "--quiet", f"--input={samples}", f"--sort={key}"], check=True, capture_output=True, text=True)
            print(*(line.rstrip()[:180] for line in report.stdout.splitlines()[:PROFILE_LINES]), sep="\n", end="\n\n")


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/differential experiment", description=__doc__)
    parser.add_argument("--data", required=True, help="folder of MNIST's files")
    parser.add_argument("--parties", type=int, default=100)
    parser.add_argument("--sampled", type=int, default=10, help="parties in a round")
    parser.add_argument("--rounds", type=int, default=30)
    parser.add_argument("--pairs", type=int, default=3)
    parser.add_argument("--profile", action="store_true", help="instead, sample DemoFl's side once with perf")
    options = parser.parse_args()
    if options.profile:
        profile(options)
        return
    ratios = [compare(options) for _ in range(options.pairs)]
    print(f"DemoFl takes {statistics.median(ratios):.2f} times the CPU time of the plain loop.")


if __name__ == "__main__":
    main()
