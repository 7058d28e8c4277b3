"""The memory, CPU time and disk space that a server and a site need, on a service with three sites, each a process of its own."""

from __future__ import annotations

import argparse
import os
import re
import sys
import tempfile
from pathlib import Path

from harness.service import SITES, Service
from speed_sites import MODELS, write_sites

JOB_SECONDS = 1800


def needs_of(service: Service, name: str) -> str:
    """Since the process has started."""
    process = Path("/proc", str(service.processes[name].pid))
    kibibytes = re.findall(r"VmHWM:\s*(\d+)", (process / "status").read_text())[0]
    user, system = (process / "stat").read_text().rpartition(")")[2].split()[11:13]
    seconds = (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")
    stored = sum(file.stat().st_size for file in (service.folder / name).rglob("*") if file.is_file())
    return f"{int(kibibytes) * 1024 / 1e6:.0f} MB of memory, {seconds:.0f} CPU-s and {stored / 1e6:.1f} MB of disk"


def report(service: Service, work: str) -> None:
    print(f"{work}: the server needs {needs_of(service, 'server')}; a site {needs_of(service, SITES[0])}.", flush=True)


def measure(folder: Path, rows: int) -> None:
    with Service(folder) as service:
        service.start_server()
        for name, table in zip(SITES, write_sites(folder, rows)):
            service.start_node(name, f"--data={table}")
        job = service.analyst.submit(task="study", questions={"cox": MODELS["cox"]}, schema=folder / "schema.json", sites=SITES)
        for name in SITES:
            service.approve(name)
        if not job.wait(progress=False, timeout=JOB_SECONDS).questions:
            sys.exit("The sites have not answered.")
        report(service, f"A Cox model on {rows:,} rows of ten columns at each site")


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/bench hardware", description=__doc__)
    parser.add_argument("--rows", type=int, nargs="+", default=[1_000, 100_000, 1_000_000], help="rows at each site")
    for rows in parser.parse_args().rows:
        with tempfile.TemporaryDirectory() as folder:
            measure(Path(folder), rows)


if __name__ == "__main__":
    main()
