"""The federations of scripts/release check-platforms: emulated_nodes.py RELEASE WORK RUNTIME...

Three nodes, all of them leaders, join an x64 server over TLS with a roster. North runs under the emulator, and makes its own key there.
"""

from __future__ import annotations

import array
import contextlib
import csv
import json
import os
import shutil
import sqlite3
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

SITES = ("north", "east", "south")
PORT = "7070"  # The network namespace is private.
TIMEOUT_SECONDS = 300
TOLERANCE = 1e-5
"""For a weight. Processors differ in the order of float32 sums; a wrong mask or row would change weights by far more."""
JOBS = {
    "network": ["model=mlp:32", "data=generated", "rounds=3"],
    "logistic": ["model=linear", "schema=schema.json"],
    "trees": ["model=trees", "schema=schema.json", "rounds=3"],
}


class Failure(Exception):
    pass


@dataclass(frozen=True)
class Program:
    command: list[str]
    environment: dict[str, str]

    def start(self, folder: Path, log: str, *arguments: str) -> subprocess.Popen:
        with (folder / log).open("w") as file:
            return subprocess.Popen(
                [*self.command, *arguments], cwd=folder, env={**os.environ, **self.environment},
                stdin=subprocess.DEVNULL, stdout=file, stderr=file)

    def run(self, folder: Path, *arguments: str) -> None:
        log = f"{arguments[0]}.log"
        wait(folder, {log: self.start(folder, log, *arguments)})


def wait(folder: Path, processes: dict[str, subprocess.Popen]) -> None:
    """Waits until all processes, given by their logs' names, have succeeded. Kills the rest when one fails."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    try:
        while any((codes := {log: process.poll() for log, process in processes.items()})[log] != 0 for log in processes):
            for log, code in codes.items():
                if code or (code is None and time.monotonic() > deadline):
                    lines = (folder / log).read_text(errors="replace").splitlines()[-40:]
                    raise Failure("\n    ".join([f"{f'exit code {code}' if code else 'timeout'}, {folder / log}:", *lines]))
            time.sleep(0.1)
    finally:
        for process in processes.values():
            process.kill()
            process.wait()


def emulated(runtime: str, release: Path, work: Path, cleanup: contextlib.ExitStack) -> Program:
    if runtime == "linux-arm64":
        return Program(["qemu-aarch64", "-L", str(work / "sysroot"), str(release / runtime / "demofl")], {})
    # Without Mono and Gecko, Wine offers no downloads. The override of mscoree would also stop it from loading .NET's assemblies.
    wine = {"WINEPREFIX": str(work / "wine"), "WINEDEBUG": os.environ.get("WINEDEBUG", "-all"), "WINEDLLOVERRIDES": "mshtml="}
    cleanup.callback(lambda: subprocess.run(["wineserver", "--kill"], env={**os.environ, **wine}))
    Program(["wine"], {**wine, "WINEDLLOVERRIDES": "mscoree,mshtml="}).run(work, "winecfg", "-v", "win10")
    return Program(["wine", str(release / runtime / "demofl.exe")], wine)


def prepare(folder: Path, native: Program, north: Program) -> None:
    """Writes the tables, of which North's is in SQLite, and the keys."""
    native.run(folder, "data", "example", "trial", "--out", "data")
    native.run(folder, "data", "describe", "data/north.csv", "--target", "died", "--out", "schema.json")
    header, *rows = csv.reader((folder / "data/north.csv").read_text().splitlines())
    with contextlib.closing(sqlite3.connect(folder / "data/north.db")) as database, database:
        database.execute(f"CREATE TABLE patients ({', '.join(header)})")
        database.executemany(f"INSERT INTO patients VALUES ({', '.join('?' * len(header))})", rows)
    (folder / "data/north.sql").write_text("-- connection: Data Source=north.db\nSELECT * FROM patients ORDER BY rowid\n")
    north.run(folder, "data", "check", "data/north.sql", "--schema", "schema.json")
    print("  starts, and reads an SQLite table", flush=True)
    for site in SITES:
        (north if site == "north" else native).run(folder, "keys", "node", "--name", site, "--out", site)
    (folder / "north/north.key").chmod(0o600)  # The reference run reads it on Linux.
    native.run(folder, "keys", "ca", "--name", "platforms", "--out", "ca")
    native.run(folder, "keys", "server", "--host", "localhost", "--ca", "ca", "--out", "server")
    native.run(folder, "keys", "roster", "--out", "roster.txt", "server/server.pub", *(f"{site}/{site}.pub" for site in SITES))


def train(folder: Path, settings: list[str], native: Program, north: Program) -> Path:
    """Runs one job, and returns the model's file."""
    processes = {"server.log": native.start(
        folder, "server.log", "server", *(f"--set={setting}" for setting in [*settings, "parties=3", "leaders=3", "heartbeat=30s"]),
        "--port", PORT, "--folder", "run", "--roster", "roster.txt", "--key", "server/server.key",
        "--tls-cert", "server/server-tls.crt", "--tls-key", "server/server-tls.key")}
    for index, site in enumerate(SITES):
        table = "data/north.sql" if site == "north" else f"data/{site}.csv"
        data = [table] if "schema=schema.json" in settings else ["generated", "--parts", "3", "--index", str(index)]
        processes[f"{site}.log"] = (north if site == "north" else native).start(
            folder, f"{site}.log", "node", "--server", f"https://localhost:{PORT}", "--name", site, "--keys", site,
            "--roster", "roster.txt", "--tls-ca", "ca/ca.crt", "--allow", "trees", "--data", *data)
    wait(folder, processes)
    return folder / "run" / ("model.json" if "model=trees" in settings else "best.safetensors")


def numbers(model: Path) -> list[float]:
    """The weights of a float32 safetensors file, or the splits and leaves of trees in XGBoost's format."""
    content = model.read_bytes()
    if model.suffix == ".json":
        trees = json.loads(content)["learner"]["gradient_booster"]["model"]["trees"]
        return [number for tree in trees for number in tree["split_indices"] + tree["split_conditions"]]
    return list(array.array("f", content[8 + int.from_bytes(content[:8], "little"):]))


def compare(folder: Path, native: Program, foreign: Program) -> None:
    shutil.rmtree(folder, ignore_errors=True)
    (folder / "start").mkdir(parents=True)
    prepare(folder / "start", native, foreign)
    for job, settings in JOBS.items():
        reference, mixed = (
            numbers(train(shutil.copytree(folder / "start", folder / f"{job}-{name}"), settings, native, north))
            for name, north in (("reference", native), ("mixed", foreign)))
        differences = [abs(a - b) for a, b in zip(reference, mixed)]
        print(f"  {job}: {len(mixed)} numbers, largest difference {max(differences):.2g}", flush=True)
        if len(reference) != len(mixed) or not all(difference <= TOLERANCE for difference in differences):
            raise Failure(f"the models in {folder}/{job}-* differ by more than {TOLERANCE}")


def main(release: Path, work: Path, runtimes: list[str]) -> int:
    work.mkdir(parents=True, exist_ok=True)
    native = Program([str(release / "linux-x64" / "demofl")], {})
    failed = 0
    for runtime in runtimes:
        print(runtime, flush=True)
        try:
            with contextlib.ExitStack() as cleanup:
                compare(work / runtime, native, emulated(runtime, release, work, cleanup))
        except (Failure, FileNotFoundError) as failure:
            print(f"  FAILED: {failure}", flush=True)
            failed += 1
    print(f"{len(runtimes) - failed} passed, {failed} failed")
    return min(failed, 1)


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3:]))
