"""Takes a simulation's calls from the program, a round's at a time, and sends the replies in the same order.

All numbers are little-endian. A batch begins with its number of calls, as a uint32. Each call has a kind and the length of its message
as uint32, the length of its model as a uint64, and then the message and the model. A model of length 0 is that of the call before.
Each reply has a gRPC status and the length of its message as uint32, the length of its vector as a uint64, and then both. The message
of a failure is its cause and its text, with a line break between them. ``TrainerBatches.cs`` is the other side.
"""

from __future__ import annotations

import contextlib
import os
import socket
import struct
import threading
from typing import Any, Callable, Iterable, List, NamedTuple, NoReturn, Optional, Sequence, Tuple

import grpc

from .. import _messages as wire

_COUNT = struct.Struct("<I")
_HEAD = struct.Struct("<IIQ")
_DESCRIBE = 1


class Call(NamedTuple):
    """A ``DescribeRequest`` without a model, or a ``TrainHeader`` with one."""

    message: Any
    model: Optional[bytes]


class Reply(NamedTuple):
    """A serialised ``TrainerDescription`` or ``TrainSummary``, and the parts of the trained model."""

    message: bytes
    vector: Sequence[memoryview] = ()
    status: int = 0


class Aborted(Exception):
    """Ends a call with a failure for its reply."""

    def __init__(self, reply: Reply) -> None:
        super().__init__()
        self.reply = reply


class Context:
    """The part of a gRPC call's context that a trainer's service uses. A call lasts no longer than its server."""

    def __init__(self, server: BatchServer) -> None:
        self.is_active = server.is_active
        self.add_callback = server.add_callback
        self._cause = ""

    def set_trailing_metadata(self, metadata: Iterable[Tuple[str, str]]) -> None:
        self._cause = dict(metadata)["demofl-cause"]

    def abort(self, code: grpc.StatusCode, text: str) -> NoReturn:
        raise Aborted(Reply(f"{self._cause}\n{text}".encode(errors="backslashreplace"), status=code.value[0]))


class BatchServer:
    """Serves one connection in a thread of its own, until :meth:`close`. ``answer`` gives a batch's replies."""

    def __init__(self, address: str, answer: Callable[[List[Call]], Iterable[Reply]], on_failure: Callable[[BaseException], None]) -> None:
        self._answer = answer
        self._on_failure = on_failure
        self._lock = threading.Lock()
        self._is_closed = False
        self._callbacks: List[Callable[[], None]] = []
        self._connection: Optional[socket.socket] = None
        if address.startswith("unix:"):
            path = os.fsencode(address.removeprefix("unix:"))
            self._listener = socket.create_server(path, family=socket.AF_UNIX)  # type: ignore[arg-type]
            self.address = address
        else:
            self._listener = socket.create_server(("127.0.0.1", 0))
            self.address = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._serve, name="demofl-batches", daemon=True).start()

    def is_active(self) -> bool:
        return not self._is_closed

    def add_callback(self, callback: Callable[[], None]) -> bool:
        """Calls a function at the close. Returns False if that has passed."""
        with self._lock:
            self._callbacks.append(callback)
            return not self._is_closed

    def close(self) -> None:
        """Cancels the open calls, and does not wait for them."""
        with self._lock:
            self._is_closed = True
        for own in filter(None, (self._listener, self._connection)):
            with contextlib.suppress(OSError):
                own.shutdown(socket.SHUT_RDWR)  # closing alone would not wake the thread
        self._listener.close()
        for callback in self._callbacks:
            callback()

    def _serve(self) -> None:
        try:
            self._connection, _ = self._listener.accept()
        except OSError:
            return  # the program has ended before its first round
        with self._connection as connection, connection.makefile("rb") as source:
            if connection.family == socket.AF_INET:
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            try:
                while self.is_active():
                    for reply in self._answer(_read_batch(source)):
                        head = _HEAD.pack(reply.status, len(reply.message), sum(map(len, reply.vector)))
                        connection.sendall(b"".join([head, reply.message, *reply.vector]))
            except (EOFError, ConnectionError):
                pass  # the program has ended, and says why itself
            except BaseException as error:  # also a trainer's sys.exit()
                self._on_failure(error)


def _read_batch(source: Any) -> List[Call]:
    calls = []
    model = b""
    for _ in range(_COUNT.unpack(_read(source, _COUNT.size))[0]):
        kind, message_length, model_length = _HEAD.unpack(_read(source, _HEAD.size))
        message = _read(source, message_length)
        model = _read(source, model_length) or model
        if kind == _DESCRIBE:
            calls.append(Call(wire.DescribeRequest.FromString(message), None))
        else:
            calls.append(Call(wire.TrainHeader.FromString(message), model))
    return calls


def _read(source: Any, length: int) -> bytes:
    data: bytes = source.read(length)
    if len(data) < length:
        raise EOFError
    return data
