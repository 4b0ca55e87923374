"""The programs of a release as processes on loopback ports."""

import json
import os
import subprocess
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from client import Client, Json, wait_until

SECRET_KEY = "test_sk_simulator"
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def clean_environment() -> dict[str, str]:
    return {name: value for name, value in os.environ.items() if not name.startswith(("EARLYBIRD_", "TOSS_SIM_"))}


@contextmanager
def run_server(command: list[str], folder: Path, variables: dict[str, str]) -> Iterator[Json]:
    """Runs a program until the block ends, and yields its ready file. Its log is `<program>.log` in the folder."""
    name = Path(command[0]).name
    ready, log = folder / f"{name}.ready", folder / f"{name}.log"
    ready.unlink(missing_ok=True)
    with log.open("a") as output:
        environment = clean_environment() | variables
        process = subprocess.Popen([*command, "--ready-file", ready], env=environment, stdout=output, stderr=output)
    try:
        wait_until(f"{name} is ready", lambda: ready.exists() or process.poll() is not None)
        if process.poll() is not None:
            raise RuntimeError(f"{name} ended: {log.read_text()}")
        yield json.loads(ready.read_text())
    finally:
        process.terminate()
        process.wait()


@dataclass
class Provider:
    """A running `toss-sim`."""

    address: str

    def post(self, path: str, body: Json | None = None) -> None:
        headers = {"content-type": "application/json", "authorization": "Basic dGVzdF9za19zaW11bGF0b3I6"}
        request = urllib.request.Request(f"http://{self.address}{path}", json.dumps(body or {}).encode(), headers)
        HTTP.open(request).close()


@contextmanager
def run_provider(programs: Path, folder: Path) -> Iterator[Provider]:
    command = [str(programs / "toss-sim"), "--listen", "127.0.0.1:0", "--median", "1ms"]
    with run_server([*command, "--ledger-file", str(folder / "ledger")], folder, {}) as ready:
        yield Provider(ready["url"].removeprefix("http://"))


@contextmanager
def run_stripe(programs: Path, folder: Path) -> Iterator[dict[str, str]]:
    """Runs `stripe-sim`, and yields the variables of a node whose organiser `blue` is paid through it."""
    (folder / "stripe-key").write_text("sk_test_simulator")
    with run_server([str(programs / "stripe-sim"), "--listen", "127.0.0.1:0"], folder, {}) as ready:
        yield {
            "EARLYBIRD_PAYMENTS__ORGANISER_GATEWAYS__BLUE": "stripe",
            "EARLYBIRD_PAYMENTS__STRIPE__BASE_URL": ready["url"],
            "EARLYBIRD_PAYMENTS__STRIPE__ORGANISER_KEY_FILES__BLUE": str(folder / "stripe-key"),
        }


@dataclass
class Node:
    """A running `earlybird serve`."""

    client: Client
    # The address of each port, by the name that the ready file has for it.
    ports: Json
    log: Path


@contextmanager
def run_node(programs: Path, folder: Path, store: str, provider: Provider, variables: dict[str, str]) -> Iterator[Node]:
    command = [str(programs / "earlybird"), "serve", "--store", store]
    command += ["--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0"]
    paying = {
        "EARLYBIRD_PAYMENTS__GATEWAY": "toss",
        "EARLYBIRD_PAYMENTS__TOSS__BASE_URL": f"http://{provider.address}",
        "EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY": SECRET_KEY,
    }
    with run_server(command, folder, paying | variables) as ready:
        client = Client(ready["grpc"])
        with client.channel:
            yield Node(client, ready, folder / "earlybird.log")


@contextmanager
def run_postgres(program: Path) -> Iterator[str]:
    """Runs `temp-postgres` and yields the URL of its database. The server ends with its standard input."""
    with subprocess.Popen([program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None
        yield process.stdout.readline().strip()


def fake_clock(setting: str) -> dict[str, str]:
    """The variables that give a program another clock, in the notation of libfaketime."""
    for library in Path("/usr").glob("lib*/**/faketime/libfaketimeMT.so.1"):
        return {"LD_PRELOAD": str(library), "FAKETIME": setting}
    raise FileNotFoundError("libfaketime is not installed; `make setup` installs it")
