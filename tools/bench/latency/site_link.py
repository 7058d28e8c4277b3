"""A site's link to the server: a proxy on loopback with a delay, and with rates that all the site's connections share.

It ends TCP on both sides, so it shows round trips, bytes and HTTP/2 windows, but neither TCP's own limits nor its headers.
"""

import asyncio
import contextlib
import math
import time

READ_BYTES = 1 << 18
BUFFER_SECONDS = 0.03
BYTES_PER_MEGABIT = 125_000


class Direction:
    def __init__(self, megabits):
        self.rate = megabits * BYTES_PER_MEGABIT
        self.delay = 0.0
        self.total = 0
        self.breaks_at = math.inf
        self._free_at = 0.0
        self._arrivals = []

    def between(self, begin, end):
        """The time and length of each piece that arrived in an interval."""
        return [(when, length) for when, length in self._arrivals if begin < when <= end]

    async def carry(self, reader, writer):
        in_flight = asyncio.Queue()
        delivery = asyncio.create_task(self._deliver(in_flight, writer))
        with contextlib.suppress(ConnectionError):
            while self.total < self.breaks_at:
                data = await reader.read(READ_BYTES)
                if not data:
                    break
                self.total += len(data)
                self._free_at = max(self._free_at, time.monotonic()) + len(data) / self.rate
                in_flight.put_nowait((self._free_at + self.delay, data))
                await asyncio.sleep(self._free_at - time.monotonic() - BUFFER_SECONDS)
        in_flight.put_nowait((0, b""))
        await delivery

    async def _deliver(self, in_flight, writer):
        with contextlib.suppress(ConnectionError), contextlib.closing(writer):
            while True:
                due, data = await in_flight.get()
                if not data:
                    return
                await asyncio.sleep(due - time.monotonic())
                self._arrivals.append((time.monotonic(), len(data)))
                writer.write(data)
                await writer.drain()


class SiteLink:
    """The round trip is in seconds, and the rates are in Mbit/s."""

    def __init__(self, round_trip, up=math.inf, down=math.inf):
        self.up = Direction(up)
        self.down = Direction(down)
        self._sockets = []
        self.set_round_trip(round_trip)

    def set_round_trip(self, seconds):
        self.up.delay = seconds / 2
        self.down.delay = seconds / 2

    def break_after(self, length):
        """Closes the link for good once the site has sent so many more bytes."""
        self.up.breaks_at = self.up.total + length

    async def open(self, server_port):
        """Returns the port to which the site connects."""
        async def send(reader, writer):
            await self.up.carry(reader, writer)
            if self.up.total >= self.up.breaks_at:
                self.close()

        async def connect(reader, writer):
            with contextlib.suppress(ConnectionError, asyncio.CancelledError), contextlib.closing(writer):
                far_reader, far_writer = await asyncio.open_connection("127.0.0.1", server_port, limit=READ_BYTES)
                self._sockets += [writer, far_writer]
                await asyncio.gather(send(reader, far_writer), self.down.carry(far_reader, writer))

        listener = await asyncio.start_server(connect, "127.0.0.1", 0, limit=READ_BYTES)
        self._sockets.append(listener)
        return listener.sockets[0].getsockname()[1]

    def close(self):
        for socket in self._sockets:
            socket.close()
