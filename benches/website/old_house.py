"""A node and a shop on a store with a long history."""

import base64
import csv
import http.client
import itertools
import json
import sqlite3
import subprocess
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any

from history import ADD_ORDER_CONTACTS, DATES_PER_SHOW, GUEST_COOKIE, RESTART_SEARCH_INDEX, History, Row
from servers import ROOT, find_port, is_listening

PATIENCE_S = 3_600


class OldHouse:
    def __init__(self, history: History, folder: Path, postgres: Path | None, cleanup: ExitStack) -> None:
        """`postgres` is the program that starts a server; without it, the store is SQLite."""
        self.history, self.folder, self.is_postgres = history, folder, bool(postgres)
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

    def run_sql(self, sql: str) -> str:
        if self.is_postgres:
            return subprocess.check_output(["psql", "-XAtc", sql, self.url], text=True).strip()
        with closing(sqlite3.connect(self.folder / "store.db")) as connection:
            connection.executescript(sql)
        return ""

    def load(self, table: str, rows: Iterator[Row]) -> None:
        first = next(rows)
        target, values = f"{table} ({', '.join(first)})", (list(row.values()) for row in itertools.chain([first], rows))
        if self.is_postgres:
            with (self.folder / "rows.csv").open("w") as file:
                csv.writer(file, quoting=csv.QUOTE_ALL).writerows(values)
            self.run_sql(f"\\copy {target} FROM '{file.name}' CSV")
        else:
            with closing(sqlite3.connect(self.folder / "store.db")) as connection, connection:
                connection.executemany(f"INSERT INTO {target} VALUES ({', '.join('?' * len(first))})", values)

    def vacuum(self) -> None:
        """Does at once what PostgreSQL would have done over the years."""
        if self.is_postgres:
            self.run_sql("VACUUM ANALYZE")

    def fill(self, programs: Path) -> None:
        self.start_node(programs, SHARD__PASSIVATE_AFTER="1s")
        plan, history = base64.b64encode((ROOT / "venues/arena.json").read_bytes()).decode(), self.history
        categories = self.change("Catalog/ImportVenue", venueId="hall", seatingPlan=plan)["categories"]
        for first in range(0, history.dates, DATES_PER_SHOW):
            dates = []
            for date in range(first, first + DATES_PER_SHOW):
                terms = history.describe_date(date, categories)
                name = self.change(
                    "Catalog/CreatePerformance", performanceId=history.name_date(date), performance=terms
                )["name"]
                # This gives the date a journal and a snapshot.
                self.change("Admin/BlockSeats", performance=name, seats=[0])
                dates.append({"performance": name})
            self.change(
                "Shows/CreateShow", showId=f"show-{first}", show={"title": history.name_show(first), "dates": dates}
            )
        self.stop()
        self.load("contact", self.history.list_contacts())
        self.load("orders", self.history.list_orders("{}" if self.is_postgres else "[]"))
        self.run_sql(ADD_ORDER_CONTACTS)
        self.vacuum()

    def fill_search_index(self, programs: Path) -> float:
        """Returns the seconds that it took."""
        self.run_sql(RESTART_SEARCH_INDEX)
        log = self.folder / "log"
        log.write_text("")
        began = time.monotonic()
        self.start_node(programs)
        self.wait_until(lambda: "the search index has read" in log.read_text(), 0.5)
        indexed_s = time.monotonic() - began
        self.stop()
        self.vacuum()
        return indexed_s

    def upgrade(self, programs: Path) -> float:
        """Returns the seconds until a newer release serves the store of a stopped node."""
        began = time.monotonic()
        self.start_node(programs)
        return time.monotonic() - began

    def measure_store_mb(self) -> float:
        size = (
            self.run_sql("SELECT pg_database_size(current_database())")
            if self.is_postgres
            else (self.folder / "store.db").stat().st_size
        )
        return int(size) / 1e6
