"""The servers of the Java example's tests: a real node with the payment simulator, and a proxy in front of the node."""

import base64
import json
import os
import subprocess
import threading
import time
import urllib.error
import urllib.request
import uuid
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PROGRAMS = Path(os.environ.get("PROGRAMS", ROOT / "target/programs"))
PATIENCE_S = 60
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def wait_for(subject, get):
    deadline = time.monotonic() + PATIENCE_S
    while not (found := get()):
        assert time.monotonic() < deadline, f"no {subject} within {PATIENCE_S} s"
        time.sleep(0.02)
    return found


def post(url, body):
    """Returns the status and the body of the response."""
    request = urllib.request.Request(url, body, {"content-type": "application/json"})
    try:
        response = OPENER.open(request, timeout=PATIENCE_S)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        return response.status, response.read()


class Program:
    """A program that writes a ready file once it listens."""

    def __init__(self, name, args, folder, env):
        ready_file = folder / f"{uuid.uuid4()}.json"
        command = [PROGRAMS / name, *args, "--ready-file", ready_file]
        self.process = subprocess.Popen(command, env=os.environ | env, stdout=subprocess.DEVNULL)

        def read_ready():
            assert self.process.poll() is None, f"{name} ended with {self.process.returncode}"
            try:
                return json.loads(ready_file.read_text())
            except (FileNotFoundError, ValueError):
                return None

        try:
            self.ready = wait_for(f"ready file of {name}", read_ready)
        except AssertionError:
            self.kill()
            raise

    def kill(self):
        self.process.kill()
        self.process.wait()


class Provider(Program):
    def __init__(self, folder):
        super().__init__("toss-sim", ["--listen", "127.0.0.1:0", "--median", "1ms"], folder, {"RUST_LOG": "error"})
        self.settings = {
            "EARLYBIRD_PAYMENTS__GATEWAY": "toss",
            "EARLYBIRD_PAYMENTS__TOSS__BASE_URL": self.ready["url"],
            "EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY": "test_sk_simulator",
        }

    def read_totals(self):
        with OPENER.open(self.ready["url"] + "/sim/ledger", timeout=PATIENCE_S) as response:
            return json.load(response)["totals"]


class Node:
    """A node that keeps its address and its store across restarts."""

    def __init__(self, folder, settings):
        self.folder = folder
        self.address = "127.0.0.1:0"
        self.start(settings)
        self.url = f"http://{self.address}"

    def start(self, settings):
        store = f"sqlite://{self.folder}/earlybird.db"
        args = ["serve", "--grpc-listen", self.address, "--http-listen", "127.0.0.1:0", "--store", store]
        self.program = Program("earlybird", args, self.folder, {"EARLYBIRD_LOG__LEVEL": "error"} | settings)
        self.address = self.program.ready["grpc"]

    def kill(self):
        self.program.kill()

    def call(self, method, **message):
        status, body = post(f"{self.url}/earlybird.v1.{method}", json.dumps(message).encode())
        assert status == 200, body
        return json.loads(body)

    def sell(self, performance_id, amount_minor):
        """Puts a performance in the club on sale, with one price for all seats."""
        plan = base64.b64encode((ROOT / "venues/club.json").read_bytes()).decode()
        venue = self.call("Catalog/ImportVenue", venueId=performance_id, seatingPlan=plan, requestId=str(uuid.uuid4()))
        performance = {
            "displayName": performance_id,
            "venue": venue["name"],
            "currencyCode": "KRW",
            "prices": [{"category": category, "amountMinor": amount_minor} for category in venue["categories"]],
            "phases": [{"kind": "GENERAL", "openTime": "2020-01-01T00:00:00Z", "closeTime": "2099-01-01T00:00:00Z"}],
        }
        message = {"performanceId": performance_id, "performance": performance, "requestId": str(uuid.uuid4())}
        return self.call("Catalog/CreatePerformance", **message)["name"]


class Proxy(HTTPServer):
    """Records requests and passes them to a node.

    Each of `faults` handles one request instead, in order. It gets a function that forwards the request, and returns
    a status and a body, or None to close the connection without a response.
    """

    def __init__(self, node, faults):
        super().__init__(("127.0.0.1", 0), ProxyHandler)
        self.node = node
        self.faults = list(faults)
        self.bodies = []
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()


class ProxyHandler(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))
        self.server.bodies.append(body)

        def forward():
            return post(self.server.node.url + self.path, body)

        response = self.server.faults.pop(0)(forward) if self.server.faults else forward()
        if response:
            status, content = response
            self.send_response(status)
            self.send_header("content-length", str(len(content)))
            self.send_header("connection", "close")
            self.end_headers()
            self.wfile.write(content)

    def log_message(self, *_):
        pass
