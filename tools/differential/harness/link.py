"""A connection from a node to the server that a check can watch."""

from __future__ import annotations

import contextlib
import socket
import threading
from typing import Callable


class Link(contextlib.ExitStack):
    """A TCP relay from one node to the server. ``uploaded`` counts the node's bytes, including HTTP/2's framing."""

    def __init__(self, server_port: int) -> None:
        super().__init__()
        self.uploaded = 0
        self.before_upload: Callable[[], object] = lambda: None
        self.on_upload: Callable[[bytes], object] = lambda chunk: None
        self._server_port = server_port
        self._lock = threading.Lock()
        self._listener = self.enter_context(socket.create_server(("127.0.0.1", 0)))
        self.callback(self._listener.shutdown, socket.SHUT_RDWR)  # wakes accept()
        self.address = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                node = self.enter_context(self._listener.accept()[0])
                server = self.enter_context(socket.create_connection(("127.0.0.1", self._server_port)))
                threading.Thread(target=self._copy, args=(node, server, True), daemon=True).start()
                threading.Thread(target=self._copy, args=(server, node, False), daemon=True).start()

    def _copy(self, source: socket.socket, target: socket.socket, is_upload: bool) -> None:
        with contextlib.suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for chunk in iter(lambda: source.recv(1 << 20), b""):
                if is_upload:
                    self.before_upload()
                    with self._lock:
                        self.uploaded += len(chunk)
                        self.on_upload(chunk)
                target.sendall(chunk)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)
