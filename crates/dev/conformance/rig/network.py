"""The network between the servers of a cluster: proxies that delay what passes, and can be cut."""

import asyncio
import contextlib
import functools
import threading
import time
from collections.abc import Callable

HOST = "127.0.0.1"
# A server that tells its peers its own port listens here, and its proxy on the same port of `HOST`.
HIDDEN_HOST = "127.0.0.2"

# The two ends of a link, in any order.
Link = frozenset[str | None]


class Network:
    """A cut holds bytes back until it heals, as TCP does. What is on the wire arrives, even if its sender dies."""

    def __init__(self, delay_s: float, owner_of: Callable[[int], str | None]) -> None:
        self.cut: set[Link] = set()
        self.slower_s: dict[Link, float] = {}
        self._delay_s = delay_s
        self._owner_of = owner_of
        self._loop = asyncio.new_event_loop()
        # The loop itself holds its tasks only weakly.
        self._tasks: set[asyncio.Task[None] | None] = set()
        threading.Thread(target=self._loop.run_forever, daemon=True).start()

    def proxy(self, target: str, port: int, source: str | None = None) -> int:
        """Opens a way to the port of `target`, and returns its own port. Without `source`, any server may use it."""
        return self._listen(0, target, (HOST, port), source)

    def stand_before(self, target: str, port: int) -> None:
        """Opens a way from a port of `HOST` to the same port of `HIDDEN_HOST`."""
        self._listen(port, target, (HIDDEN_HOST, port), None)

    def _listen(self, port: int, target: str, address: tuple[str, int], source: str | None) -> int:
        serve = functools.partial(self._serve, target, address, source)
        server = asyncio.run_coroutine_threadsafe(asyncio.start_server(serve, HOST, port), self._loop).result()
        return server.sockets[0].getsockname()[1]

    async def _serve(
        self,
        target: str,
        address: tuple[str, int],
        source: str | None,
        reader: asyncio.StreamReader,
        writer: asyncio.StreamWriter,
    ) -> None:
        self._tasks.add(asyncio.current_task())
        peer_port = writer.get_extra_info("peername")[1]

        # To find the owner of a connection is slow, and it matters only once links differ.
        @functools.cache
        def ends() -> Link:
            return frozenset((source or self._owner_of(peer_port), target))

        try:
            far_reader, far_writer = await asyncio.open_connection(*address)
        except OSError:
            # A refusal has to travel, too.
            await asyncio.sleep(2 * self._delay_s)
            writer.close()
        else:
            # A hidden server reaches itself through its proxy, too.
            delay_s = 0 if address[0] == HIDDEN_HOST and len(ends()) == 1 else self._delay_s
            await asyncio.gather(
                self._carry(reader, far_writer, ends, delay_s), self._carry(far_reader, writer, ends, delay_s)
            )
        self._tasks.discard(asyncio.current_task())

    async def _carry(
        self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, ends: Callable[[], Link], delay_s: float
    ) -> None:
        wire: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue()

        async def send() -> None:
            while True:
                data = b""
                with contextlib.suppress(OSError):
                    data = await reader.read(1 << 16)
                while self.cut and ends() in self.cut:
                    await asyncio.sleep(0.1)
                slower_s = self.slower_s.get(ends(), 0) if self.slower_s else 0
                wire.put_nowait((time.monotonic() + delay_s + slower_s, data))
                if not data:
                    return

        async def deliver() -> None:
            while True:
                due, data = await wire.get()
                await asyncio.sleep(due - time.monotonic())
                if not data:
                    return writer.close()
                if not writer.is_closing():
                    writer.write(data)

        await asyncio.gather(send(), deliver())
