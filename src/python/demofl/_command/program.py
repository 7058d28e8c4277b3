"""Finds the program ``demofl``, and runs it as a child process that prints JSON lines."""

from __future__ import annotations

import collections
import contextlib
import importlib.metadata
import json
import os
import queue
import shlex
import shutil
import signal
import subprocess
import sys
import sysconfig
import threading
import time
from pathlib import Path
from typing import Any, Callable, Deque, Dict, Iterator, List, Optional, Sequence

from .._protocol import VERSION
from .._records import from_json
from .._warnings import Notice, deliver
from ..errors import Error
from .program_errors import rejects, was_stopped

Event = Dict[str, Any]

FOLLOW = ("--with-text", "--exit-with-input")
"""For long commands: events carry a line for people, and the command ends with this process, even if that is killed."""

POLL_SECONDS = 0.1
_DIAGNOSTICS = "--diagnostics=json"
_PROTOCOL = "--package-protocol"
_STOP_SECONDS = 30
_HOLD_SECONDS = 1
_NAME = "demofl.exe" if sys.platform == "win32" else "demofl"
_HOW_TO_GET = (
    "To build it, put the .NET 11 SDK on the PATH, leave DEMOFL_PYTHON_ONLY unset, and run "
    "`pip install --force-reinstall --no-deps --no-cache-dir git+URL` with the URL of DemoFl's repository. "
    "Or install a wheel that contains it, which `scripts/publish --wheel` builds on a machine with the SDK. "
    "Or put the program on the PATH, or its path in the environment variable DEMOFL. See docs/start/install.md.")


def command() -> List[str]:
    """The program: that of $DEMOFL, the wheel's, the PATH's, or the surrounding clone's."""
    if named := os.environ.get("DEMOFL"):
        words = [named] if os.path.isfile(named) or sys.platform == "win32" else shlex.split(named)
        return ["dotnet", *words] if len(words) == 1 and named.endswith(".dll") else words
    site = Path(__file__).parents[2]
    wheels = importlib.metadata.distributions(name="demofl", path=[str(site)])
    installed = [file.locate() for wheel in wheels for file in wheel.files or [] if file.name == _NAME]
    clone = [site.parent.parent / "scripts" / _NAME] if (site / "pyproject.toml").is_file() else []
    # `pip install --target` puts programs in bin/, but records another path.
    for candidate in [site / "bin" / _NAME, *installed, Path(sysconfig.get_path("scripts"), _NAME), _NAME, *clone]:
        if found := shutil.which(str(candidate)):
            return [found]
    raise Error(f"The program demofl is not installed: this package has only the Python part. {_HOW_TO_GET}", 2)


def ask(*arguments: str) -> List[Event]:
    """Runs a command to its end, and returns the objects that it printed."""
    with Process(arguments) as process:
        printed = list(process.events())
        process.check()
    return printed


class Process:
    """A running command. Leaving its ``with`` block ends it and its children."""

    def __init__(self, arguments: Sequence[str], on_message: Callable[[str], None] = lambda _: None) -> None:
        self._program = command()
        self._arguments = arguments
        try:
            # In its own group, it does not get the Ctrl-C of a terminal or notebook: this process decides what stops.
            self._child = subprocess.Popen(
                [*self._program, *arguments, "--json", _DIAGNOSTICS, f"{_PROTOCOL}={VERSION}"],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                encoding="utf-8", errors="replace", env={"DEMOFL_PYTHON": sys.executable, **os.environ}, start_new_session=True,
                creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0))
        except OSError as error:
            raise Error(f"Cannot start {self._program[0]}: {error.strerror}. {_HOW_TO_GET}", 2) from None
        self.pid = self._child.pid
        self._on_message = on_message
        self._messages: Deque[str] = collections.deque(maxlen=40)
        self._held: List[str] = []
        self._reason = ""
        self._lines: queue.SimpleQueue[Optional[str]] = queue.SimpleQueue()
        self._start_reading()

    def events(self, check: Callable[[], None] = lambda: None, receiver: Callable[[Notice], None] = deliver) -> Iterator[Event]:
        """Yields the events until the command ends, and passes its diagnostics to ``receiver``.

        ``check`` is called ten times a second or more, and raises to stop waiting.
        """
        streams = 2
        due = 0.0
        while streams:
            check()
            if time.monotonic() > due:
                self._show_messages()
            try:
                line = self._lines.get(timeout=POLL_SECONDS)
            except queue.Empty:
                continue
            if line is None:
                streams -= 1
            elif (event := _parse(line)) is not None:
                if event.get("event") == "diagnostic":
                    receiver(Notice(from_json(event), is_from_program=True))
                    continue
                if event.get("event") == "finished":
                    self._reason = event["reason"]
                yield event
            elif line:
                self._messages.append(line)
                # Held back briefly: the last lines before a failure belong in the exception alone.
                due = due if self._held else time.monotonic() + _HOLD_SECONDS
                self._held.append(line)
        if self._child.wait() == 0:
            self._show_messages()

    def check(self, reason: str = "", cause: str = "") -> None:
        """Raises unless the command has succeeded. ``reason`` replaces that of its last event, and ``cause`` ends the message."""
        code = self._child.wait()
        if code == 0:
            return
        lines = list(self._messages)
        # After a node's failure, `demofl run` itself asks the server to stop.
        if self._reason and not (lines and self._arguments[0] == "run" and was_stopped(self._reason)):
            lines.append(f"The run failed: {reason or self._reason}.")
        message = "\n".join(lines) or f"The program demofl ended with exit code {code}."
        if rejects(_PROTOCOL, message):
            message = (
                f"The protocol versions differ: this package speaks version {VERSION}, and the program {self._program[-1]} states none. "
                f"Upgrade the program. {_HOW_TO_GET}")
        for argument in self._arguments:
            # The caller wrote a keyword argument, not --set.
            message = message.replace(argument.replace("=", " ", 1) + ": ", "") if argument.startswith("--set=") else message
        raise Error(f"{message}\n{cause}" if cause else message, code if code in (2, 3, 4) else 1)

    def send(self, line: str) -> None:
        """Writes a line to the command's input. If the command has ended, its events end too, and :meth:`check` says why."""
        assert self._child.stdin is not None
        with contextlib.suppress(OSError, ValueError):
            # Unbuffered, so that closing the input of an ended command has nothing left to write.
            os.write(self._child.stdin.fileno(), f"{line}\n".encode())

    def end_input(self, seconds: float) -> None:
        """Closes the command's input, and gives it this long to end by itself."""
        assert self._child.stdin is not None
        self._child.stdin.close()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._child.wait(seconds)

    def flush_messages(self) -> None:
        """Shows the messages so far, and keeps them out of a later failure's text."""
        self._show_messages()
        self._messages.clear()

    def stop(self) -> None:
        """Lets the command stop in order. Kills it after 30 s, or at a second Ctrl-C."""
        assert self._child.stdin is not None
        is_running = self._child.poll() is None
        try:
            self._child.stdin.close()
            # A forked process, such as a DataLoader's worker, may keep the input open.
            if sys.platform != "win32" or FOLLOW[1] not in self._arguments:
                self._child.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._child.wait(_STOP_SECONDS)
        finally:
            if is_running and sys.platform != "win32":
                with contextlib.suppress(ProcessLookupError, PermissionError):
                    os.killpg(self.pid, signal.SIGKILL)
            self._child.kill()
            self._child.wait()

    def __enter__(self) -> Process:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def _show_messages(self) -> None:
        while self._held:
            self._on_message(self._held.pop(0))

    def _start_reading(self) -> None:
        for stream in (self._child.stdout, self._child.stderr):
            threading.Thread(target=self._read, args=(stream,), daemon=True, name="demofl output").start()

    def _read(self, stream: Any) -> None:
        with stream:
            for line in stream:
                self._lines.put(line.rstrip())
        self._lines.put(None)


def _parse(line: str) -> Optional[Event]:
    try:
        return json.loads(line) if line.startswith("{") else None
    except ValueError:
        return None
