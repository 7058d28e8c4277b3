"""A command whose warnings reach the caller before the events that follow them."""

from __future__ import annotations

import os
import select
import threading
from typing import Any, Dict

from .program import Process

_PIPE_BYTES = 1 << 20


class OrderedProcess(Process):
    """Warnings and events have a pipe each, so with a thread for each pipe, a call's answer could overtake its warning."""

    def _start_reading(self) -> None:
        if os.name == "nt":  # Windows cannot wait for two pipes at once.
            super()._start_reading()
        else:
            threading.Thread(target=self._read_both, daemon=True, name="demofl output").start()

    def _read_both(self) -> None:
        unfinished: Dict[Any, bytes] = {self._child.stdout: b"", self._child.stderr: b""}
        while unfinished:
            select.select(list(unfinished), [], [])
            # Standard output is read first and passed on last, so that every warning written before an event precedes it.
            chunks = [
                (stream, os.read(stream.fileno(), _PIPE_BYTES))
                for stream in unfinished if select.select([stream], [], [], 0)[0]]
            for stream, chunk in reversed(chunks):
                *lines, unfinished[stream] = (unfinished[stream] + (chunk or b"\n")).split(b"\n")
                for line in lines:
                    self._lines.put(line.decode("utf-8", "replace").rstrip())
                if not chunk:
                    del unfinished[stream]
                    stream.close()
                    self._lines.put(None)
