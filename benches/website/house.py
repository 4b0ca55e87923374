"""A node and a shop on their own store, without tokens or a proxy."""

import http.client
import json
import subprocess
import time
import uuid
from collections.abc import Callable
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

from history import GUEST_COOKIE
from servers import find_port, is_listening

PATIENCE_S = 3_600


class House:
    def __init__(self, folder: Path, postgres: Path | None, cleanup: ExitStack) -> None:
        """`postgres` is the program that starts a server; without it, the store is SQLite."""
        self.folder, self.is_postgres = folder, bool(postgres)
        self.url, self.grpc, self.shop = f"sqlite://{folder}/store.db", find_port(), find_port()
        self.running: list[subprocess.Popen[bytes]] = []
        if postgres:
            server = cleanup.enter_context(
                subprocess.Popen([postgres], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
            )
            self.url = server.stdout.readline().strip() if server.stdout else ""
        cleanup.callback(self.stop)

    def wait_until(self, is_done: Callable[[], bool], pause_s: float = 0.002) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not is_done():
            if time.monotonic() > deadline or any(process.poll() is not None for process in self.running):
                raise RuntimeError((self.folder / "log").read_text()[-5_000:])
            time.sleep(pause_s)

    def run(self, command: list[Any], variables: dict[str, str]) -> None:
        with (self.folder / "log").open("a") as log:
            self.running.append(subprocess.Popen(command, env=variables, stdout=log, stderr=log))

    def start_node(self, programs: Path, **settings: str) -> None:
        """Returns when the node has answered a search for shows, for which it reads all of them."""
        ready = self.folder / "ready.json"
        ready.unlink(missing_ok=True)
        settings |= dict(
            STORE__URL=self.url,
            GRPC__LISTEN=f"127.0.0.1:{self.grpc}",
            HTTP__LISTEN="127.0.0.1:0",
            PAYMENTS__GATEWAY="off",
        )
        self.run(
            [programs / "earlybird", "serve", "--ready-file", ready],
            {f"EARLYBIRD_{key}": value for key, value in settings.items()},
        )
        self.wait_until(ready.exists)
        self.call("Shows/SearchShows")

    def start_shop(self, programs: Path) -> None:
        self.run(
            [programs / "earlybird-shop", "--simulate-payments", "stripe"],
            {"PORT": str(self.shop), "NODE": f"http://127.0.0.1:{self.grpc}"},
        )
        self.wait_until(lambda: is_listening(self.shop))

    def stop(self) -> None:
        while self.running:
            with self.running.pop() as process:
                process.terminate()

    def fetch(self, port: int, path: str, body: bytes | None = None) -> str:
        with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
            headers = {"content-type": "application/json", "cookie": f"guest={GUEST_COOKIE}"}
            connection.request("POST" if body else "GET", path, body, headers)
            reply = connection.getresponse()
            if reply.status != 200:
                raise RuntimeError(f"{path}: {reply.read()!r}")
            return reply.read().decode()

    def call(self, method: str, **request: object) -> Any:
        return json.loads(self.fetch(self.grpc, f"/earlybird.v1.{method}", json.dumps(request).encode()))

    def change(self, method: str, **request: object) -> Any:
        return self.call(method, requestId=str(uuid.uuid4()), **request)
