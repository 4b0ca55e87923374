"""An SMTP server on loopback. Prints "ready", then each message as one line of JSON, as Python's parser reads it.

The local part of the recipient chooses a fault: `gone` is refused, `grey` is deferred once, and the first message to
`silent` is taken without an answer.
"""

import argparse
import asyncio
import base64
import email.policy
import json
import logging
import ssl
import time
from typing import Any

from aiosmtpd.smtp import SMTP, AuthResult, Envelope, Session

parser = argparse.ArgumentParser()
parser.add_argument("port", type=int)
parser.add_argument("--tls", choices=["starttls", "implicit"])
parser.add_argument("--certificates", help="folder with tls.crt and tls.key")
parser.add_argument("--password")
parser.add_argument("--ascii-only", action="store_true")
parser.add_argument("--refuse", help="the answer to all content, or with 454 to all recipients")
parser.add_argument("--rate", type=int, help="throttles the messages beyond so many in any second")
settings = parser.parse_args()


def describe_message(envelope: Envelope) -> dict[str, Any]:
    message = email.message_from_string(envelope.original_content.decode(), policy=email.policy.SMTPUTF8)
    parts = {part.get_filename() or part.get_content_subtype(): part for part in message.walk()}
    files = {name: part.get_payload(decode=True) for name, part in parts.items() if part.get_filename()}
    return {
        "recipients": envelope.rcpt_tos,
        "headers": {name.lower(): str(value) for name, value in message.items()},
        "text": parts["plain"].get_content().replace("\r\n", "\n"),
        "html": parts["html"].get_content(),
        "pictures": {
            part["content-id"]: base64.b64encode(part.get_content()).decode()
            for part in message.walk()
            if part["content-id"]
        },
        "files": {name: base64.b64encode(content).decode() for name, content in files.items()},
    }


class Handler:
    def __init__(self) -> None:
        self.faulted: set[str] = set()
        self.accepted_at: list[float] = []
        self.peers: set[Any] = set()
        self.uploads = 0

    def is_first(self, address: str, local_part: str) -> bool:
        if not address.startswith(f"{local_part}@") or address in self.faulted:
            return False
        self.faulted.add(address)
        return True

    async def handle_RCPT(self, _server: SMTP, _session: Session, envelope: Envelope, address: str, _: Any) -> str:  # noqa: N802
        if settings.refuse and settings.refuse.startswith("454"):
            return settings.refuse
        if address.startswith("gone@"):
            return f"550 5.1.1 <{address}> is unknown"
        if self.is_first(address, "grey"):
            return "451 4.7.1 Greylisted"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, _server: SMTP, session: Session, envelope: Envelope) -> str:  # noqa: N802
        now = time.monotonic()
        self.peers.add(session.peer)
        self.uploads += 1
        if settings.refuse:
            return settings.refuse
        if settings.rate and sum(now - at < 1 for at in self.accepted_at) >= settings.rate:
            return "454 Throttling failure: Maximum sending rate exceeded"
        self.accepted_at.append(now)
        so_far = {"at_s": now, "uploads": self.uploads, "connections": len(self.peers)}
        print(json.dumps(describe_message(envelope) | so_far), flush=True)
        if self.is_first(envelope.rcpt_tos[0], "silent"):
            await asyncio.Event().wait()
        return "250 Queued"


def authenticate(_server: SMTP, _session: Session, _envelope: Envelope, _mechanism: str, data: Any) -> AuthResult:
    return AuthResult(success=(data.login, data.password) == (b"box@hall", settings.password.encode()), handled=False)


async def serve() -> None:
    handler, tls = Handler(), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    if settings.tls:
        tls.load_cert_chain(f"{settings.certificates}/tls.crt", f"{settings.certificates}/tls.key")
    options = {"hostname": "mail.example", "enable_SMTPUTF8": not settings.ascii_only}
    if settings.tls == "starttls":
        options |= {"tls_context": tls, "require_starttls": True}
    if settings.password:
        options |= {"authenticator": authenticate, "auth_required": True}
        options["auth_require_tls"] = settings.tls == "starttls"
    server = await asyncio.get_running_loop().create_server(
        lambda: SMTP(handler, **options), "127.0.0.1", settings.port, ssl=tls if settings.tls == "implicit" else None
    )
    print("ready", flush=True)
    await server.serve_forever()


logging.disable()
asyncio.run(serve())
