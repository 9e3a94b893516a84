"""A link between two nodes that a check can delay, cut or alter."""

import asyncio
import contextlib

from harness import keyed, peers, places

from .proxy import LOOP, Proxy


class PeerLink(Proxy):
    """Stands between n1, which dials, and `node`. Create it before n1 starts."""

    def __init__(self, cluster: places.Cluster, node: int) -> None:
        keys = keyed.Keys(cluster, "cluster")
        super().__init__(cluster.nodes[node]["peerPort"], keys.server, keys.client)
        # Old and new bytes in the frames, of equal length.
        self.replacement: tuple[bytes, bytes] | None = None
        nodes = list(cluster.nodes)
        nodes[node] = nodes[node] | {"peerPort": self.server.sockets[0].getsockname()[1]}
        cluster.give_settings(0, cluster.settings | {"nodes": nodes})
        cluster.callback(LOOP.call_soon_threadsafe, self.server.close)

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.connections[writer] = asyncio.current_task()
        # If the node is not up, n1 sees a closed connection and dials again.
        with contextlib.suppress(OSError), contextlib.closing(writer):
            if not self.is_down:
                await self._forward("", reader, writer)
        del self.connections[writer]

    async def _read(self, reader: asyncio.StreamReader) -> bytes:
        try:
            header = await reader.readexactly(peers.HEADER.size)
            payload = await reader.readexactly(peers.HEADER.unpack(header)[3])
        except asyncio.IncompleteReadError:
            return b""
        if self.replacement and self.replacement[0] in payload:
            return peers.with_payload(header, payload.replace(*self.replacement))
        return header + payload
