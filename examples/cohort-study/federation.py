"""A server and a node for each site, as separate processes on this machine. Each owner approves the study's request."""
import contextlib
import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Dict, Mapping

import demofl

NAMED = os.environ.get("DEMOFL") or "demofl"
PROGRAM = [NAMED] if os.path.isfile(NAMED) else shlex.split(NAMED)
if len(PROGRAM) == 1 and NAMED.endswith(".dll"):
    PROGRAM.insert(0, "dotnet")


class Federation(contextlib.ExitStack):
    def __init__(self, folder: Path) -> None:
        super().__init__()
        self._folder = folder
        self._nodes: Dict[str, subprocess.Popen] = {}

    def start(self, datasets: Mapping[str, str]) -> demofl.Service:
        server = self._start("server", "--service", "--port=0", "--folder=server")
        assert server.stdout is not None
        address = next(event["address"] for event in map(json.loads, server.stdout) if event["event"] == "listening")
        for name, data in datasets.items():
            options = [f"--name={name}", f"--keys={name}", f"--data={data}", f"--code-python={sys.executable}"]
            self._nodes[name] = self._start("node", f"--server={address}", "--stay", *options)
        return demofl.connect(address, token_file=self._folder / "server" / "admin.token")

    def approve(self) -> None:
        """Each owner has one request, for the job and its code."""
        for name in self._nodes:
            command = [*PROGRAM, "approve", "1", f"--keys={name}"]
            subprocess.run([*command, "--show", "--wait=5m"], cwd=self._folder, stdout=subprocess.DEVNULL, check=True)
            subprocess.run(command, cwd=self._folder, stdout=subprocess.DEVNULL, check=True)

    def peak_megabytes(self, name: str) -> float:
        """The peak resident memory of a node, together with its sandbox and the code."""
        return _peak_bytes(self._nodes[name].pid) / 1e6

    def _start(self, *arguments: str) -> subprocess.Popen:
        """The process ends when the ``with`` block closes its input."""
        command = [*PROGRAM, *arguments, "--json", "--exit-with-input"]
        process = self.enter_context(subprocess.Popen(command, cwd=self._folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.callback(process.communicate)
        return process


def _peak_bytes(process: int) -> int:
    try:
        own = re.findall(r"VmHWM:\s+(\d+) kB", Path(f"/proc/{process}/status").read_text())
        children = [int(child) for file in Path(f"/proc/{process}/task").glob("*/children") for child in _words(file)]
    except OSError:  # It has just ended.
        return 0
    return 1024 * sum(map(int, own)) + sum(map(_peak_bytes, children))


def _words(file: Path) -> list:
    try:
        return file.read_text().split()
    except OSError:  # The thread has just ended.
        return []
