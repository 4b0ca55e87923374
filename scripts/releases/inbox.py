"""The SMTP server of the tests, and the messages that it has received."""

import json
import re
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from client import wait_until
from shop import REPOSITORY


@dataclass
class Inbox:
    port: int
    process: subprocess.Popen[str]
    # Each message as JSON.
    lines: list[str]

    def variables(self) -> dict[str, str]:
        """The settings of a node that sends its mail here."""
        return {
            "EARLYBIRD_MAIL__SMTP_URL": f"smtp://127.0.0.1:{self.port}",
            "EARLYBIRD_MAIL__FROM": "tickets@example.com",
            "EARLYBIRD_MAIL__ORDER_URL": "https://shop.example/{order}?key={key}",
            "EARLYBIRD_MAIL__TRANSFER_URL": "https://shop.example/performances/{performance}/transfers/{token}",
        }

    def read_latest(self, address: str, pattern: str) -> str:
        """Waits for a message to this address in which the pattern matches."""

        def list_matches() -> list[str]:
            own = (mail for mail in map(json.loads, self.lines) if address in mail["recipients"])
            return [found for mail in own for found in re.findall(pattern, mail["text"])]

        wait_until(f"{address} has a message with {pattern}", list_matches)
        return list_matches()[-1]

    def read_code(self, address: str) -> str:
        return self.read_latest(address, r"\b\d{6}\b")

    def read_link_secret(self, address: str) -> str:
        return self.read_latest(address, r"&secret=(\S+)")


@contextmanager
def run_inbox() -> Iterator[Inbox]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    command = [sys.executable, str(REPOSITORY / "node/tests/it/mail/smtp_server.py"), str(port)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None and process.stdout.readline() == "ready\n"
        inbox = Inbox(port, process, [])
        threading.Thread(target=inbox.lines.extend, args=[process.stdout], daemon=True).start()
        try:
            yield inbox
        finally:
            process.terminate()
