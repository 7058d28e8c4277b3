"""Stands in for the program: `hosted_program.py SOCKET ARGUMENT...` runs a command in tools/differential/DemoFl.CommandHost.

The command has this process's working folder and environment. It is interrupted when this process gets a signal or ends.
"""

from __future__ import annotations

import json
import os
import signal
import socket
import sys
import threading
from collections.abc import Callable, Iterable

CRASHED = 134


def connect(address: str, arguments: Iterable[object]) -> socket.socket:
    """Starts a command, and returns its connection."""
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(address)
    request = {"arguments": [str(argument) for argument in arguments], "folder": os.getcwd(), "variables": dict(os.environ)}
    connection.sendall(json.dumps(request).encode() + b"\n")
    return connection


def interrupt(connection: socket.socket) -> None:
    try:
        connection.shutdown(socket.SHUT_WR)
    except OSError:
        pass  # The command has ended.


def follow(connection: socket.socket, on_line: Callable[[int, str], None]) -> int:
    """Passes on each line with the number of its stream, and returns the exit code."""
    with connection, connection.makefile(encoding="utf-8") as lines:
        for stream, line in map(json.loads, lines):
            if stream == 0:
                return int(line)
            on_line(stream, line)
    return CRASHED


def interrupt_at_end_of_input(connection: socket.socket) -> None:
    while os.read(0, 4096):
        pass
    interrupt(connection)


def show(stream: int, line: str) -> None:
    print(line, file=sys.stdout if stream == 1 else sys.stderr, flush=True)


def main(address: str, *arguments: str) -> int:
    connection = connect(address, arguments)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: interrupt(connection))
    if "--exit-with-input" in arguments:
        threading.Thread(target=interrupt_at_end_of_input, args=[connection], daemon=True).start()
    return follow(connection, show)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
