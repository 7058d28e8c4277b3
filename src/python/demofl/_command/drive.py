"""A running ``demofl drive``, which takes one request at a time.

Each request runs in a thread of its own. Ctrl-C reaches only the waiting caller, so it cannot lose an event or leave a request half sent,
and a later call can never take the reply of an interrupted one.
"""

from __future__ import annotations

import functools
import json
import queue
import threading
from pathlib import Path
from typing import Any, Callable, Dict, Optional, Sequence

from .._site_functions import value_file
from .._warnings import Notice
from ..errors import Error, SiteFault, SiteFunctionError
from .history import Watcher
from .ordered import OrderedProcess
from .program import POLL_SECONDS, Event

_DETACH_SECONDS = 10
_CHANGE_SECONDS = 5
_REPEAT_SECONDS = 60


class _Request:
    def __init__(self) -> None:
        self.is_interrupted = False
        self.is_cancelled = False
        self.is_done = False
        self.result: Any = None
        self.error: Optional[Exception] = None


class Drive:
    """Thread-safe. Messages, progress and warnings are shown in the caller's thread, where a notebook expects them."""

    def __init__(self, arguments: Sequence[str], exchange: Path, receiver: Callable[[Notice], None], progress: bool) -> None:
        self.has_ended = False
        """Whether the program has exited, or was asked to."""
        self.versions: Dict[str, Dict[str, str]] = {}
        """Those of the last answered call."""
        self._exchange = exchange
        self._shows_progress = progress
        self._turn = threading.Lock()
        self._for_caller: queue.SimpleQueue[Callable[[], None]] = queue.SimpleQueue()
        self._cancellable: Optional[_Request] = None
        self._process = OrderedProcess(["drive", *arguments, f"--exchange={exchange}"], self._show)
        self._events = self._process.events(self._cancel_if_interrupted, lambda notice: self._later(receiver, notice))

    def open(self) -> Event:
        request = _Request()
        self._start(request, lambda: self._await("Opening", "opened"))
        return dict(self._result_of(request))

    def call(self, function: str, message: Dict[str, Any]) -> Any:
        """The value of the reply. An interrupt cancels the call and waits for its end; a second one no longer waits."""
        request = _Request()
        try:
            self._start(request, lambda: self._call(request, function, message))
            self._wait(request)
        except BaseException:
            request.is_interrupted = True
            if self._cancellable is request:
                self._wait(request)
            raise
        return self._result_of(request)

    def close(self) -> None:
        """Ends the job as succeeded."""
        request = _Request()
        self._start(request, self._close)
        self._result_of(request)

    def detach(self) -> None:
        """Ends the program, which leaves the job open."""
        self.has_ended = True
        try:
            self._process.end_input(_DETACH_SECONDS)
        finally:
            self.stop()
        with self._turn:
            for _ in self._events:
                pass
        self._wait_until(lambda: True)

    def stop(self) -> None:
        """Ends the program at once. Also works while the interpreter exits."""
        self.has_ended = True
        self._process.stop()

    def _start(self, request: _Request, work: Callable[[], Any]) -> None:
        def run() -> None:
            try:
                with self._turn:
                    request.result = work()
            except Exception as error:  # the caller raises it
                request.error = error
            request.is_done = True
            self._later(lambda: None)  # wakes the caller

        threading.Thread(target=run, daemon=True, name="demofl drive").start()

    def _wait(self, request: _Request) -> None:
        self._wait_until(lambda: request.is_done)

    def _wait_until(self, is_done: Callable[[], bool]) -> None:
        while not (is_done() and self._for_caller.empty()):
            try:
                action = self._for_caller.get(timeout=POLL_SECONDS)  # on Windows, Ctrl-C does not interrupt a wait
            except queue.Empty:
                continue
            action()

    def _result_of(self, request: _Request) -> Any:
        self._wait(request)
        if request.error is not None:
            raise request.error
        return request.result

    def _call(self, request: _Request, function: str, message: Dict[str, Any]) -> Any:
        value_file.write(self._exchange / "request", message)
        if request.is_interrupted:
            return None
        self._cancellable = request
        try:
            self._send(op="call", function=function)
            event = self._await(function, "answered", "callFailed", "cancelled")
        finally:
            self._cancellable = None
        if event["event"] == "callFailed":
            faults = [SiteFault(fault.get("site") or "", fault["kind"]) for fault in event.get("faults") or []]
            raise SiteFunctionError(event["message"], faults)
        if event["event"] == "cancelled":
            raise Error(f"The call of {function} was cancelled. The job is still open.")
        self.versions = event.get("versions") or {}
        return value_file.read(self._exchange / "reply")

    def _close(self) -> None:
        self._send(op="close")
        self._await("Closing", "closed")

    def _cancel_if_interrupted(self) -> None:
        request = self._cancellable
        if request is not None and request.is_interrupted and not request.is_cancelled:
            request.is_cancelled = True
            self._send(op="cancel")

    def _await(self, subject: str, *endings: str) -> Event:
        """The next of these events. Raises :class:`Error` if the program exits first."""
        shown: Event = {}
        for event in self._events:
            if event.get("event") in endings:
                self._process.flush_messages()
                return event
            if event.get("event") == "progress" and self._shows_progress and _is_news(event, shown):
                shown = event
                self._show(f"{subject}: {event['text']} ({event['seconds']:.0f} s)")
        self.has_ended = True
        self._process.check()
        raise Error("The program demofl has ended without an answer.")

    def _send(self, **fields: str) -> None:
        self._process.send(json.dumps(fields))

    def _show(self, line: str) -> None:
        self._later(Watcher.message, line)

    def _later(self, action: Callable[..., None], *arguments: Any) -> None:
        self._for_caller.put(functools.partial(action, *arguments))


def _is_news(progress: Event, shown: Event) -> bool:
    """Skips states that pass quickly; the program repeats one that lasts. An approval can take days, so repeats are rare."""
    if not shown:
        return True
    pause = _REPEAT_SECONDS if progress["text"] == shown["text"] else _CHANGE_SECONDS
    return bool(progress["seconds"] >= shown["seconds"] + pause)
