"""A node that checks tokens, with a simulated payment provider. Both listen on loopback."""

import base64
import hmac
import json
import os
import socket
import subprocess
import time
from contextlib import contextmanager
from pathlib import Path

import pytest
import requests

ROOT = Path(__file__).resolve().parents[3]
PROGRAMS = Path(os.environ.get("PROGRAMS", ROOT / "target/programs"))
SECRET = b"a secret of at least thirty-two bytes"
ORIGIN = "https://tickets.example"
START_S_MAX = 60


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=")


class Node:
    def __init__(self, url):
        self.url = url
        self.origin = ORIGIN
        self.session = requests.Session()
        # Without this, a proxy from the environment would get the calls.
        self.session.trust_env = False

    def authorize(self, role):
        """The headers of a call by the user ann, who has this role."""
        claims = {"sub": "ann", "iss": "tests", "aud": "seats", "roles": [role], "exp": int(time.time()) + 3600}
        signed = b".".join(encode(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
        return {"Authorization": f"Bearer {signed.decode()}.{encode(hmac.digest(SECRET, signed, 'sha256')).decode()}"}

    def call(self, method, **body):
        """Makes an administrator's call that must succeed."""
        response = self.session.post(f"{self.url}/earlybird.v1.{method}", json=body, headers=self.authorize("admin"))
        assert response.ok, f"{method}: {response.text}"
        return response.json()


@contextmanager
def run(program, arguments, folder, variables):
    """Runs a program until the block ends, and yields its ready file."""
    ready = folder / f"{program}.json"
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("EARLYBIRD_", "TOSS_SIM_"))}
    with subprocess.Popen([PROGRAMS / program, *arguments, "--ready-file", ready], env=inherited | variables) as child:
        try:
            deadline = time.monotonic() + START_S_MAX
            while not ready.exists():
                assert child.poll() is None and time.monotonic() < deadline, f"{program} did not start"
                time.sleep(0.02)
            yield json.loads(ready.read_text())
            assert child.poll() is None, f"{program} ended during the tests"
        finally:
            child.kill()


@pytest.fixture(scope="session")
def node(tmp_path_factory):
    folder = tmp_path_factory.mktemp("node")
    (folder / "secret").write_bytes(SECRET)
    simulating = ["--listen", "127.0.0.1:0", "--median", "1ms", "--sigma", "0"]
    serving = ["serve", "--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0"]
    with run("toss-sim", simulating, folder, {"RUST_LOG": "error"}) as provider, socket.socket() as mail_port:
        # No server listens there, so all mail waits.
        mail_port.bind(("127.0.0.1", 0))
        settings = {
            "EARLYBIRD_LOG__LEVEL": "error",
            "EARLYBIRD_STORE__URL": f"sqlite://{folder}/earlybird.db",
            "EARLYBIRD_AUTH__ENABLED": "true",
            "EARLYBIRD_AUTH__ISSUER": "tests",
            "EARLYBIRD_AUTH__AUDIENCE": "seats",
            "EARLYBIRD_AUTH__HS256_SECRET_FILE": str(folder / "secret"),
            "EARLYBIRD_BROWSERS__LISTEN": "127.0.0.1:0",
            "EARLYBIRD_BROWSERS__ORIGINS": json.dumps([ORIGIN]),
            "EARLYBIRD_MAIL__SMTP_URL": f"smtp://127.0.0.1:{mail_port.getsockname()[1]}",
            "EARLYBIRD_MAIL__FROM": "tickets@hall.example",
            "EARLYBIRD_PAYMENTS__GATEWAY": "toss",
            "EARLYBIRD_PAYMENTS__TOSS__BASE_URL": provider["url"],
            "EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY": "test_sk_simulator",
        }
        with run("earlybird", serving, folder, settings) as ready:
            yield Node(f"http://{ready['grpc']}")
