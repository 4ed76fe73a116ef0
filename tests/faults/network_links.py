"""Network links between users, processes and stores, each of which can be cut."""

import asyncio
import threading
from collections.abc import Callable
from contextlib import suppress

from tests.faults.plan import LINKS

PIECE_BYTES = 1 << 16


class Line:
    """A port that passes everything on to another, until something goes wrong on the way."""

    def __init__(self, port_behind: int) -> None:
        self.port = 0
        self._behind = port_behind
        self._is_cut = False
        self._forth = asyncio.Event()
        self._back = asyncio.Event()
        self._open: set[asyncio.StreamWriter] = set()
        self.reconnect()

    async def listen(self) -> None:
        """Take a free port and keep it."""
        server = await asyncio.start_server(self._meet, "127.0.0.1", 0)
        self.port = server.sockets[0].getsockname()[1]

    def cut(self) -> None:
        """Break what is connected and let nobody connect."""
        self._is_cut = True
        for writer in self._open:
            writer.transport.abort()

    def hang(self) -> None:
        """Everything waits, in both directions."""
        self._forth.clear()
        self._back.clear()

    def deafen(self) -> None:
        """Requests arrive, and their answers never come back."""
        self._back.clear()

    def reconnect(self) -> None:
        self._is_cut = False
        self._forth.set()
        self._back.set()

    async def _meet(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        if self._is_cut:
            writer.transport.abort()
            return
        try:
            there, behind = await asyncio.open_connection("127.0.0.1", self._behind)
        except OSError:
            writer.transport.abort()
            return
        self._open |= {writer, behind}
        try:
            await asyncio.gather(_pass_on(reader, behind, self._forth), _pass_on(there, writer, self._back))
        finally:
            self._open -= {writer, behind}


async def _pass_on(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, passes: asyncio.Event) -> None:
    """Forward data until either end disconnects, then close the other end."""
    with suppress(OSError):
        while piece := await reader.read(PIECE_BYTES):
            await passes.wait()
            writer.write(piece)
            await writer.drain()
    writer.close()


class Lines:
    """All links, served by their own thread."""

    def __init__(self, ports: dict[str, int]) -> None:
        self._loop = asyncio.new_event_loop()
        threading.Thread(target=self._loop.run_forever, daemon=True).start()
        self._lines = {name: Line(ports[name.partition(">")[2]]) for name in LINKS}
        for line in self._lines.values():
            asyncio.run_coroutine_threadsafe(line.listen(), self._loop).result()

    def port(self, who: str, whom: str) -> int:
        return self._lines[f"{who}>{whom}"].port

    def do(self, name: str, what: Callable[[Line], None]) -> None:
        self._loop.call_soon_threadsafe(what, self._lines[name])
