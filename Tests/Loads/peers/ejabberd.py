"""Three nodes of ejabberd that archive messages in one PostgreSQL, and an XMPP client."""

import base64
import contextlib
import json
import os
import pathlib
import re
import sys

from common import HOST, run
from postgres import Postgres, find_programs

from .chats import DELIVERED, READ, TYPING, ChatService, User
from .servers import NODES, free_ports, is_listening

# Debian's packages put the Erlang applications and the schema here.
APPLICATIONS = sorted(pathlib.Path("/usr/lib").glob("*/ejabberd-*/ebin"))
DRIVERS = sorted(pathlib.Path("/usr/lib/erlang/lib").glob("p1_pgsql-*"))
SCHEMA = pathlib.Path("/usr/share/ejabberd/sql/pg.sql")
PASSWORD = "bench"
OPEN_STREAM = (
    b"<stream:stream to='localhost' version='1.0' xmlns='jabber:client'"
    b" xmlns:stream='http://etherx.jabber.org/streams'>"
)
AUTHENTICATE = b"<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>%s</auth>"
BIND = b"<iq type='set' id='b'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>"
MESSAGE = b"<message to='u%d@localhost' type='chat'>%s</message>"
# A text also ends its sender's typing, as with Rookery.
TEXT = b"<body>%s</body><active xmlns='http://jabber.org/protocol/chatstates'/>"
ELEMENTS = {
    TYPING: b"<composing xmlns='http://jabber.org/protocol/chatstates'/>",
    DELIVERED: b"<received xmlns='urn:xmpp:receipts' id='m'/>",
    READ: b"<displayed xmlns='urn:xmpp:chat-markers:0' id='m'/>",
}
MEANINGS = {b"composing": TYPING, b"received": DELIVERED, b"displayed": READ}
CONTENT = re.compile(rb"<body>(\d+)|<(composing|received|displayed) ")


def is_installed() -> bool:
    return bool(APPLICATIONS and DRIVERS and SCHEMA.exists() and find_programs())


class XmppUser(User):
    def greet(self) -> None:
        credentials = base64.b64encode(f"\0u{self.number}\0{PASSWORD}".encode())
        # Each step has what the server must send, and the client's reply to it.
        self.log_in_steps = [
            (b"</stream:features>", AUTHENTICATE % credentials),
            (b"<success", OPEN_STREAM),
            (b"</stream:features>", BIND),
            (b"</iq>", b"<presence/>"),
        ]
        self.write(OPEN_STREAM)

    def tell_partner(self, content: bytes) -> None:
        element = ELEMENTS.get(content) or TEXT % content
        self.write(MESSAGE % (self.partner, element))

    def ping(self) -> None:
        self.write(b"<iq type='get' id='p' to='localhost'><ping xmlns='urn:xmpp:ping'/></iq>")

    def take_received(self) -> list[bytes]:
        if b"<failure" in self.unparsed or b"type='error'" in self.unparsed:
            sys.exit(f"ejabberd reported an error: {self.unparsed[-400:]!r}")
        if self.is_logged_in:
            found = CONTENT.findall(self.take_through_last(b"</message>"))
            return [text or MEANINGS[element] for text, element in found]
        awaited, reply = self.log_in_steps[0]
        if self.take_through_last(awaited):
            self.write(reply)
            del self.log_in_steps[0]
            self.is_logged_in = not self.log_in_steps
        return []


def erlang_command(name: str) -> list[str]:
    """Turns off the schedulers' busy waiting, which would count as work."""
    return (
        f"erl -sname {name}@localhost -noinput -start_epmd false +P 250000 +Q 65536"
        " +sbwt none +sbwtdcpu none +sbwtdio none -kernel inet_dist_use_interface {127,0,0,1}"
    ).split()


class Ejabberd(ChatService):
    def start(self, users: int) -> None:
        self.start_database()
        mapper_port, *self.ports = free_ports(1 + NODES)
        self.start_port_mapper(mapper_port)
        for node in range(NODES):
            self.start_node(node)
        self.wait_for_ports()
        name = '<<"u", (integer_to_binary(N))/binary>>'
        # Importing accounts is much faster than registering them.
        add = f'ok = ejabberd_auth_mnesia:import(<<"localhost">>, [{name}, <<"{PASSWORD}">>, 0])'
        self.call(0, f"lists, foreach, [fun(N) -> {add} end, lists:seq(0, {users - 1})]")
        for node in range(1, NODES):
            self.call(node, "ejabberd_cluster, join, ['n0@localhost']")
        self.wait_for_ports()

    def start_database(self) -> None:
        programs = find_programs() or sys.exit("PostgreSQL is not installed")
        self.database = Postgres(programs, readers=0)
        self.cleanup.enter_context(contextlib.closing(self.database))
        self.database.start()
        self.database.execute(SCHEMA.read_text())

    def start_port_mapper(self, port: int) -> None:
        """Its own epmd and cookie keep the cluster apart from other Erlang nodes of the machine."""
        cookie = self.folder / ".erlang.cookie"
        cookie.write_text(os.urandom(16).hex())
        cookie.chmod(0o400)
        self.environment = os.environ | {
            "HOME": str(self.folder),
            "ERL_LIBS": str(APPLICATIONS[-1].parents[1]),
            "ERL_EPMD_ADDRESS": HOST,
            "ERL_EPMD_PORT": str(port),
        }
        self.spawn("epmd", environment=self.environment)
        self.wait_for("epmd", lambda: is_listening(port))

    def start_node(self, node: int) -> None:
        listener = {"ip": HOST, "port": self.ports[node], "module": "ejabberd_c2s", "backlog": 4096}
        archive = {"default": "always", "db_type": "sql", "assume_mam_usage": True}
        settings = {
            "hosts": ["localhost"],
            "loglevel": "error",
            "acme": {"auto": False},
            "s2s_access": "none",
            "auth_password_format": "plain",
            "sql_type": "pgsql",
            "sql_server": HOST,
            "sql_port": self.database.port,
            "sql_database": "postgres",
            "sql_username": "postgres",
            "sql_password": self.database.password,
            "sql_pool_size": 4,
            "listen": [listener],
            "modules": {"mod_ping": {}, "mod_mam": archive},
        }
        file = self.folder / f"n{node}.yml"
        file.write_text(json.dumps(settings))
        paths = {"EJABBERD_CONFIG_PATH": str(file), "EJABBERD_LOG_PATH": f"{file}.log"}
        options = ["-mnesia", "dir", f'"{self.folder}/n{node}"', "-s", "ejabberd"]
        self.spawn(*erlang_command(f"n{node}"), *options, environment=self.environment | paths)

    def call(self, node: int, arguments: str) -> None:
        """`arguments` are the module, the function and its argument list, in Erlang."""
        script = f"ok = rpc:call('n{node}@localhost', {arguments}, 120000), halt()."
        command = [*erlang_command("control"), "-hidden", "-eval", script]
        run(*command, env=self.environment, cwd=self.folder)

    def processes(self) -> list[int]:
        server = self.database.server_process()
        workers = run("ps", "-o", "pid=", "--ppid", server).split()
        return [*super().processes(), server, *map(int, workers)]

    def connect(self, port: int, number: int) -> User:
        return XmppUser(port, number)
