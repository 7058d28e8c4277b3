"""Runs the real commands, servers and nodes in one process (DemoFl.CommandHost), which is several times cheaper than one each."""

from __future__ import annotations

import contextlib
import json
import os
import queue
import shlex
import subprocess
import sys
import tempfile
import threading
from pathlib import Path
from typing import Callable, Iterable, Iterator, Mapping, Sequence

from . import hosted_program
from .processes import FOLLOW

PATIENCE_SECONDS = 300


class Command:
    """A command in the host. Its output is in `events`, and its standard error in `errors`."""

    def __init__(self, address: str, arguments: Iterable[object], ended: queue.SimpleQueue[None] | None = None) -> None:
        self.events: list[str] = []
        self.errors: list[str] = []
        self.code: int | None = None
        self._changed = ended or queue.SimpleQueue()
        self._socket = hosted_program.connect(address, arguments)
        threading.Thread(target=self._read, daemon=True).start()

    def wait(self, is_done: Callable[[], object] | None = None) -> Command:
        while self.code is None and not (is_done and is_done()):
            self._changed.get(timeout=PATIENCE_SECONDS)
        return self

    def end_input(self) -> None:
        hosted_program.interrupt(self._socket)

    def _read(self) -> None:
        self.code = hosted_program.follow(self._socket, self._take)
        self._changed.put(None)

    def _take(self, stream: int, line: str) -> None:
        (self.events if stream == 1 else self.errors).append(line)
        self._changed.put(None)


class CommandHost(contextlib.ExitStack):
    """While it is open, $DEMOFL leads to the host. `program` is the command for real processes."""

    def __init__(self, assembly: str | Path) -> None:
        super().__init__()
        self.program = shlex.join(["dotnet", os.path.join(os.path.dirname(assembly), "demofl.dll")])
        self._address = os.path.join(self.enter_context(tempfile.TemporaryDirectory(prefix="demofl-")), "socket")
        host = self.enter_context(subprocess.Popen(["dotnet", assembly, self._address], stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.pid = host.pid
        assert host.stdout is not None
        if host.stdout.readline().strip() != b"listening":
            raise RuntimeError(f"{assembly} does not start")
        self.enter_context(using_program(shlex.join([sys.executable, "-IS", "-Xutf8", hosted_program.__file__, self._address])))

    def start(self, *arguments: object) -> Command:
        return Command(self._address, arguments)

    def run(self, *arguments: object) -> Command:
        """Runs a command to its end."""
        return self.start(*arguments).wait()

    def federate(
        self, folder: Path, keys: Mapping[str, object], sites: Sequence[object], *node_options: str, members: int = 0
    ) -> list[Command]:
        """Runs a server with these job keys, and a node for each site's data. Returns the commands, the server's first.

        With `members`, the server has a roster of so many sites.
        """
        roster = [f"--roster={self._roster(f'{folder}-keys', members)}"] if members else []
        changed: queue.SimpleQueue[None] = queue.SimpleQueue()
        sets = [f"--set={key}={value}" for key, value in {"parties": len(sites), "election-window": "0ms", **keys}.items()]
        server = Command(self._address, ["server", "--port=0", f"--folder={folder}", *sets, *roster, *FOLLOW], changed)
        nodes = []
        try:
            server.wait(lambda: any('"listening"' in line for line in server.events))
            for address in [json.loads(line)["address"] for line in server.events if '"listening"' in line]:
                for i, site in enumerate(sites):
                    own = [f"--server={address}", f"--name=site-{i}", f"--data={site}", f"--keys={folder}-keys", "--threads=1"]
                    nodes.append(Command(self._address, ["node", *own, *node_options, *FOLLOW], changed))
            server.wait(lambda: any(node.code for node in nodes))
        finally:
            for command in [server, *nodes]:
                command.end_input()
        return [command.wait() for command in [server, *nodes]]

    def _roster(self, keys: str, members: int) -> str:
        for i in range(members):
            self.run("keys", "node", f"--name=site-{i}", f"--out={keys}")
        self.run("keys", "roster", f"--out={keys}/roster.txt", *(f"{keys}/site-{i}.pub" for i in range(members)))
        return f"{keys}/roster.txt"


@contextlib.contextmanager
def using_program(command: str) -> Iterator[None]:
    """Makes the Python package start this command."""
    before = os.environ.get("DEMOFL", "")
    os.environ["DEMOFL"] = command
    try:
        yield
    finally:
        os.environ["DEMOFL"] = before
