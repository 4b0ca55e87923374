"""Runs commands and servers on loopback, and buys a seat from a node."""

import json
import os
import socket
import subprocess
import sys
import time
import urllib.request
import uuid
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(os.environ.get("PROGRAMS", ROOT / "target/programs")).resolve()
PROVIDER_KEY = "test_sk_simulator"
WAIT_SECONDS_MAX = 120

if not (PROGRAMS / "earlybird").is_file():
    sys.exit(f"There is no program {PROGRAMS / 'earlybird'}: run `make programs`, or set PROGRAMS.")


class CommandFailed(AssertionError):
    pass


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    if done.returncode != 0:
        raise CommandFailed(f"{' '.join(map(str, command))}\n{done.stdout}{done.stderr}")
    return done.stdout.strip()


def find_free_ports(count):
    with ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def fetch(request, tls=None):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
    with opener.open(request, timeout=WAIT_SECONDS_MAX) as response:
        return response.read()


@dataclass
class Server:
    process: subprocess.Popen
    log: Path

    def wait_for(self, attempt):
        """Retries a function until it succeeds. Fails with the server's log if the server ends first."""
        deadline = time.monotonic() + WAIT_SECONDS_MAX
        while True:
            try:
                return attempt()
            except (OSError, CommandFailed) as error:
                if self.process.poll() is not None or time.monotonic() > deadline:
                    raise AssertionError(f"{error}\n{self.log.name}:\n{self.log.read_text()[-4000:]}") from None
            time.sleep(0.25)


@contextmanager
def run_server(folder, *command, **options):
    log = folder / f"{Path(command[0]).name}.log"
    with log.open("w") as output:
        process = subprocess.Popen(
            command, cwd=folder, stdin=subprocess.DEVNULL, stdout=output, stderr=output, **options
        )
    try:
        yield Server(process, log)
    finally:
        process.terminate()
        try:
            process.wait(WAIT_SECONDS_MAX)
        finally:
            process.kill()


@contextmanager
def run_provider(folder):
    """Runs the payment simulator, and yields its URL."""
    ready = folder / "provider.json"
    with run_server(folder, PROGRAMS / "toss-sim", "--listen=127.0.0.1:0", "--ready-file", ready, env={}) as provider:
        yield json.loads(provider.wait_for(ready.read_text))["url"]


@contextmanager
def run_postgres():
    """Yields the URL of an empty database. The server ends with its standard input."""
    with subprocess.Popen([PROGRAMS / "temp-postgres"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        url = process.stdout.readline().decode().strip()
        assert url, "PostgreSQL did not start"
        yield url


class Buyer:
    """A buyer in the sample sale of `earlybirdctl init`."""

    def __init__(self, endpoint, tls=None, token=None):
        self.endpoint = endpoint
        self.tls = tls
        self.headers = {"content-type": "application/json"} | ({"authorization": f"Bearer {token}"} if token else {})

    def call(self, method, **fields):
        body = json.dumps({**fields, "buyerId": "ann", "requestId": str(uuid.uuid4())}).encode()
        request = urllib.request.Request(f"{self.endpoint}/earlybird.v1.{method}", body, self.headers)
        return json.loads(fetch(request, self.tls))

    def hold_seat(self):
        return self.call("Seating/HoldSeats", performance="performances/opening-night", seats=[0])

    def buy_seat(self):
        hold = self.hold_seat()
        return self.call("Orders/PayHold", hold=hold["name"], amountMinor=hold["amountMinor"], paymentKey="k1")
