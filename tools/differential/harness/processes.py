"""Child processes, their events and their ports."""

from __future__ import annotations

import contextlib
import json
import socket
import subprocess
import sys
from pathlib import Path
from typing import Any, Dict, Iterable, Mapping, Sequence

from .waiting import PATIENCE_SECONDS, Violation, require, wait_for

Event = Dict[str, Any]

FOLLOW = ("--json", "--exit-with-input")
"""With these options a server or node prints its events, and ends with this program even if that is killed."""

_COMMAND_SECONDS = 10 * PATIENCE_SECONDS
_QUOTED_CHARACTERS = 2000


def read_events(file: Path) -> list[Event]:
    """Leaves out a last line that is still being written."""
    if not file.exists():
        return []
    whole_lines = file.read_text().split("\n")[:-1]
    return [json.loads(line) for line in whole_lines]


def of_kind(events: Iterable[Event], kind: str) -> list[Event]:
    return [event for event in events if event["event"] == kind]


def run(command: Sequence[str | Path], folder: Path, environment: Mapping[str, str] | None = None) -> str:
    """Runs a command that must succeed, and returns its standard output."""
    ended = subprocess.run(
        command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=_COMMAND_SECONDS)
    if ended.returncode != 0:
        output = (ended.stdout + ended.stderr)[-_QUOTED_CHARACTERS:]
        raise Violation(f"`{' '.join(map(str, command))}` ended with the exit code {ended.returncode}:\n{output}")
    return ended.stdout


class Process:
    """A program that keeps running. It works in the folder of ``log``, and writes there into LOG.out and LOG.err."""

    def __init__(self, name: str, command: Sequence[str | Path], log: Path, environment: Mapping[str, str] | None = None) -> None:
        self.name = name
        self.command = command
        self._output = Path(f"{log}.out")
        self._errors = Path(f"{log}.err")
        with open(self._output, "w") as output, open(self._errors, "w") as errors:
            self._child = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output, stderr=errors, cwd=log.parent, env=environment)

    @property
    def code(self) -> int | None:
        """The exit code, once it has ended."""
        return self._child.poll()

    @property
    def pid(self) -> int:
        return self._child.pid

    @property
    def events(self) -> list[Event]:
        return read_events(self._output)

    @property
    def errors(self) -> str:
        return self._errors.read_text()

    def require_running(self) -> None:
        require(self.code is None, f"{self.name} has exited with {self.code}: {self.errors[-_QUOTED_CHARACTERS:]}")

    def await_event(self, kind: str) -> Event:
        """The first event of that kind."""
        def find() -> list[Event]:
            self.require_running()
            return of_kind(self.events, kind)
        return wait_for(find, f"the event {kind} of {self.name}")[0]

    def stop(self) -> None:
        """Lets it end in order. If it does not, this kills it and raises."""
        try:
            self._child.terminate()
            self._child.wait(PATIENCE_SECONDS)
        finally:
            self.kill()

    def kill(self) -> None:
        assert self._child.stdin is not None
        self._child.kill()
        self._child.wait()
        self._child.stdin.close()


class Ports(contextlib.ExitStack):
    """On Linux, a port that is bound without a listener is given only to a process that names it, also after that process's restart."""

    def reserve(self) -> int:
        held = self.enter_context(socket.socket())
        held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        held.bind(("127.0.0.1", 0))
        port = held.getsockname()[1]
        if sys.platform != "linux":
            held.close()  # It would keep the server from listening.
        return port
