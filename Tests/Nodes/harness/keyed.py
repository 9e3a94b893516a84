"""TLS with the pre-shared keys of nodes and `clusterctl`, for tests that take their place.

The module `ssl` has pre-shared keys only from Python 3.13 on. So these contexts get their callbacks
from OpenSSL directly, and are ordinary contexts in all else.
"""

import _ssl
import ctypes
import hmac
import socket
import ssl
import sys
from typing import Any

from .nodes import Cluster

# The library that `ssl` itself uses.
OPENSSL = ctypes.CDLL(getattr(_ssl, "__file__", None))
POINTER, SIZE = ctypes.c_void_p, ctypes.c_uint
ClientCallback = ctypes.CFUNCTYPE(SIZE, POINTER, ctypes.c_char_p, POINTER, SIZE, POINTER, SIZE)
ServerCallback = ctypes.CFUNCTYPE(SIZE, POINTER, ctypes.c_char_p, POINTER, SIZE)


def key(cluster: Cluster, identity: str) -> bytes:
    """The identities are the names of the secrets `cluster` and `admin`."""
    digits = (cluster.secrets / identity).read_text().strip()
    # The admin token counts as the text that a request has.
    secret = digits.encode() if identity == "admin" else bytes.fromhex(digits)
    return hmac.digest(secret, b"rookery tls 1", "sha256")


def keyed_context(protocol: Any, setter: str, callback: Any) -> ssl.SSLContext:
    context = ssl.SSLContext(protocol)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    # In CPython, the `SSL_CTX *` is the first field of the object.
    assert sys.implementation.name == "cpython"
    native = POINTER.from_address(id(context) + object.__basicsize__)
    assert OPENSSL.SSL_CTX_set_ciphersuites(native, b"TLS_AES_128_GCM_SHA256") == 1
    # With the id context that `ssl` sets, a client takes the key for a foreign session.
    assert OPENSSL.SSL_CTX_set_session_id_context(native, b"", 0) == 1
    getattr(OPENSSL, setter)(native, callback)
    # The callback must live as long as the context.
    vars(context)["callback"] = callback
    return context


def client(identity: str, psk: bytes) -> ssl.SSLContext:
    """It trusts no certificate, so a handshake succeeds only if the server has the key."""
    name = identity.encode() + b"\0"

    def offer(_ssl: int, _hint: bytes, name_out: int, _: int, key_out: int, __: int) -> int:
        ctypes.memmove(name_out, name, len(name))
        ctypes.memmove(key_out, psk, len(psk))
        return len(psk)

    setter = "SSL_CTX_set_psk_client_callback"
    context = keyed_context(ssl.PROTOCOL_TLS_CLIENT, setter, ClientCallback(offer))
    context.check_hostname = False
    return context


def server(identity: str, psk: bytes) -> ssl.SSLContext:
    def find(_ssl: int, name: bytes, key_out: int, _: int) -> int:
        if name != identity.encode():
            return 0
        ctypes.memmove(key_out, psk, len(psk))
        return len(psk)

    setter = "SSL_CTX_set_psk_server_callback"
    context = keyed_context(ssl.PROTOCOL_TLS_SERVER, setter, ServerCallback(find))
    context.num_tickets = 0
    return context


class Keys:
    """The contexts for both ends of a connection with one of a cluster's secrets."""

    def __init__(self, cluster: Cluster, identity: str) -> None:
        psk = key(cluster, identity)
        self.client, self.server = client(identity, psk), server(identity, psk)

    def connect(self, address: tuple[str, int]) -> ssl.SSLSocket:
        connection = socket.create_connection(address, timeout=60)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self.client.wrap_socket(connection)

    def accept(self, connection: socket.socket) -> ssl.SSLSocket:
        return self.server.wrap_socket(connection, server_side=True)

    def client_hello(self) -> bytes:
        """The first bytes that a client with this key sends."""
        sent = ssl.MemoryBIO()
        try:
            self.client.wrap_bio(ssl.MemoryBIO(), sent).do_handshake()
        except ssl.SSLWantReadError:
            return sent.read()
        raise AssertionError("a handshake has ended without a server")
