"""The names that other programs use of a release, one per line. The first word of a line is the kind of the name."""

import http.client
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

from programs import HTTP, Node, clean_environment
from shop import REPOSITORY

PROGRAMS = ("earlybird", "earlybirdctl", "rush", "toss-sim")
PROGRAMS_FROM_FORMAT_10 = ("earlybird-shop", "stripe-sim")
# A program does not list its HTTP routes, so these paths are tried. Add the new paths of a release here.
PATHS = {
    "http": ["/metrics", "/healthz", "/readyz", "/webhooks/toss"],
    "browsers": ["/v1/performances/gala/seats", "/v1/venues/club", "/v1/venues/club/places"],
    "console": ["/", "/console.js", "/console.css", "/icon.svg", "/metrics"],
    "toss-sim": [
        *(f"/v1/{path}" for path in ("payments/confirm", "payments/key", "payments/orders/order")),
        *(f"/v1/{path}" for path in ("payments/key/cancel", "transactions")),
        *(f"/sim/{path}" for path in ("ledger", "counts", "behaviour", "down", "up", "sessions")),
        *(f"/sim/payments/key/{path}" for path in ("deposit", "revert", "webhook")),
    ],
}
PATHS_FROM_FORMAT_9 = {
    "browsers": [
        "/v1/waitingRooms/queue",
        *(f"/scanner/{path}" for path in ("", "index.html", "scanner.js", "scanner.css", "service-worker.js")),
    ],
    "toss-sim": ["/sim/payments/key/refund-status/FAILED"],
}
PATHS_FROM_FORMAT_10 = {
    "http": ["/webhooks/stripe"],
    "stripe-sim": [
        *(f"/sim/{path}" for path in ("ledger", "counts", "behaviour", "actions/intent")),
        *(f"/sim/{path}" for path in ("refunds/refund/fail", "intents/intent/dispute/lost")),
    ],
}


def list_interfaces(commit: str, form: int, programs: Path, node: Node, simulators: dict[str, str]) -> list[str]:
    names = PROGRAMS + PROGRAMS_FROM_FORMAT_10 if form >= 10 else PROGRAMS
    lines = [line for program in names for line in list_commands(programs, [program])]
    lines += list_config_keys(commit, programs)
    lines += list_metrics(node)
    for first_form, paths in ((2, PATHS), (9, PATHS_FROM_FORMAT_9), (10, PATHS_FROM_FORMAT_10)):
        if form >= first_form:
            lines += list_routes(node.ports | simulators, paths)
    lines += list_api(node)
    lines += list_reasons(commit)
    return sorted(set(lines))


def run(command: list[str | Path]) -> str:
    return subprocess.run(command, env=clean_environment(), check=True, capture_output=True, text=True).stdout


def list_commands(programs: Path, words: list[str]) -> Iterator[str]:
    command, text = " ".join(words), run([programs / words[0], *words[1:], "--help"])
    yield f"command {command}"
    for short, long in re.findall(r"^ {2,6}(?:(-\w), )?(--[\w-]+)", text, re.MULTILINE):
        yield from (f"flag {command} {flag}" for flag in (short, long) if flag)
    for variable in re.findall(r"\[env:\s+(\w+)", text):
        yield f"variable {command} {variable}"
    # Commands stand before the options, under one heading or several.
    section = text.partition("\nUsage:")[2].partition("\n\n")[2].partition("Options:\n")[0]
    for subcommand in re.findall(r"^  ([a-z]\S*)", section, re.MULTILINE):
        if subcommand != "help":
            yield from list_commands(programs, [*words, subcommand])


def list_config_keys(commit: str, programs: Path) -> Iterator[str]:
    """`--check-config` prints the keys that have a default. The example file has the others in comments."""
    printed = set(read_keys(run([programs / "earlybird", "serve", "--check-config"])))
    example = set(read_keys(run(["git", "-C", REPOSITORY, "show", f"{commit}:node/earlybird.example.toml"])))
    yield from (f"config {key}" for key in printed)
    yield from (f"optional-config {key}" for key in (example | {"payments.toss.secret_key"}) - printed)


def read_keys(toml: str) -> Iterator[str]:
    section = ""
    for line in toml.splitlines():
        if found := re.fullmatch(r"\[([a-z_.]+)\]", line):
            section = found[1]
        elif found := re.fullmatch(r"# \[([a-z_.]+)\]", line):
            # A table in a comment is a map, and its keys are examples.
            section = ""
            yield found[1]
        elif section and (found := re.match(r"(?:# )?([a-z_]+) = ", line)):
            yield f"{section}.{found[1]}"


def list_metrics(node: Node) -> Iterator[str]:
    with HTTP.open(f"http://{node.ports['http']}/metrics") as response:
        text = response.read().decode()
    for name, kind in re.findall(r"^# TYPE (\w+) (\w+)", text, re.MULTILINE):
        yield f"metric {name} {kind}"
    for series, labels in re.findall(r"^(\w+)\{(.*)\}", text, re.MULTILINE):
        yield from (f"label {series} {label}" for label in re.findall(r'(\w+)="[^"]*"', labels))


def list_routes(addresses: dict[str, str], paths_by_port: dict[str, list[str]]) -> Iterator[str]:
    """A route answers GET with 200, or names its methods when it refuses DELETE, which no route has."""
    for port, paths in paths_by_port.items():
        for path in paths if addresses.get(port) else []:
            methods = set(request(addresses[port], "DELETE", path).getheader("allow", "").split(",")) - {""}
            if request(addresses[port], "GET", path).status == http.client.OK:
                methods.add("GET")
            if not methods:
                raise LookupError(f"the port {port} has no route {path}")
            yield from (f"route {port} {method.strip()} {path}" for method in methods)


def request(address: str, method: str, path: str) -> http.client.HTTPResponse:
    connection = http.client.HTTPConnection(address)
    connection.request(method, path)
    response = connection.getresponse()
    response.read()
    connection.close()
    return response


def list_api(node: Node) -> Iterator[str]:
    for service in node.client.reflection.get_services():
        if not service.startswith("earlybird.cluster."):
            methods = node.client.pool.FindServiceByName(service).methods
            yield from (f"rpc {service}/{method.name}" for method in methods)


def list_reasons(commit: str) -> Iterator[str]:
    """Each reason with its status code. The first release has them in Rust only, so they are read from the sources."""
    text = run(["git", "-C", REPOSITORY, "grep", "-h", "=", commit, "--", "*/reason.rs", "*/reason.proto"])
    for reason, code in re.findall(r'(\w+) = [1-9]\d* \[\(code\) = "(\w+)"\]', text):
        yield f"reason {reason} {code}"
    for reason, code in re.findall(r'= "([A-Z_]+)", (\w+);', text):
        yield f"reason {reason} {re.sub(r'(?<=.)(?=[A-Z])', '_', code).upper()}"
