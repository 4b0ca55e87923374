"""A node and a shop on a store with a long history."""

import base64
import csv
import itertools
import sqlite3
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path

from history import ADD_ORDER_CONTACTS, DATES_PER_SHOW, RESTART_SEARCH_INDEX, History, Row
from house import House
from servers import ROOT


class OldHouse(House):
    def __init__(self, history: History, folder: Path, postgres: Path | None, cleanup: ExitStack) -> None:
        super().__init__(folder, postgres, cleanup)
        self.history = history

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
