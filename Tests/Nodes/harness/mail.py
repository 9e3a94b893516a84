"""An SMTP server (aiosmtpd) with TLS and a log-in, and a cluster that sends to it."""

import asyncio
import email
import email.policy
import logging
import os
import queue
import re
import ssl
import sys
import threading
import unittest
from dataclasses import dataclass
from email.message import EmailMessage
from pathlib import Path
from typing import Any, Self

from .nodes import ROOT, Cluster

sys.path.insert(0, str(ROOT / ".build/python"))
try:
    from aiosmtpd.smtp import SMTP, AuthResult, Envelope, LoginPassword, Session
except ModuleNotFoundError as failure:
    raise unittest.SkipTest(f"needs {failure.name}: run scripts/test packages") from failure

SENDER, USER, SECRET = "chat@rookery.example", "postmaster", "open sesame 4711"
# aiosmtpd warns of its own deprecated attribute at each log-in.
logging.getLogger("mail.log").setLevel(logging.ERROR)


@dataclass
class Mail:
    """A mail as it has arrived, with its envelope."""

    sender: str
    recipients: list[str]
    options: list[str]
    content: bytes
    greeting: str

    @property
    def message(self) -> EmailMessage:
        return email.message_from_bytes(self.content, policy=email.policy.SMTPUTF8)

    @property
    def text(self) -> str:
        return self.message.get_content()

    @property
    def link(self) -> str:
        [link] = re.findall(r"^https?://\S+", self.text, re.MULTILINE)
        return link


class MailServer:
    """Listens on loopback, and takes mail only over TLS and after a log-in.

    `reply` answers each mail, with `{text}` for the mail's text. With None the server hangs.
    """

    def __init__(self, certificate: Path, key: Path, scheme: str = "smtps") -> None:
        self.reply: str | None = "250 OK"
        self.scheme = scheme
        # The mails that it has accepted, and the others.
        self.accepted: queue.Queue[Mail] = queue.Queue()
        self.refused: queue.Queue[Mail] = queue.Queue()
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(certificate, key)
        self.ready = threading.Event()
        self.thread = threading.Thread(target=lambda: asyncio.run(self.serve()), daemon=True)

    def __enter__(self) -> Self:
        self.thread.start()
        assert self.ready.wait(60), "the mail server has not started"
        return self

    def __exit__(self, *details: object) -> None:
        self.loop.call_soon_threadsafe(self.ended.set)
        self.thread.join()

    @property
    def settings(self) -> dict[str, str]:
        """The section `mail` of a configuration."""
        return {"url": f"{self.scheme}://127.0.0.1:{self.port}", "from": SENDER, "user": USER}

    def next(self, recipient: str, subject: str = "") -> Mail:
        """Waits for a mail to `recipient` with this in its subject, and drops those before it."""
        while True:
            mail = self.accepted.get(timeout=60)
            if mail.recipients == [recipient] and subject in mail.message["Subject"]:
                return mail

    async def serve(self) -> None:
        self.loop, self.ended = asyncio.get_running_loop(), asyncio.Event()
        tls = self.tls if self.scheme == "smtps" else None
        server = await self.loop.create_server(self.new_session, "127.0.0.1", 0, ssl=tls)
        self.port: int = server.sockets[0].getsockname()[1]
        self.ready.set()
        await self.ended.wait()
        server.close()

    def new_session(self) -> SMTP:
        # aiosmtpd knows of TLS only if it has begun it itself.
        upgrades = self.scheme == "smtp"
        return SMTP(
            self,
            hostname="mail.example",
            enable_SMTPUTF8=True,
            tls_context=self.tls if upgrades else None,
            require_starttls=upgrades,
            auth_require_tls=upgrades,
            authenticator=self.authenticate,
        )

    def authenticate(self, *arguments: Any) -> AuthResult:
        is_right = arguments[-1] == LoginPassword(USER.encode(), SECRET.encode())
        return AuthResult(success=is_right, handled=False)

    async def handle_DATA(self, server: SMTP, session: Session, envelope: Envelope) -> str:
        if not session.authenticated:
            return "530 5.7.0 Authentication required"
        mail = Mail(
            envelope.mail_from,
            envelope.rcpt_tos,
            envelope.mail_options,
            envelope.content,
            session.host_name,
        )
        reply = self.reply
        (self.accepted if reply and reply.startswith("2") else self.refused).put(mail)
        if reply is None:
            await self.ended.wait()
            return "421 Closing"
        return reply.format(text=" ".join(mail.text.split()))


def serve_mail(cluster: Cluster, scheme: str = "smtps") -> MailServer:
    """Gives `cluster` a mail server. Its nodes must trust `mail-ca.pem` in its folder."""
    cluster.make_certificate("mail-ca")
    signed = "-CA mail-ca.pem -CAkey mail-ca.key -addext subjectAltName=IP:127.0.0.1"
    cluster.make_certificate("mail", signed)
    server = MailServer(cluster.folder / "mail.pem", cluster.folder / "mail.key", scheme)
    cluster.enter_context(server)
    cluster.settings["mail"] = server.settings
    cluster.save()
    (cluster.secrets / "mail").touch(0o600)
    (cluster.secrets / "mail").write_text(SECRET + "\n")
    return server


class MailCluster(Cluster):
    """Its nodes send to `mail`."""

    def __init__(self, size: int = 1, **sections: Any) -> None:
        super().__init__(size, **sections)
        self.mail = serve_mail(self)

    def environment(self, node: int) -> dict[str, str]:
        return os.environ | {"SSL_CERT_FILE": str(self.folder / "mail-ca.pem")}
