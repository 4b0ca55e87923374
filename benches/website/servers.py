"""A website on loopback: PostgreSQL, the payment simulator, nodes, shops and a proxy."""

import itertools
import json
import os
import random
import secrets
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from proxies import DOMAIN, ProxyPorts, make_certificate, prepare_caddy, prepare_nginx
from usage import Meter, Usage

ROOT = Path(__file__).resolve().parents[2]
PATIENCE_S = 90
# Below the ephemeral ports, which a client may take at any time.
PORTS = itertools.count(random.randrange(10_000, 11_000))


@dataclass(frozen=True)
class Setup:
    # The folders of rush and the simulators, and of the product.
    tools: Path
    product: Path
    proxy: str = "nginx"
    nodes: int = 1
    shops: int = 1
    has_tls: bool = True


@dataclass
class Run:
    report: dict[str, Any]
    # By the stages that rush announces.
    usage: dict[str, Usage]
    has_passed: bool


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def find_port() -> int:
    while True:
        with suppress(OSError), socket.create_server(("127.0.0.1", port := next(PORTS))):
            return port


def wait_until(what: str, is_done: Callable[[], object]) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while not is_done():
        if time.monotonic() > deadline:
            raise TimeoutError(f"no {what} within {PATIENCE_S} s")
        time.sleep(0.05)


class Website:
    def __init__(self, setup: Setup, folder: Path, cleanup: ExitStack) -> None:
        self.setup, self.folder, self.cleanup = setup, folder, cleanup
        self.roots: dict[int, str] = {}
        self.grpc, self.status, browsers = ([find_port() for _ in range(setup.nodes)] for _ in range(3))
        self.ports = ProxyPorts(
            find_port(), find_port(), [find_port() for _ in range(setup.shops)], browsers, setup.has_tls
        )
        self.smtp, self.provider = find_port(), find_port()
        self.url = f"https://tickets.{DOMAIN}:{self.ports.front}"
        self.start("simulator", [setup.tools / "toss-sim", "--listen", f"127.0.0.1:{self.provider}"], self.provider)
        self.write_settings(self.start_postgres())
        self.nodes = [self.start_node(index) for index in range(setup.nodes)]
        self.shops = [self.start_shop(port) for port in self.ports.shops]
        make_certificate(folder)
        self.start(
            "proxy", (prepare_nginx if setup.proxy == "nginx" else prepare_caddy)(folder, self.ports), self.ports.front
        )

    def start(self, name: str, command: list[Any], port: int, **variables: str) -> subprocess.Popen[bytes]:
        log = self.folder / f"{name}-{port}.log"
        with log.open("a") as output:
            environment = {"PATH": os.environ["PATH"], **variables}
            process = subprocess.Popen(command, cwd=self.folder, env=environment, stdout=output, stderr=output)
        self.cleanup.enter_context(process)
        # Only the master process of nginx can end its workers.
        self.cleanup.callback(process.terminate if str(command[0]).endswith("nginx") else process.kill)
        self.roots[process.pid] = name
        wait_until(name, lambda: is_listening(port) or process.poll() is not None)
        if process.poll() is not None:
            raise RuntimeError(f"the {name} has not started:\n{log.read_text()}")
        return process

    def start_postgres(self) -> str:
        # It ends with its input.
        server = subprocess.Popen(
            [self.setup.tools / "temp-postgres"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        self.roots[self.cleanup.enter_context(server).pid] = "PostgreSQL"
        return server.stdout.readline().strip() if server.stdout else ""

    def run_product(self, program: str, *flags: str) -> str:
        done = subprocess.run(
            [self.setup.product / program, *flags], cwd=self.folder, env={}, capture_output=True, text=True
        )
        if done.returncode:
            raise RuntimeError(done.stderr)
        return done.stdout

    def write_settings(self, store: str) -> None:
        self.run_product("earlybirdctl", "init", "--live", "--domain", DOMAIN, "--provider", "toss")
        changes = {
            "postgres://earlybird@/earlybird?host=/var/run/postgresql": store,
            "USER@smtp.invalid:587": f"127.0.0.1:{self.smtp}",
            'password_file = "/etc/earlybird/smtp-password"': "sign_ins_per_minute_max = 1000000",
            'secret_key_file = "/etc/earlybird/toss-secret-key"': 'secret_key = "test_sk_simulator"',
            "[payments.toss]": f'[payments.toss]\nbase_url = "http://127.0.0.1:{self.provider}"',
            "127.0.0.1:8081": "127.0.0.1:0",
            f".{DOMAIN}": f".{DOMAIN}:{self.ports.front}",
        }
        for file in [self.folder / "earlybird.toml", self.folder / "shop.toml"]:
            for old, new in changes.items():
                file.write_text(file.read_text().replace(old, new))
        for name in ["shop.secret", "cluster.key"]:
            (self.folder / name).write_text(secrets.token_hex(32))
        for name, role in [("shop", "bff"), ("rush", "admin")]:
            key = self.run_product("earlybird", "keys", "create", name, "--role", role, "--config", "earlybird.toml")
            (self.folder / f"{name}.token").write_text(key.strip())

    def start_node(self, index: int) -> subprocess.Popen[bytes]:
        ready = self.folder / f"node-{index}.json"
        variables = {
            "EARLYBIRD_GRPC__LISTEN": f"127.0.0.1:{self.grpc[index]}",
            "EARLYBIRD_HTTP__LISTEN": f"127.0.0.1:{self.status[index]}",
            "EARLYBIRD_BROWSERS__LISTEN": f"127.0.0.1:{self.ports.nodes[index]}",
        }
        if self.setup.nodes > 1:
            variables |= {
                "EARLYBIRD_NODE__ID": f"node-{index}",
                "EARLYBIRD_CLUSTER__ADDRESS": f"http://127.0.0.1:{self.grpc[index]}",
                "EARLYBIRD_CLUSTER__KEY_FILE": "cluster.key",
                # The first node keeps all performances, so it is the one to kill.
                "EARLYBIRD_CLUSTER__REBALANCE": "manual",
            }
        command = [self.setup.product / "earlybird", "serve", "--config", "earlybird.toml", "--ready-file", ready]
        node = self.start("node", command, self.grpc[index], **variables)
        wait_until("ready node", ready.exists)
        return node

    def start_shop(self, port: int) -> subprocess.Popen[bytes]:
        command = [self.setup.product / "earlybird-shop", "--config", "shop.toml", "--simulate-payments"]
        return self.start(
            "shop", command, port, PORT=str(port), NODE=",".join(f"http://127.0.0.1:{one}" for one in self.grpc)
        )

    def call(self, method: str, **request: object) -> Any:
        headers = {
            "content-type": "application/json",
            "authorization": "Bearer " + (self.folder / "rush.token").read_text(),
        }
        call = urllib.request.Request(
            f"http://127.0.0.1:{self.grpc[-1]}/earlybird.v1.{method}", json.dumps(request).encode(), headers
        )
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(call, timeout=PATIENCE_S) as reply:
            return json.load(reply)

    def run_rush(self, flags: str, at_opening: Callable[[], None] = lambda: None) -> Run:
        """Prints rush's report. The buyers of an earlier run stay signed in."""
        report = self.folder / "report.json"
        report.unlink(missing_ok=True)
        flags += f" --shop {self.url} --ca-file ca.pem --smtp-listen 127.0.0.1:{self.smtp} --accounts accounts.json"
        flags += f" --endpoint http://127.0.0.1:{self.grpc[-1]} --token-file rush.token --report {report.name}"
        flags += f" --toss-sim http://127.0.0.1:{self.provider} --max-error-share 0 --patience 6m"
        command = [str(self.setup.tools / "rush"), "onsale", "--plan", str(ROOT / "venues/arena.json"), *flags.split()]
        sys.stdout.flush()
        rush = self.cleanup.enter_context(subprocess.Popen(command, cwd=self.folder, stderr=subprocess.PIPE, text=True))
        self.cleanup.callback(rush.kill)
        roots = self.roots | {rush.pid: "rush"}
        usage, stage, meter = {}, "", Meter(roots)
        for line in rush.stderr or []:
            usage[stage], stage, meter = meter.finish(), line.strip(), Meter(roots)
            if stage == "Selling":
                at_opening()
        meter.finish()
        if rush.wait() not in (0, 1):
            raise RuntimeError("\n".join([*usage, stage]))
        return Run(json.loads(report.read_text()), usage, rush.returncode == 0)


@contextmanager
def open_website(setup: Setup) -> Iterator[Website]:
    with tempfile.TemporaryDirectory(prefix="earlybird-website-") as folder, ExitStack() as cleanup:
        # The workers of nginx have a user of their own.
        Path(folder).chmod(0o711)
        yield Website(setup, Path(folder), cleanup)
