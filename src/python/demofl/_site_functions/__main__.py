"""``python -m demofl._site_functions CODE EXCHANGE`` answers the file ``EXCHANGE/request`` once for each line of its input."""

from __future__ import annotations

import contextlib
import io
import os
import sys
from pathlib import Path

from . import value_file
from .runner import Runner, fault

_REPLIED = b"\ndemofl-reply\n"


def _answer(runner: Runner, exchange: Path) -> None:
    """A function of its own, so that an idle runner holds no result."""
    reply = runner.answer(value_file.read(exchange / "request"))
    try:
        value_file.write(exchange / "reply", reply)
    except value_file.Unsendable as error:
        value_file.write(exchange / "reply", fault("bad-result", f"The result cannot be sent. {error}"))


def _flush_log() -> None:
    for stream in (sys.stdout, sys.stderr):
        with contextlib.suppress(AttributeError, OSError, ValueError):  # the code may have closed or replaced it
            stream.flush()


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit("usage: python -m demofl._site_functions CODE EXCHANGE")
    code = os.path.abspath(sys.argv[1])
    exchange = Path(os.path.abspath(sys.argv[2]))
    # The code can neither read the node's requests nor close the way back.
    requests = os.fdopen(os.dup(0), "rb")
    replies = os.dup(1)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(1, 2)  # keeps warnings in order with the other output
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(encoding="utf-8", errors="backslashreplace", line_buffering=True)
    sys.dont_write_bytecode = True
    os.chdir(code)
    sys.path.insert(0, code)
    runner = Runner()
    for _ in requests:
        _answer(runner, exchange)
        _flush_log()
        os.write(replies, _REPLIED)
    os._exit(0)  # the code's own threads must not keep the process alive


if __name__ == "__main__":
    main()
