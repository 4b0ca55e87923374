"""The names of a release that its user docs show, one per line. The first word of a line is the kind of the name.

A name counts as shown if one page has all of its words as code. `buf breaking` guards the names of the gRPC API.
"""

import http.client
import re
import subprocess
from collections.abc import Collection, Iterator
from pathlib import Path

from programs import HTTP, Node, clean_environment
from shop import REPOSITORY, Shop

PROGRAMS = ("earlybird", "earlybirdctl", "earlybird-shop", "rush", "stripe-sim", "toss-sim")
# The manual, and the files to which it refers for settings and metrics.
PAGES = r"docs/(?!internals/).*\.md|(.*/)?README\.md|.*\.example\.toml|k8s/base/monitoring/.*"
# A node does not list its HTTP routes, so these paths are tried. Add the new paths of a release here.
PATHS = {
    "http": ["/metrics", "/healthz", "/readyz", "/webhooks/toss", "/webhooks/stripe"],
    "browsers": [
        *(f"/v1/performances/{{performance}}/{path}" for path in ("seats", "terms")),
        *("/v1/venues/{venue}", "/v1/venues/{venue}/places", "/v1/waitingRooms/{room}", "/scanner/"),
    ],
    "console": ["/"],
    "toss-sim": ["/sim/ledger"],
}
EXAMPLE_IDS = {"performance": "gala", "venue": "club", "room": "queue"}
# The names of a package count only on pages that use it.
PACKAGES = {
    "python": r"```python",
    "typescript": r"@earlybird/sdk|```(js|ts)\b",
    "element": r"earlybird-(seat-map|waiting-room)",
}


def list_documented_names(commit: str, programs: Path, node: Node, shop: Shop) -> list[str]:
    pages = [read_file(commit, path) for path in list_files(commit) if re.fullmatch(PAGES, path)]
    shop.client.call("WaitingRooms/CreateWaitingRoom", name="waitingRooms/queue", waiting_room={"display_name": "Q"})
    shop.pay(shop.hold(shop.create_performance("gala"), "ann", 0), "gala-ann")
    shop.client.call("Admin/AuditPerformance", name="performances/gala")
    lines = [
        *(line for program in PROGRAMS for line in list_commands(programs, [program])),
        *list_config_keys(commit, programs),
        *list_metrics(node),
        *list_routes(node.ports | {"toss-sim": shop.provider.address}),
        *list_reasons(commit),
        *list_shop_names(commit, programs, "\n".join(pages)),
        *list_package_names(node),
    ]
    words_by_page = {page: list_code_words(page) for page in pages}
    return sorted({line for line in lines if is_shown(line, words_by_page)})


def list_code_words(page: str) -> set[str]:
    """The words in the code spans and blocks of a Markdown page, or all words of another file."""
    is_markdown = page.startswith("# ") and page.split("\n")[1] == ""
    code = " ".join(re.findall(r"```.*?```|`[^`]+`", page, re.DOTALL)) if is_markdown else page
    return {*re.findall(r"[\w-]+", code), *re.findall(r"\w+", code)}


def is_shown(line: str, words_by_page: dict[str, set[str]]) -> bool:
    kind, *parts = line.split(" ")
    if kind in ("route", "shop-route"):
        path = re.compile(rf"{re.escape(shorten_paths(parts[-1]))}(?![\w/-])")
        return any(path.search(shorten_paths(page)) for page in words_by_page)
    words = set(re.findall(r"[\w-]+", " ".join(select_shown_parts(kind, parts))))
    return any(words <= shown and re.search(PACKAGES.get(kind, ""), page) for page, shown in words_by_page.items())


def select_shown_parts(kind: str, parts: list[str]) -> list[str]:
    """Leaves out what a page need not repeat, such as the program of a command or the type of a member."""
    match kind:
        case "command" | "flag":
            return parts[1:] or parts
        case "variable":
            return parts[-1:]
        case "metric" | "reason" | "shop-setting":
            return parts[:1]
        case "python":
            return [parts[0].split(".", 1)[-1]]
        case "typescript" | "element":
            return parts[3:] if parts[1] == "literal" else [parts[2].split(".", 1)[-1]]
    return parts


def shorten_paths(text: str) -> str:
    """The manual writes `{order}` for `performances/{performance}/orders/{order}`."""
    return re.sub(r"\{\w+\}", "{}", re.sub(r"performances/\{\w+\}/(?:orders|holds)/", "", text))


def run(command: list[str | Path]) -> str:
    return subprocess.run(command, env=clean_environment(), check=True, stdout=subprocess.PIPE, text=True).stdout


def list_files(commit: str) -> list[str]:
    return run(["git", "-C", REPOSITORY, "ls-tree", "-rt", "--name-only", commit]).splitlines()


def find_path(commit: str, ending: str) -> str:
    return next(path for path in list_files(commit) if f"/{path}".endswith(f"/{ending}"))


def read_file(commit: str, path: str) -> str:
    return run(["git", "-C", REPOSITORY, "show", f"{commit}:{path}"])


def list_commands(programs: Path, words: list[str], inherited: Collection[str] = ()) -> Iterator[str]:
    command, text = " ".join(words), run([programs / words[0], *words[1:], "--help"])
    yield f"command {command}"
    for short, long in re.findall(r"^ {2,6}(?:(-\w), )?(--[\w-]+)", text, re.MULTILINE):
        yield from (f"flag {command} {flag}" for flag in (short, long) if flag)
    variables = re.findall(r"\[env:\s+(\w+)", text)
    yield from (f"variable {command} {variable}" for variable in variables if variable not in inherited)
    # Commands stand before the options, under one heading or several.
    section = text.partition("\nUsage:")[2].partition("\n\n")[2].partition("Options:\n")[0]
    for subcommand in re.findall(r"^  ([a-z]\S*)", section, re.MULTILINE):
        if subcommand != "help":
            yield from list_commands(programs, [*words, subcommand], variables)


def list_config_keys(commit: str, programs: Path) -> Iterator[str]:
    """`--check-config` prints the keys that have a default. The example file has the others in comments."""
    printed = set(read_keys(run([programs / "earlybird", "serve", "--check-config"])))
    example = set(read_keys(read_file(commit, "node/earlybird.example.toml")))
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


def list_routes(addresses: dict[str, str]) -> Iterator[str]:
    """A route answers GET with 200, or names its methods when it refuses DELETE, which no route has."""
    for port, paths in PATHS.items():
        for path in paths:
            address, example = addresses[port], path.format_map(EXAMPLE_IDS)
            methods = set(request(address, "DELETE", example).getheader("allow", "").split(",")) - {""}
            if request(address, "GET", example).status == http.client.OK:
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


def list_reasons(commit: str) -> Iterator[str]:
    """Each reason with its status code, which is an option that `buf breaking` does not compare."""
    text = read_file(commit, "proto/earlybird/v1/reason.proto")
    for reason, code in re.findall(r'(\w+) = [1-9]\d* \[\(code\) = "(\w+)"\]', text):
        yield f"reason {reason} {code}"


def list_shop_names(commit: str, programs: Path, manual: str) -> Iterator[str]:
    """The shop lists neither its cookies, its metrics nor its templates' variables, so the manual is searched."""
    shop = programs / "earlybird-shop"
    yield from (f"shop-route {route}" for route in run([shop, "--list-routes"]).splitlines())
    variables = run([shop, "--help"]).partition("These variables")[2]
    yield from (f"shop-variable {name}" for name in re.findall(r"\b[A-Z_]{4,}\b", variables))
    table = ""
    for line in read_file(commit, find_path(commit, "shop.example.toml")).splitlines():
        if found := re.fullmatch(r"# \[+([\w.]+)\]+", line):
            table = f"{found[1]}."
        elif found := re.fullmatch(r"(?:# )?(\w+ = .+)", line):
            yield f"shop-setting {table}{found[1]}"
    yield from (f"shop-cookie {name}" for name in re.findall(r"cookie `(\w+)`", manual))
    yield from (f"shop-metric {name}" for name in re.findall(r"earlybird_shop_\w+", manual))
    templates = run(["git", "-C", REPOSITORY, "grep", "-h", "shop", commit, "--", "*shop/templates/*"])
    yield from (f"shop-template {name}" for name in re.findall(r"(?<![\w/])shop\.\w+", templates) if name in manual)


def list_package_names(node: Node) -> Iterator[str]:
    """The names of the SDKs and the elements, as `make test` has built them in this checkout."""
    python, lister = REPOSITORY / "target/sdk-python/test/bin/python", REPOSITORY / "sdk/python/tests/exported_names.py"
    yield from (f"python {name}" for name in run([python, "-B", lister, f"http://{node.ports['grpc']}"]).splitlines())
    yield from run(["node", REPOSITORY / "web/tests/print-package-names.mjs"]).splitlines()
