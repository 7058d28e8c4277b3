"""The running members of a generated year, their HTTP endpoints and their clock."""

import contextlib
import glob
import http.client
import json
import os
import time

from harness.processes import FOLLOW, Process
from harness.waiting import PATIENCE_SECONDS, NotYet, expect, require

DAY = 86400
DATA = "generated:train=60,test=20,size=8"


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


class Member(Process):
    """A server, node or institution, with its HTTP port and its metrics as they were last read."""

    def __init__(self, name, command, port, log):
        super().__init__(name, [*map(str, command), *FOLLOW], log)
        self.port = port
        self.counters = {}
        self.last_reading = None

    def fetch(self, path, token=None, method="GET"):
        self.require_running()
        return fetch(self.port, path, token, method)

    def json(self, path):
        status, text = self.fetch(path)
        expect(f"{path} at {self.name}", status, 200)
        return json.loads(text)
