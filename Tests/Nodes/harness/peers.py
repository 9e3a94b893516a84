"""The peer protocol, as far as the fuzzer needs it to take the place of a node."""

import contextlib
import hmac
import select
import socket
import ssl
import struct
import threading

# See `PeerFrame`: magic, format, kind, payload bytes, checksum, sender, receiver, and two more.
HEADER = struct.Struct("<4sBB2xIIQQ16x")
HELLO, PROOF, WELCOME, SECTIONS = 1, 3, 4, 5


def crc_of_byte(crc):
    for _ in range(8):
        crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc


CRC_TABLE = [crc_of_byte(byte) for byte in range(256)]


def with_payload(frame, payload):
    """The header of `frame` with another payload, and the right length and CRC32C."""
    head, tail, crc = frame[:8] + struct.pack("<I", len(payload)), frame[16:48] + payload, 2**32 - 1
    for byte in head + tail:
        crc = CRC_TABLE[crc & 255 ^ byte] ^ crc >> 8
    return head + struct.pack("<I", crc ^ 2**32 - 1) + tail


def read_frame(stream):
    """Empty at the end of the stream."""
    header = stream.read(HEADER.size)
    if len(header) < HEADER.size:
        return b""
    size = HEADER.unpack(header)[3]
    payload = stream.read(size)
    return header + payload if len(payload) == size else b""


def sections(frame):
    """The kind, group and body of each."""
    offset = HEADER.size + 4
    while offset < len(frame):
        kind, group, size = struct.unpack_from("<BII", frame, offset)
        offset += 9 + size
        yield kind, group, frame[offset - size:offset]


def section_list(kind, group, body):
    return struct.pack("<IBII", 1, kind, group, len(body)) + body


def prove(connection, hello, secret):
    """Greets as the node that has sent `hello`. Returns whether the other side welcomes it."""
    with connection.makefile("rb") as stream:
        connection.sendall(hello)
        challenge = read_frame(stream)
        if not challenge:
            return False
        _, version, _, _, _, acceptor, dialer = HEADER.unpack_from(challenge)
        label, nonce = b"rookery peer greeting 1", hello[63:79]
        # The challenge ends with the cluster's id, which a proof must have too.
        cluster_id = challenge[100:]
        transcript = (struct.pack("<I", len(label)) + label + b"\1" + hello[56:61]
                      + struct.pack("<QQ", dialer, acceptor) + nonce + challenge[48:64])
        proof = nonce + struct.pack("<I", 32) + hmac.digest(secret, transcript + cluster_id, "sha256")
        header = HEADER.pack(b"RKRY", version, PROOF, 0, 0, dialer, acceptor)
        connection.sendall(with_payload(header, proof + cluster_id))
        return read_frame(stream)[5:6] == bytes([WELCOME])


class Recorder(contextlib.AbstractContextManager):
    """Passes connections on to `target`. `streams` has what each dialer has sent, decrypted."""

    def __init__(self, target, keys):
        self.keys = keys
        self.target, self.streams, self.has_connection = target, [], threading.Event()
        self.server = socket.create_server((target[0], 0))
        self.port = self.server.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def __exit__(self, *_):
        self.server.shutdown(socket.SHUT_RDWR)
        self.server.close()

    def accept(self):
        # Ends with the server.
        with contextlib.suppress(OSError):
            while dialer := self.server.accept()[0]:
                self.has_connection.set()
                threading.Thread(target=self.pass_on, args=[dialer], daemon=True).start()

    def pass_on(self, dialer):
        stream = bytearray()
        self.streams.append(stream)
        # The dialer sees a broken connection and dials again.
        with contextlib.suppress(OSError), self.keys.accept(dialer) as dialer:
            with self.keys.connect(self.target) as acceptor:
                while True:
                    for source in select.select([dialer, acceptor], [], [])[0]:
                        data = read_ready(source)
                        if source is dialer:
                            stream += data
                        (acceptor if source is dialer else dialer).sendall(data)


def read_ready(connection):
    """Empty if only a part of a TLS record has come, or a record without data."""
    connection.setblocking(False)
    try:
        data = connection.recv(65536)
    except ssl.SSLWantReadError:
        return b""
    finally:
        connection.setblocking(True)
    if not data:
        raise ConnectionResetError
    return data
