"""A real node and a real provider simulator on loopback ports, and a relay that can lose replies."""

import json
import os
import random
import socket
import subprocess
import threading
import time
import urllib.request
from contextlib import suppress
from pathlib import Path

CHECKOUT = Path(os.environ["CHECKOUT"])
PROGRAMS = Path(os.environ["PROGRAMS"])


def find_free_port():
    """Below the ephemeral ports, which the system may give to a client during a restart."""
    while True:
        with suppress(OSError), socket.create_server(("127.0.0.1", port := random.randrange(12_000, 32_000))):
            return port


def wait_until(condition):
    deadline = time.monotonic() + 60
    while not (result := condition()):
        assert time.monotonic() < deadline, "the condition did not come true"
        time.sleep(0.02)
    return result


class Program:
    def __init__(self, folder):
        self.folder = folder

    def run(self, name, arguments, variables):
        ready, log = self.folder / f"{name}.ready", self.folder / f"{name}.log"
        ready.unlink(missing_ok=True)
        inherited = {key: value for key, value in os.environ.items() if not key.startswith(("EARLYBIRD_", "TOSS_"))}
        with log.open("a") as output:
            command = [PROGRAMS / name, *arguments, "--ready-file", ready]
            self.process = subprocess.Popen(
                command, cwd=self.folder, env=inherited | variables, stdout=output, stderr=output
            )
        try:
            wait_until(lambda: ready.exists() or self.process.poll() is not None)
            assert self.process.poll() is None, log.read_text()
            return json.loads(ready.read_text())
        except BaseException:
            self.kill()
            raise

    def kill(self):
        """Sends SIGKILL."""
        self.process.kill()
        self.process.wait()


class Provider(Program):
    def start(self):
        self.url = self.run("toss-sim", ["--listen", "127.0.0.1:0", "--median", "20ms"], {})["url"]

    def captured(self, prefix):
        """The key and amount of each captured payment whose key contains the prefix."""
        with urllib.request.urlopen(f"{self.url}/sim/ledger") as response:
            payments = json.load(response)["payments"]
        lines = [(line["payment_key"], line["captured_amount"] - line["refunded_amount"]) for line in payments]
        return sorted(line for line in lines if prefix in line[0] and line[1])


class Node(Program):
    """Keeps its SQLite file and its port across restarts."""

    def __init__(self, folder, **settings):
        super().__init__(folder)
        self.variables = {f"EARLYBIRD_{name.upper()}": str(value) for name, value in settings.items()}
        self.address = f"127.0.0.1:{find_free_port()}"

    def start(self):
        arguments = ["serve", "--grpc-listen", self.address, "--http-listen", "127.0.0.1:0"]
        self.address = self.run("earlybird", arguments, self.variables)["grpc"]
        self.url = f"http://{self.address}"


class Relay:
    """Forwards TCP to a node. Once `losing` is set, the connections that are open deliver no more replies."""

    def __init__(self, node):
        self.node = node
        self.losing = threading.Event()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        self.sockets = []
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with suppress(OSError):
            while True:
                client, _ = self.listener.accept()
                host, port = self.node.address.split(":")
                try:
                    server = socket.create_connection((host, int(port)))
                except OSError:
                    client.close()
                    continue
                self.sockets += [client, server]
                for arguments in (client, server, threading.Event()), (server, client, self.losing):
                    threading.Thread(target=self.copy, args=arguments, daemon=True).start()

    def copy(self, source, target, losing):
        with suppress(OSError):
            while data := source.recv(65536):
                if not losing.is_set():
                    target.sendall(data)
        with suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)

    def cut(self):
        """Breaks all connections. New ones work."""
        self.losing = threading.Event()
        sockets, self.sockets = self.sockets, []
        for connection in sockets:
            with suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)
            connection.close()

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
        self.cut()
