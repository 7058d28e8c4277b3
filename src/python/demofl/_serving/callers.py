"""Keeps other users of the machine away from a trainer or strategy on a loopback port, by Linux's tables of sockets (proc_net(5))."""

from __future__ import annotations

import ipaddress
import os
import struct
from typing import Any, Callable, Iterable, Iterator, Tuple
from urllib.parse import unquote

import grpc

_TABLES = ("/proc/net/tcp", "/proc/net/tcp6")
_ATTEMPTS = 3  # a table that changes while it is read can skip a row
_USER = 7
_INODE = 9

_REFUSAL = "it answers only the user who has started it; run both as one user, or pass trust_users=True or --trust-users"


def can_identify() -> bool:
    """Whether this system says which user has a connection."""
    return os.path.exists(_TABLES[0])


class OwnUserOnly(grpc.ServerInterceptor):
    """Refuses every call that does not come from a process of this user."""

    def __init__(self) -> None:
        self.listening = ""
        """HOST:PORT, set before the server starts."""

    def intercept_service(self, continuation: Callable[[Any], Any], handler_call_details: Any) -> Any:
        handler = continuation(handler_call_details)
        if handler is None:
            return None
        kind = "_".join("stream" if streams else "unary" for streams in (handler.request_streaming, handler.response_streaming))

        def guarded(request: Any, context: grpc.ServicerContext) -> Any:
            caller = unquote(context.peer()).partition(":")[2]
            if not any(os.geteuid() in users_of(caller, self.listening, _rows()) for _ in range(_ATTEMPTS)):
                context.abort(grpc.StatusCode.PERMISSION_DENIED, _REFUSAL)
            return getattr(handler, kind)(request, context)

        return getattr(grpc, f"{kind}_rpc_method_handler")(guarded, handler.request_deserializer, handler.response_serializer)


def users_of(caller: str, listening: str, rows: Iterable[str]) -> Iterator[int]:
    """The user of the socket that leads from one HOST:PORT to the other, if the rows have it."""
    ends = [_written(caller), _written(listening)]
    port = f":{ends[0][1]:04X} "
    for columns in (row.split() for row in rows if port in row):
        # A socket that its process has closed has no inode, and can appear as root's.
        if columns[_INODE] != "0" and [_listed(columns[1]), _listed(columns[2])] == ends:
            yield int(columns[_USER])


def _rows() -> Iterator[str]:
    for path in filter(os.path.exists, _TABLES):
        with open(path, encoding="ascii") as table:
            yield from table


def _written(end: str) -> Tuple[Any, int]:
    host, _, port = end.rpartition(":")
    return _unmapped(ipaddress.ip_address(host.strip("[]"))), int(port)


def _listed(end: str) -> Tuple[Any, int]:
    """A table has hexadecimal digits, and the address as 32-bit words in the machine's byte order."""
    host, _, port = end.partition(":")
    packed = b"".join(struct.pack("=I", int(host[i:i + 8], 16)) for i in range(0, len(host), 8))
    return _unmapped(ipaddress.ip_address(packed)), int(port, 16)


def _unmapped(address: Any) -> Any:
    return getattr(address, "ipv4_mapped", None) or address
