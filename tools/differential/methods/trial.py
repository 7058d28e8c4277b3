"""One method's run in a copy of its folder, as a user would have it."""

from __future__ import annotations

import csv
import dataclasses
import json
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import List

from catalogue import Method

HEADER = [
    "| Method | Sites | Calls | Up | Down | In calls | In all | Reference | Its time | Largest difference |",
    "|---|---|---|---|---|---|---|---|---|---|",
]


class Failure(Exception):
    pass


@dataclasses.dataclass(frozen=True)
class Cost:
    calls: int
    bytes_up: float
    """For the average site, as the server counts them."""
    bytes_down: float
    call_seconds: float
    """The duration of the calls' rounds."""
    seconds: float
    """From the driver's start to its end."""


class Trial:
    def __init__(self, method: Method, folder: Path, on_service: bool) -> None:
        self.method = method
        self.folder = folder
        self._on_service = on_service
        shutil.copytree(method.folder, folder, ignore=shutil.ignore_patterns("data", "results", "keys", "bin", "obj"))

    def step(self, name: str) -> None:
        subprocess.run(self._command(name), cwd=self.folder, check=True)

    def drive(self) -> Cost:
        driver = self._build() if self.method.is_csharp else self._command("driver")
        if not self._on_service:
            began = time.monotonic()
            subprocess.run(driver, cwd=self.folder, check=True)
            return self._cost(self.folder / "results" / "rehearsal", time.monotonic() - began)
        import on_service  # needs NumPy, which --requirements may yet have to name
        with on_service.open_service(self.folder) as service:
            on_service.start_members(service, self.method, driver)
            seconds = on_service.drive(service, self.method, driver)
        return self._cost(service.server_folder, seconds)

    def row(self, title: str, cost: Cost) -> str:
        """Compares the results with each reference, and raises if they differ."""
        self.step("check")
        with open(self.folder / "results" / "check.csv") as file:
            checks = list(csv.DictReader(file))
        seconds = {check["reference"]: float(check["seconds"]) for check in checks}
        differences = [max(float(check["difference"]) for check in checks if check["reference"] == name) for name in seconds]
        cells = [
            f"`{title}`", len(self.method.sites), cost.calls, _size(cost.bytes_up), _size(cost.bytes_down),
            f"{cost.call_seconds:.1f} s", f"{cost.seconds:.1f} s", "; ".join(seconds),
            "; ".join(f"{taken:.2f} s" for taken in seconds.values()), "; ".join(f"{difference:.0e}" for difference in differences),
        ]
        return f"| {' | '.join(map(str, cells))} |"

    def _command(self, step: str) -> List[str]:
        return ["Rscript", f"{step}.R"] if (self.folder / f"{step}.R").exists() else [sys.executable, f"{step}.py"]

    def _build(self) -> List[str]:
        """In the clone, where the project finds the SDK's source."""
        build = ["dotnet", "build", str(self.method.folder), "-c", "Release", "-p:RunAnalyzers=false", "-v", "quiet"]
        built = subprocess.run(build, capture_output=True, text=True)
        if built.returncode != 0:
            raise Failure(f"the project does not build.\n{built.stdout}{built.stderr}")
        project = next(self.method.folder.glob("*.csproj"))
        return ["dotnet", str(next(self.method.folder.glob(f"bin/Release/*/{project.stem}.dll")))]

    def _cost(self, server_folder: Path, seconds: float) -> Cost:
        rounds = json.loads((server_folder / "jobs" / "0001" / "report.json").read_text())["rounds"]
        sites = len(self.method.sites)
        up = sum(row["bytesUp"] for row in rounds) / sites
        down = sum(row["bytesDown"] for row in rounds) / sites
        return Cost(len(rounds), up, down, sum(row["seconds"] for row in rounds), seconds)


def _size(count: float) -> str:
    return f"{count / 1e6:.1f} MB" if count >= 1e6 else f"{count / 1e3:.0f} kB"
