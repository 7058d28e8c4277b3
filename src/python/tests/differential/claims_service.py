"""A service with default settings, whose servers and nodes are separate processes, and a link that counts a site's upload."""

import contextlib
import pathlib
import socket
import threading
import urllib.parse

from year_processes import NotYet, Ports, Process, eventually, read_events

import demofl
from demofl._command.program import ask, command

SITES = ["north", "east", "south"]
FOUR_SITES = [*SITES, "west"]
SECONDS = 180


def wait_for(find, what):
    """Polls until ``find`` returns a true value, and returns that."""
    def check():
        found = find()
        if not found:
            raise NotYet(f"still waiting for {what}")
        return found
    return eventually(check)


def of_kind(events, kind):
    return [event for event in events if event["event"] == kind]


def finish(job):
    return job.wait(progress=False, timeout=SECONDS)


def approve(site, request=1):
    """Waits for the request, and approves it as the site's owner."""
    ask("approve", str(request), "--show", f"--wait={SECONDS}s", f"--keys={site}")
    ask("approve", str(request), f"--keys={site}")


class Link(contextlib.ExitStack):
    """A TCP relay from one node to the server. ``uploaded`` counts the node's bytes, including HTTP/2's framing."""

    def __init__(self, server_port):
        super().__init__()
        self.uploaded = 0
        self.before_upload = lambda: None
        self.on_upload = lambda chunk: None
        self._server_port = server_port
        self._lock = threading.Lock()
        self._listener = self.enter_context(socket.create_server(("127.0.0.1", 0)))
        self.callback(self._listener.shutdown, socket.SHUT_RDWR)  # wakes accept()
        self.address = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                node = self.enter_context(self._listener.accept()[0])
                server = self.enter_context(socket.create_connection(("127.0.0.1", self._server_port)))
                threading.Thread(target=self._copy, args=(node, server, True), daemon=True).start()
                threading.Thread(target=self._copy, args=(server, node, False), daemon=True).start()

    def _copy(self, source, target, is_upload):
        with contextlib.suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for chunk in iter(lambda: source.recv(1 << 20), b""):
                if is_upload:
                    self.before_upload()
                    with self._lock:
                        self.uploaded += len(chunk)
                        self.on_upload(chunk)
                target.sendall(chunk)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)


class Federation(contextlib.ExitStack):
    """Its processes keep their files in the working directory, and end with the ``with`` block."""

    def __init__(self):
        super().__init__()
        self.processes = {}
        self.analyst = None
        self._arguments = {}
        self._address = None
        self._token = None
        self._trust = []
        self._tls = []

    def require_certificates(self):
        """Clusters and nodes without data need authenticated members. Call this before anything starts."""
        ask("keys", "ca", "--name=claims", "--out=ca")
        self._trust = ["--federation-key=ca/ca.crt"]

    def start_server(self):
        key = []
        if self._trust:
            self._certify_server("server")
            key = ["--key=keys/server.key"]
        port = self.enter_context(Ports()).reserve()
        self._start("server", "server", "--service", f"--port={port}", "--folder=server", *self._trust, *key)
        listening = wait_for(lambda: of_kind(self.processes["server"].events, "listening"), "the server")
        self._address = listening[0]["address"]
        self._token = pathlib.Path("server/admin.token")
        self.analyst = demofl.connect(self._address, token_file=self._token)

    def start_cluster(self, names):
        """As in docs/reference/admission.md."""
        ports = self.enter_context(Ports())
        self.require_certificates()
        peers = []
        addresses = []
        for name in names:
            self._certify_server(name)
            peers.append(f"keys/{name}.pub=https://127.0.0.1:{ports.reserve()}")
        ask("keys", "peers", "--run=claims", "--out=servers.yaml", *peers)
        for name in names:
            port = ports.reserve()
            addresses.append(f"https://127.0.0.1:{port}")
            keys = [*self._trust, f"--key=keys/{name}.key", f"--tls-cert=keys/{name}-tls.crt", f"--tls-key=keys/{name}-tls.key"]
            self._start(name, "server", "--service", "--cluster=servers.yaml", f"--folder={name}", f"--port={port}", *keys)
        self._address = ",".join(addresses)
        self._tls = ["--tls-ca=ca/ca.crt"]
        token = pathlib.Path(names[0], "admin.token")
        wait_for(token.exists, "the admin token")
        ask("status", f"--server={self._address}", *self._tls, f"--token-file={token}", f"--wait-for-server={SECONDS}s")
        self._token = token
        self.analyst = demofl.connect(addresses, token_file=token, tls_ca="ca/ca.crt")

    @property
    def port(self):
        return urllib.parse.urlsplit(self._address).port

    def operate(self, *words):
        """Runs an operator's command, and returns the objects that it printed."""
        return ask(*words, f"--server={self._address}", *self._tls, f"--token-file={self._token}", f"--wait-for-server={SECONDS}s")

    def new_link(self):
        return self.enter_context(Link(self.port))

    def start_node(self, name, *options, link=None):
        address = link.address if link else self._address
        if self._trust:
            ask("keys", "node", f"--name={name}", f"--out={name}", "--ca=ca")
        self._start(name, "node", f"--server={address}", f"--name={name}", f"--keys={name}", "--stay", *self._trust, *self._tls, *options)

    def kill(self, name):
        self.processes[name].end()

    def restart(self, name):
        self._start(name, *self._arguments[name])

    def leaders(self):
        """The latest holder of each slot in the first job. A busy machine may have lost a leader by itself."""
        taken = []
        for name, process in self.processes.items():
            taken += [(event["term"], event["slot"], name) for event in of_kind(process.events, "slotTaken")]
        return list({slot: name for _, slot, name in sorted(taken)}.values())

    def events(self, job, kind):
        return of_kind(read_events(pathlib.Path(f"server/jobs/{job.number:04}/events.jsonl")), kind)

    def await_event(self, job, kind):
        return wait_for(lambda: self.events(job, kind), f"the event {kind} of job {job.number}")[0]

    def await_approval_of(self, job, site):
        """Until the server says that the job lacks only this site's approval. A node that did not ask would let the job run instead."""
        def lacks_only_it():
            jobs = ask("job", "list", f"--server={self._address}", "--token-file=server/admin.token")
            waiting = next(listed for listed in jobs if listed["number"] == job.number).get("waiting") or ""
            return "approv" in waiting and [name for name in SITES if name in waiting] == [site]
        wait_for(lacks_only_it, f"job {job.number} to wait for {site} alone")

    def _certify_server(self, name):
        ask("keys", "server", f"--name={name}", "--host=127.0.0.1", "--ca=ca", "--out=keys")

    def _start(self, name, *arguments):
        self._arguments[name] = arguments
        self.processes[name] = Process(name, [*command(), *arguments], None, pathlib.Path(name).absolute())
        self.callback(self.processes[name].end)
