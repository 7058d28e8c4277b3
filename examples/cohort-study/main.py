"""Generates the hospitals' databases, runs the study on them, and compares it with R on the pooled rows."""
import argparse
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Dict

from driver import HOSPITALS, JOB, fit, report
from federation import Federation
from warehouse import Warehouse

import demofl

MAX_MEGABYTES = 300


def rehearse(datasets: Dict[str, str], sample: str) -> None:
    with demofl.open(datasets, "sites", sample=sample, **JOB) as sites:
        report(fit(sites))


def run_on_service(datasets: Dict[str, str], sample: str, folder: Path) -> None:
    with Federation(folder) as federation:
        with federation.start(datasets).open("sites", sites=HOSPITALS, sample=sample, **JOB) as sites:
            federation.approve()
            report(fit(sites))
            peak = federation.peak_megabytes("north")
    print(f"North's node and its code used at most {peak:.0f} MB together.")
    if peak > MAX_MEGABYTES:
        sys.exit(f"That is more than {MAX_MEGABYTES} MB.")


def main() -> None:
    parser = argparse.ArgumentParser("run", description=__doc__)
    parser.add_argument("--rows", type=int, default=50_000, help="the least number of rows in north's database; default: %(default)s")
    parser.add_argument("--service", action="store_true", help="use a server and separate nodes, and measure north's memory")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="cohort-study-") as temporary, Warehouse() as warehouse:
        folder = Path(temporary)
        sizes = {"north": options.rows, "east": 40_000, "south": 20_000, "sample": 2_000}
        files = {name: warehouse.add_site(name, rows, seed / 10, folder) for seed, (name, rows) in enumerate(sizes.items())}
        datasets = {name: f"service:{files[name]}" for name in HOSPITALS}
        if options.service:
            run_on_service(datasets, f"service:{files['sample']}", folder)
        else:
            rehearse(datasets, f"service:{files['sample']}")
        for name in HOSPITALS:
            print(f"{name} has {warehouse.export(name, folder):,} rows.", flush=True)
        sys.exit(subprocess.run(["Rscript", "check.R", folder, *HOSPITALS]).returncode)


if __name__ == "__main__":
    main()
