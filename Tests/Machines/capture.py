"""What somebody who listens at the switch of the emulated machines gets to read."""

import base64
import collections
import socket
import struct
import threading
from typing import NamedTuple

# Source: linux/if_ether.h, linux/if_packet.h and asm-generic/socket.h.
ETH_P_ALL, SOL_PACKET, PACKET_STATISTICS, SO_RCVBUFFORCE = 3, 263, 6, 33
IPV4 = b"\x08\x00"
ETHERNET_BYTES = 14
# Source: RFC 8446 §5.1 — a record of the type "handshake", and the first byte of its version.
TLS_START = b"\x16\x03"


class Flow(NamedTuple):
    """One direction of a TCP connection."""

    source: str
    source_port: int
    target: str
    target_port: int


def spellings(secret: str) -> list[bytes]:
    """As text, in Base64 at each alignment, and as the bytes that hexadecimal digits stand for."""
    forms = [secret.encode()]
    if len(secret) == 64 and set(secret) <= set("0123456789abcdef"):
        forms.append(bytes.fromhex(secret))
    return forms + [
        base64.b64encode(form[skipped:])[:-4] for form in forms for skipped in range(3)
    ]


class Capture:
    """Records all frames in this thread's network namespace, from now until `stop`."""

    def __init__(self) -> None:
        self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL))
        self.socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 256 << 20)
        self.socket.settimeout(0.2)
        # The switch shows each frame on two of its ports.
        self.frames: dict[bytes, None] = {}
        self.streams: dict[Flow, bytes] = {}
        self.is_stopped = threading.Event()
        self.thread = threading.Thread(target=self.record, daemon=True)
        self.thread.start()

    def record(self) -> None:
        """Ends at the first pause after `stop`, so no frame stays unread."""
        while True:
            try:
                self.frames[self.socket.recv(1 << 17)] = None
            except TimeoutError:
                if self.is_stopped.is_set():
                    return

    def stop(self) -> None:
        # Nodes never pause, so let the kernel pass on nothing more: no frame has this protocol.
        self.socket.bind(("switch", 0xFFFF))
        self.is_stopped.set()
        self.thread.join()
        _, dropped = struct.unpack("II", self.socket.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))
        self.socket.close()
        assert not dropped, f"the capture has missed {dropped} frames"
        self.reassemble()

    def reassemble(self) -> None:
        """A text may be divided between two frames."""
        starts: dict[Flow, int] = {}
        streams: dict[Flow, bytearray] = collections.defaultdict(bytearray)
        for frame in self.frames:
            packet = frame[ETHERNET_BYTES:]
            if frame[12:14] != IPV4 or packet[9] != socket.IPPROTO_TCP:
                continue
            segment = packet[(packet[0] & 15) * 4 : int.from_bytes(packet[2:4])]
            source_port, target_port, sequence, _, size, flags = struct.unpack_from(
                ">HHIIBB", segment
            )
            source, target = socket.inet_ntoa(packet[12:16]), socket.inet_ntoa(packet[16:20])
            flow = Flow(source, source_port, target, target_port)
            if flags & 2:
                # SYN takes one sequence number.
                starts[flow] = sequence + 1
            elif data := segment[(size >> 4) * 4 :]:
                offset = (sequence - starts.setdefault(flow, sequence)) % 2**32
                # A keep-alive may repeat a byte from before the capture began.
                if offset < 2**31:
                    stream = streams[flow]
                    stream.extend(bytes(max(0, offset - len(stream))))
                    stream[offset : offset + len(data)] = data
        self.streams = {flow: bytes(stream) for flow, stream in streams.items()}

    def at_port(self, port: int) -> dict[Flow, bytes]:
        return {
            flow: stream
            for flow, stream in self.streams.items()
            if port in (flow.source_port, flow.target_port)
        }

    def without_tls(self, port: int) -> list[Flow]:
        streams = self.at_port(port)
        return [flow for flow, stream in streams.items() if not stream.startswith(TLS_START)]

    def found(self, secrets: dict[str, str]) -> set[str]:
        """The names of the secrets that the network has shown."""
        seen = b"".join([*self.streams.values(), *self.frames])
        return {
            name
            for name, secret in secrets.items()
            if any(form in seen for form in spellings(secret))
        }
