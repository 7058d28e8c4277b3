"""A service with default settings, whose servers and nodes are separate processes."""

from __future__ import annotations

import contextlib
import functools
import json
import os
import urllib.parse
from pathlib import Path
from typing import Mapping, Sequence

import demofl
from demofl._command.program import command

from .link import Link
from .processes import FOLLOW, Event, Ports, Process, of_kind, read_events, run
from .waiting import JOB_SECONDS, wait_for

SITES = ["north", "east", "south"]
FOUR_SITES = [*SITES, "west"]


def finish(job: demofl.RemoteJob) -> demofl.Result:
    return job.wait(progress=False, timeout=JOB_SECONDS)


class Service(contextlib.ExitStack):
    """Its processes and commands work in ``folder``, where each member has a folder of its name. They stop with the ``with`` block.

    By default, that is the working directory, the program is the Python package's, and the environment is this process's.
    """

    def __init__(self, folder: Path = Path(), program: Sequence[str] = (), environment: Mapping[str, str] | None = None) -> None:
        super().__init__()
        self.folder = folder.absolute()
        self.server_folder = self.folder / "server"
        """In a cluster, that of the first server."""
        self.address = ""
        """A cluster's addresses are separated by commas."""
        self.processes: dict[str, Process] = {}
        self._program = program or command()
        self._environment = environment
        self._ports = self.enter_context(Ports())
        self._trust: list[str] = []
        self._tls_ca: Path | None = None
        self.folder.mkdir(parents=True, exist_ok=True)

    @property
    def port(self) -> int:
        """Of a single server."""
        port = urllib.parse.urlsplit(self.address).port
        assert port is not None, "the server has not started"
        return port

    @property
    def token_file(self) -> Path:
        return self.server_folder / "admin.token"

    @functools.cached_property
    def analyst(self) -> demofl.Service:
        """The Python package's connection, with the administrator's token."""
        return demofl.connect(self.address.split(","), token_file=self.token_file, tls_ca=self._tls_ca)

    def require_certificates(self) -> None:
        """Clusters and nodes without data need authenticated members. Call this before anything starts."""
        self.run("keys", "ca", "--name=harness", "--out=ca")
        self._trust = ["--federation-key=ca/ca.crt"]

    def start_server(self, *options: str) -> Event:
        """Starts the process "server", and returns its event "listening"."""
        identity = self._certify_server("server") if self._trust else []
        port = self._ports.reserve()
        server = self._start_role("server", "server", "--service", f"--port={port}", "--folder=server", *identity, *options)
        listening = server.await_event("listening")
        self.address = listening["address"]
        return listening

    def start_cluster(self, names: Sequence[str]) -> None:
        """As in docs/reference/admission.md."""
        self.require_certificates()
        identities = {name: self._certify_server(name) for name in names}
        peers = [f"keys/{name}.pub=https://127.0.0.1:{self._ports.reserve()}" for name in names]
        self.run("keys", "peers", "--run=harness", "--out=servers.yaml", *peers)
        addresses = []
        for name in names:
            port = self._ports.reserve()
            addresses.append(f"https://127.0.0.1:{port}")
            keys = [*identities[name], f"--tls-cert=keys/{name}-tls.crt", f"--tls-key=keys/{name}-tls.key"]
            self._start_role(name, "server", "--service", "--cluster=servers.yaml", f"--folder={name}", f"--port={port}", *keys)
        self.address = ",".join(addresses)
        self.server_folder = self.folder / names[0]
        self._tls_ca = self.folder / "ca" / "ca.crt"
        wait_for(self.token_file.exists, "the admin token")
        self.operate("status")

    def new_link(self) -> Link:
        return self.enter_context(Link(self.port))

    def start_node(self, name: str, *options: str, link: Link | None = None, keys: str = "") -> Process:
        """A node that stays and trains unasked. ``keys`` is the folder of its keys and logs, if that does not have its name."""
        keys = keys or name
        if self._trust:
            self.run("keys", "node", f"--name={name}", f"--out={keys}", "--ca=ca")
        connection = self._connection(link.address if link else self.address)
        stays = ("--stay", "--train-unasked")
        return self._start_role(name, "node", *connection, f"--name={name}", f"--keys={keys}", *stays, *self._trust, *options)

    def start(self, name: str, words: Sequence[str | Path], **variables: str) -> Process:
        """Starts any program, such as a trainer, with further environment variables."""
        environment = {**(self._environment or os.environ), **variables}
        process = Process(name, words, self.folder / name, environment)
        self.processes[name] = process
        self.callback(process.stop)
        return process

    def kill(self, name: str) -> None:
        self.processes[name].kill()

    def restart(self, name: str) -> None:
        """Starts a killed server or node again, with new logs."""
        self.start(name, self.processes[name].command)

    def run(self, *arguments: str) -> str:
        """Runs a command of the program that must succeed, and returns its output."""
        return run([*self._program, *arguments], self.folder, self._environment)

    def administrator_command(self, *arguments: str) -> list[str]:
        access = [*self._connection(self.address), f"--token-file={self.token_file}", f"--wait-for-server={JOB_SECONDS}s"]
        return [*self._program, *arguments, *access, "--json"]

    def operate(self, *arguments: str) -> list[Event]:
        """Runs an administrator's command against the service, and returns the objects that it printed."""
        printed = run(self.administrator_command(*arguments), self.folder, self._environment)
        return [json.loads(line) for line in printed.splitlines()]

    def approve(self, keys: str | Path, request: int = 1) -> str:
        """The owner of the node with this folder waits for the request, and approves it. Returns the text that the owner has read."""
        shown = self.run("approve", str(request), "--show", f"--wait={JOB_SECONDS}s", f"--keys={keys}")
        self.run("approve", str(request), f"--keys={keys}")
        return shown

    def pending_request(self, keys: str | Path) -> Event:
        """Waits for an owner's next request, and returns it as ``demofl approve --json`` lists it."""
        listed = json.loads(self.run("approve", f"--wait={JOB_SECONDS}s", f"--keys={keys}", "--json"))["requests"]
        return next(request for request in listed if request["state"] == "pending")

    def leaders(self) -> list[str]:
        """The latest holder of each slot in the first job. A busy machine may have lost a leader by itself."""
        taken = []
        for name, process in self.processes.items():
            taken += [(event["term"], event["slot"], name) for event in of_kind(process.events, "slotTaken")]
        return list({slot: name for _, slot, name in sorted(taken)}.values())

    def job_folder(self, job: demofl.RemoteJob) -> Path:
        return self.server_folder / "jobs" / f"{job.number:04}"

    def events(self, job: demofl.RemoteJob, kind: str) -> list[Event]:
        return of_kind(read_events(self.job_folder(job) / "events.jsonl"), kind)

    def await_event(self, job: demofl.RemoteJob, kind: str) -> Event:
        return wait_for(lambda: self.events(job, kind), f"the event {kind} of job {job.number}")[0]

    def await_approval_of(self, job: demofl.RemoteJob, site: str) -> None:
        """Until the server says that the job lacks only this site's approval. A node that did not ask would let the job run instead."""
        def lacks_only_it() -> bool:
            listed = next(listed for listed in self.operate("job", "list") if listed["number"] == job.number)
            waiting = listed.get("waiting") or ""
            return "approv" in waiting and [name for name in SITES if name in waiting] == [site]
        wait_for(lacks_only_it, f"job {job.number} to wait for {site} alone")

    def _connection(self, address: str) -> list[str]:
        tls = [f"--tls-ca={self._tls_ca}"] if self._tls_ca else []
        return [f"--server={address}", *tls]

    def _certify_server(self, name: str) -> list[str]:
        """Returns the options with which the server uses its certificate."""
        self.run("keys", "server", f"--name={name}", "--host=127.0.0.1", "--ca=ca", "--out=keys")
        return [*self._trust, f"--key=keys/{name}.key"]

    def _start_role(self, name: str, *arguments: str) -> Process:
        return self.start(name, [*self._program, *arguments, *FOLLOW])
