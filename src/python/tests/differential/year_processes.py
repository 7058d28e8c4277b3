"""The processes of a generated year, their ports and their clock, and waiting for them."""

import contextlib
import glob
import http.client
import json
import os
import socket
import subprocess
import time

PATIENCE_SECONDS = int(os.environ.get("DEMOFL_PATIENCE", 60))
DAY = 86400
DATA = "generated:train=60,test=20,size=8"


class Violation(Exception):
    """An invariant does not hold."""


class NotYet(Violation):
    """A difference from the model that may be the delay of a change."""


def require(holds, complaint):
    if not holds:
        raise Violation(complaint)


def expect(subject, seen, expected):
    if seen != expected:
        raise NotYet(f"{subject}: {seen}, expected {expected}")


def eventually(check):
    began = time.monotonic()
    while True:
        try:
            return check()
        except NotYet:
            waited = time.monotonic() - began
            if waited > PATIENCE_SECONDS:
                raise
            time.sleep(0.1 + waited / 10)


class Ports(contextlib.ExitStack):
    """On Linux, a port that is bound without a listener is given only to a process that names it."""

    def reserve(self):
        held = self.enter_context(socket.socket())
        held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        held.bind(("127.0.0.1", 0))
        return held.getsockname()[1]


class Calendar:
    """The wall clock of all processes that start after `install`. Their timers keep the real pace."""

    LIBRARIES = glob.glob("/usr/lib*/*/faketime/libfaketimeMT.so.1") + glob.glob("/usr/lib*/faketime/libfaketimeMT.so.1")

    def __init__(self, file):
        self._file = file
        self._ahead = 0

    def install(self):
        require(self.LIBRARIES, "libfaketime is missing. Run scripts/test-deps --chaos.")
        self.advance(0)
        os.environ.update(LD_PRELOAD=self.LIBRARIES[0], FAKETIME_TIMESTAMP_FILE=str(self._file),
                          FAKETIME_CACHE_DURATION="1", FAKETIME_DONT_FAKE_MONOTONIC="1", FAKETIME_FORCE_MONOTONIC_FIX="0", NO_FAKE_STAT="1")

    @property
    def is_installed(self):
        return self._file.exists()

    @property
    def has_advanced(self):
        return self._ahead > 0

    def now(self):
        return time.time() + self._ahead

    def advance(self, seconds):
        self._ahead += int(seconds)
        draft = self._file.with_suffix(".new")
        draft.write_text(f"+{self._ahead}\n")
        draft.replace(self._file)


def fetch(port, path, token=None, method="GET"):
    """The status and the text of an HTTP answer."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE_SECONDS)) as connection:
        try:
            connection.request(method, path, headers={"Authorization": f"Bearer {token}"} if token else {})
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        except (OSError, http.client.HTTPException) as error:
            raise NotYet(f"{path} on port {port}: {error}") from error


def read_events(file):
    return [json.loads(line) for line in file.read_text().split("\n")[:-1]] if file.exists() else []


class Process:
    """A server, node or institution. It ends with this program, because its input closes."""

    def __init__(self, name, command, port, log):
        self.name = name
        self.port = port
        self.counters = {}
        self.last_reading = None
        self._output = log.with_suffix(".out")
        self._errors = log.with_suffix(".err")
        with open(self._output, "w") as output, open(self._errors, "w") as errors:
            line = [*map(str, command), "--json", "--exit-with-input"]
            self._process = subprocess.Popen(line, stdin=subprocess.PIPE, stdout=output, stderr=errors, cwd=log.parent)

    @property
    def code(self):
        return self._process.poll()

    @property
    def pid(self):
        return self._process.pid

    @property
    def events(self):
        return read_events(self._output)

    @property
    def errors(self):
        return self._errors.read_text()

    def fetch(self, path, token=None, method="GET"):
        if self.code is not None:
            raise Violation(f"{self.name} has exited with {self.code}: {self.errors[-600:]}")
        return fetch(self.port, path, token, method)

    def json(self, path):
        status, text = self.fetch(path)
        expect(f"{path} at {self.name}", status, 200)
        return json.loads(text)

    def end(self, gracefully=False):
        if gracefully:
            self._process.terminate()
        else:
            self._process.kill()
        self._process.wait(PATIENCE_SECONDS)
        self._process.stdin.close()
