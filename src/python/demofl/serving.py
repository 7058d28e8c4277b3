"""Serving a trainer to the node, or a strategy to the server, on this machine."""

from __future__ import annotations

import ipaddress
import os
import signal
import stat
import sys
import threading
import time
from concurrent import futures
from typing import Iterable, Optional, Union
from urllib.parse import urlsplit

import grpc

from ._hooks import is_strategy, resolve_again
from ._service import TrainerService
from ._serving import callers
from ._serving.strategy_service import StrategyService
from ._warnings import JobWarnings, sent_to, warn
from .strategy import Strategy
from .trainer import Trainer

_THREADS = 4
_MAX_CALLS = 16
_GRACE_SECONDS = 2
_LONG_QUEUE = [("grpc.server.max_pending_requests", 1 << 20), ("grpc.server.max_pending_requests_hard_limit", 1 << 20)]


class AddressError(ValueError):
    """The address is not one that a trainer may listen on, or it is taken."""


class Server:
    """A trainer that is being served. Stop it with :meth:`stop`, or use it in a ``with`` block."""

    def __init__(self, server: grpc.Server, address: str) -> None:
        self._server = server
        self.address = address
        """What to give to ``demofl node --trainer``."""

    def stop(self) -> None:
        """Refuses new calls, gives those under way two seconds, and returns when all is closed."""
        self._server.stop(_GRACE_SECONDS).wait()

    def wait(self) -> None:
        """Returns when the server has been stopped."""
        self._server.wait_for_termination()

    def __enter__(self) -> "Server":
        return self

    def __exit__(self, *_) -> None:
        self.stop()


def start(trainer: Union[Trainer, Strategy], address: str, *, trust_users: bool = False, ignore_warnings: Iterable[str] = ()) -> Server:
    """Serves in threads of its own and returns at once.

    ``address`` is ``unix:PATH``, a socket that only this user may open, or ``http://127.0.0.1:PORT``, where port 0 takes a free one. Raises
    :class:`AddressError` for any other: who can call a trainer can see what its data teach.

    On Linux a port answers only this user's processes, and on macOS you need a socket. A socket in a folder that everyone can
    write to gives a warning. None of this applies if you ``trust_users`` of this machine.
    The trainer's warnings are issued here and passed to its node, apart from those whose codes are in ``ignore_warnings``.
    """
    issued = JobWarnings(ignore_warnings=ignore_warnings)
    if not trust_users:
        with sent_to(issued.add):
            _check_sharing(_target(address))
    if is_strategy(trainer):
        return _listen(StrategyService(trainer), address, trust_users=trust_users)
    resolve_again(trainer)
    return _listen(TrainerService(trainer, issued), address, trust_users=trust_users)


def _check_sharing(target: str) -> None:
    if sys.platform == "win32":  # a port is the only choice there
        return
    remedy = "Listen on unix:PATH in a private folder. If you trust all users, pass trust_users=True or --trust-users."
    if not target.startswith("unix:"):
        if not callers.can_identify():
            raise AddressError(f"On this system, every user could call a trainer on a port and get its unmasked updates. {remedy}")
        return
    folder = os.path.dirname(os.path.abspath(target[len("unix:"):]))
    if os.path.isdir(folder) and os.stat(folder).st_mode & stat.S_IWOTH:
        warn(
            "trainer-address-shared", folder,
            f"Every user of this machine can write to {folder}, and so can take the trainer's place there. {remedy}")


def _listen(
    service: Union[TrainerService, StrategyService], address: str, threads: Optional[int] = None, trust_users: bool = False,
) -> Server:
    """With ``threads``, any number of calls may wait for one."""
    target = _target(address)
    # A strategy's memory arrives in one message, and may be several times the size of the model.
    limits = [("grpc.max_receive_message_length", -1)] if isinstance(service, StrategyService) else []
    guard = callers.OwnUserOnly()
    is_guarded = not trust_users and not target.startswith("unix:") and callers.can_identify()
    server = grpc.server(
        futures.ThreadPoolExecutor(max_workers=threads or _THREADS, thread_name_prefix="demofl"),
        interceptors=[guard] if is_guarded else None,
        maximum_concurrent_rpcs=None if threads else _MAX_CALLS,
        # Otherwise a second trainer on the same port would silently take half of the calls.
        options=[("grpc.so_reuseport", 0), *limits, *(_LONG_QUEUE if threads else ())])
    server.add_generic_rpc_handlers(service.handlers())
    # A socket gets its permissions from the mask at its making: a moment later would be too late.
    mask = os.umask(0o177) if target.startswith("unix:") else None
    try:
        port = server.add_insecure_port(target)
    except RuntimeError:
        port = 0
    finally:
        if mask is not None:
            os.umask(mask)
    if port == 0:
        raise AddressError(f"cannot listen on {address}: it is in use, or its folder is missing or not writable")
    guard.listening = f"{target.rsplit(':', 1)[0]}:{port}"
    server.start()
    return Server(server, address if mask is not None else f"http://{guard.listening}")


def serve(trainer: Union[Trainer, Strategy], address: str, *, trust_users: bool = False, ignore_warnings: Iterable[str] = ()) -> None:
    """Serves until SIGINT or SIGTERM; prints the address when ready. For the main thread; elsewhere use :func:`start`."""
    server = start(trainer, address, trust_users=trust_users, ignore_warnings=ignore_warnings)
    ended = threading.Event()
    earlier = {number: signal.signal(number, lambda *_: ended.set()) for number in (signal.SIGINT, signal.SIGTERM)}
    try:
        print(f"strategy ready: demofl server --set strategy={server.address}" if is_strategy(trainer)
              else f"trainer ready: demofl node --trainer {server.address}", flush=True)
        # An endless wait would miss a signal that arrives just before it, or in one of gRPC's threads.
        while not ended.is_set():
            time.sleep(0.1)
    finally:
        for number, handler in earlier.items():
            signal.signal(number, handler)
        server.stop()


def _target(address: str) -> str:
    if address.startswith("unix:") and len(address) > len("unix:"):
        return "unix:" + os.path.expanduser(address[len("unix:"):])
    parts = urlsplit(address)
    try:
        host = "127.0.0.1" if parts.hostname == "localhost" else parts.hostname or ""
        local, port = ipaddress.ip_address(host).is_loopback, parts.port
    except ValueError:
        local, port = False, None
    if parts.scheme != "http" or not local or port is None or parts.path not in ("", "/"):
        raise AddressError(f"'{address}' is not an address for a trainer; use unix:PATH or http://127.0.0.1:PORT")
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
