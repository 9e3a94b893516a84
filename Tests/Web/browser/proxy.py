"""A reverse proxy that serves one node below a path, and breaks the network on request."""

import asyncio
import contextlib
import re
import threading

from .settings import SERVES_SOURCES
from .sources import source_of, with_source

PREFIX = "/team/chat"
LOOP = asyncio.new_event_loop()
threading.Thread(target=LOOP.run_forever, daemon=True).start()


def run(coroutine):
    return asyncio.run_coroutine_threadsafe(coroutine, LOOP).result()


def response(status, content_type="text/plain", body=b""):
    head = f"HTTP/1.1 {status}\r\nContent-Type: {content_type}\r\nContent-Length: {len(body)}"
    return f"{head}\r\nConnection: close\r\n\r\n".encode() + body


class Proxy:
    def __init__(self, node_port, accepting=None, dialing=None):
        """`accepting` and `dialing` are the TLS contexts of its two sides."""
        self.node_port, self.dialing = node_port, dialing
        self.connections = {}
        self.sockets = set()
        self.repair()
        self.server = run(asyncio.start_server(self._serve, "127.0.0.1", 0, ssl=accepting))
        self.origin = f"http://127.0.0.1:{self.server.sockets[0].getsockname()[1]}"
        self.url = self.origin + PREFIX

    def repair(self):
        self.is_down = False
        self.blocks_sockets = False
        self.drops_answers = False
        self.cuts_answer_after = None  # bytes of the next answer that is longer
        self.delay_seconds = 0  # in each direction
        self.pages = {}  # pages and scripts that the proxy serves itself, by path
        self.paths = []
        self.bytes_served = 0

    def cut(self):
        """Ends all open connections."""

        async def abort():
            for writer in self.connections:
                writer.transport.abort()

        run(abort())

    async def _serve(self, reader, writer):
        self.connections[writer] = asyncio.current_task()
        # A browser or node that goes away ends the connection on the other side too.
        with contextlib.suppress(OSError, asyncio.IncompleteReadError), contextlib.closing(writer):
            head = (await reader.readuntil(b"\r\n\r\n")).decode()
            if not self.is_down:
                await self._route(head, reader, writer)
        del self.connections[writer]
        self.sockets.discard(writer)

    async def _route(self, head, reader, writer):
        target = head.split(" ")[1]
        path = target.removeprefix(PREFIX)
        self.paths.append(path)
        is_socket = path == "/v1/socket"
        if not is_socket:
            # With one request for each connection, only the first line needs a new path.
            head = re.sub(r"(?im)^Connection:[^\r]*", "Connection: close", head)
        if target in self.pages:
            content_type = "text/javascript" if target.endswith(".js") else "text/html"
            writer.write(response("200 OK", content_type, self.pages[target].encode()))
        elif path == target or (is_socket and self.blocks_sockets):
            writer.write(response("403 Forbidden"))
        elif SERVES_SOURCES and (source := source_of(path)):
            await self._serve_source(head.replace(PREFIX, "", 1), source, writer)
        else:
            if is_socket:
                self.sockets.add(writer)
            await self._forward(head.replace(PREFIX, "", 1), reader, writer)

    async def _serve_source(self, head, source, writer):
        # Files of one type have the same headers, and the node may be older than one of them.
        head = re.sub(r"^GET /[\w/]+\.js\S*", "GET /client.js", head)
        head = re.sub(r"^GET /[\w/]+\.css\S*", "GET /style.css", head)
        node_reader, node_writer = await asyncio.open_connection("127.0.0.1", self.node_port)
        with contextlib.closing(node_writer):
            node_writer.write(head.encode())
            answer = with_source(await node_reader.readuntil(b"\r\n\r\n"), source)
        self.bytes_served += len(answer)
        writer.write(answer)

    async def _forward(self, head, reader, writer):
        # The TCP handshake takes a round trip, and the request half of one.
        await asyncio.sleep(3 * self.delay_seconds)
        node_reader, node_writer = await asyncio.open_connection(
            "127.0.0.1", self.node_port, ssl=self.dialing
        )
        node_writer.write(head.encode())
        await asyncio.gather(
            self._pipe(reader, node_writer, is_answer=False),
            self._pipe(node_reader, writer, is_answer=True),
        )

    async def _read(self, reader):
        return await reader.read(1 << 16)

    async def _pipe(self, reader, writer, is_answer):
        def write(data):
            if not writer.is_closing():
                writer.write(data)

        with contextlib.suppress(OSError), contextlib.closing(writer):
            count = 0
            while data := await self._read(reader):
                count += len(data)
                if is_answer and count > (self.cuts_answer_after or count):
                    self.cuts_answer_after = None
                    break
                self.bytes_served += len(data) if is_answer else 0
                if not (is_answer and self.drops_answers):
                    LOOP.call_later(self.delay_seconds, write, data)
            await asyncio.sleep(self.delay_seconds + 0.001)
