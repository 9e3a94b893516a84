"""A relay that makes a node look like one of a later release."""

import contextlib
import json
import socket
import socketserver
import struct
import threading


def encode(frame):
    text = json.dumps(frame).encode()
    length = bytes([len(text)]) if len(text) < 126 else struct.pack(">BH", 126, len(text))
    return b"\x81" + length + text


def renew(frame):
    """Pins become an unknown kind, and `not_allowed` an unknown code. An unknown frame follows."""
    for entry in [frame, *frame.get("entries", [])]:
        entry["colour"] = "red"
        if entry.get("kind") == "pin":
            entry["kind"] = "poll"
    if frame.get("code") == "not_allowed":
        frame["code"] = "not_today"
    return encode(frame) + encode({"op": "weather", "chat": [1]})


class Relay(socketserver.BaseRequestHandler):
    def handle(self):
        # Either side may go away at any time, which ends the other.
        with contextlib.suppress(OSError), socket.create_connection(self.server.node) as node:
            threading.Thread(target=self.pass_requests, args=[node], daemon=True).start()
            with node.makefile("rb") as answers:
                self.pass_answers(answers)

    def pass_requests(self, node):
        with contextlib.suppress(OSError):
            while data := self.request.recv(65536):
                node.sendall(data)
            node.shutdown(socket.SHUT_RDWR)

    def pass_answers(self, answers):
        """Passes HTTP answers on as they are, until one of them begins a WebSocket."""
        while status := answers.readline():
            head, length = status, 0
            while (line := answers.readline()).strip():
                head += line
                if line.lower().startswith(b"content-length:"):
                    length = int(line.partition(b":")[2])
            self.request.sendall(head + line + answers.read(length))
            if b" 101 " in status:
                self.pass_frames(answers)

    def pass_frames(self, answers):
        while len(head := answers.read(2)) == 2:
            extension = answers.read({126: 2, 127: 8}.get(head[1], 0))
            payload = answers.read(int.from_bytes(extension) if extension else head[1])
            is_text = head[0] == 0x81
            self.request.sendall(renew(json.loads(payload)) if is_text else head + payload)


@contextlib.contextmanager
def newer_node(address):
    """Yields the address of a relay to the node at `address`."""
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay) as server:
        server.node, server.daemon_threads = address, True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()
