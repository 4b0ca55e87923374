"""Measures everyday reads in two houses, of which one has ten times the history. A wrong answer is an error."""

import argparse
import itertools
import statistics
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from history import COMMON_NAMES, DAY_MS, OLDEST_BUYER, TODAY_MS, History, write_time
from old_house import OldHouse
from usage import read_processes

# The shop keeps what it has read for a second.
CACHE_S = 1.1
# Spaces change no result, but each number of them is a search that the shop has not cached.
SPACES = itertools.count(1)

Read = Callable[[OldHouse], object]


def search(method: str, text: str, house: OldHouse) -> bool:
    """Follows the pages up to the first match."""
    request = {"parent": "performances/-"} if method == "Orders/ListOrders" else {}
    while True:
        page = house.call(method, text=text, **request)
        if found := page.get("orders") or page.get("contacts"):
            return text in COMMON_NAMES or found[0]["buyerId"] == OLDEST_BUYER
        if not page.get("nextPageToken"):
            return text == "Nobody Here"
        request["pageToken"] = page["nextPageToken"]


def cash_up(days_ago: int, house: OldHouse) -> object:
    start = TODAY_MS - days_ago * DAY_MS
    return house.call(
        "BoxOffice/GetCashUp", fromTime=write_time(start), toTime=write_time(start + DAY_MS), timeZone="UTC"
    )["lines"]


def open_console(house: OldHouse) -> object:
    """The dates with their seat counts, the open tasks and the takings, one call after the other."""
    dates = house.call("Catalog/ListPerformances", pageSize=1000, fromTime=write_time(TODAY_MS - 7 * DAY_MS))[
        "performances"
    ]
    for date in dates[:50]:
        house.call("Seating/GetSeatMap", performance=date["name"])
    for method in ["Catalog/ListVenues", "Jobs/ListJobs", "Payments/ListDifferences", "Contacts/ListErasureRequests"]:
        house.call(method, pageSize=1000)
    refunds = house.call("Orders/ListOrders", parent="performances/-", states=["REFUNDING"], pageSize=1000)
    return not refunds.get("nextPageToken") and cash_up(1, house)


def open_page(path: str, house: OldHouse) -> bool:
    return "Revue" in house.fetch(house.shop, path.format(spaces="+" * next(SPACES)))


SEARCHES = ["Elise Quill", "Quill Mara", "m.quill@example.org", "02-555-0123", "lise Qui", "Nobody Here", *COMMON_NAMES]
READS: dict[str, Read] = {
    **{f"Orders: {text}": partial(search, "Orders/ListOrders", text) for text in SEARCHES},
    **{f"Contacts: {text}": partial(search, "Contacts/SearchContacts", text) for text in SEARCHES},
    "Shop: list, caches expired": partial(open_page, "/"),
    "Shop: search for all shows, repeated": partial(open_page, "/?q=revue"),
    "Shop: search for all shows, new": partial(open_page, "/?q=revue{spaces}revue"),
    "Shop: search for one show, new": partial(open_page, "/?q=revue{spaces}ban1"),
    "Shop: search for one show, caches expired": partial(open_page, "/?q=ban1"),
    "Shop: My tickets": partial(open_page, "/orders"),
    "Console: first page": open_console,
    "Cash-up: yesterday": partial(cash_up, 1),
    "Cash-up: in the first weeks": lambda house: cash_up(house.history.dates * 7 // 10, house),
}


def print_heading(title: str, dates: int) -> None:
    print(f"\n{title:56}{dates // 10:10}{dates:10}{'ratio':>8}")


def report(label: str, figures: list[float]) -> None:
    print(f"{label:56}{figures[0]:10.1f}{figures[1]:10.1f}{figures[1] / figures[0]:8.2f}", flush=True)


def measure(label: str, houses: list[OldHouse], rounds: int, read: Read, prepare: Read) -> None:
    """Reports the median of each house. They take turns, and the first round only warms them."""
    times: list[list[float]] = [[], []]
    for _, (house, taken) in itertools.product(range(rounds + 1), zip(houses, times, strict=True)):
        prepare(house)
        began = time.perf_counter()
        if not read(house):
            raise RuntimeError(f"{label}: wrong answer with {house.history.dates} dates")
        taken.append((time.perf_counter() - began) * 1000)
    report(f"{label}, ms", [statistics.median(taken[1:]) for taken in times])


def measure_reads(houses: list[OldHouse], programs: Path, rounds: int) -> None:
    def start(house: OldHouse) -> object:
        house.start_node(programs)
        return house.running

    measure("Start", houses, rounds, start, OldHouse.stop)
    time.sleep(min(rounds, 10))
    nodes = [house.running[0].pid for house in houses]
    report("Idle node, MB", [read_processes({node: "node"})[node][2] for node in nodes])
    for house in houses:
        house.start_shop(programs)
    for label, read in READS.items():
        prepare: Read = (lambda _: time.sleep(CACHE_S / 2)) if "expired" in label else (lambda _: None)
        measure(label, houses, rounds, read, prepare)
    for house in houses:
        house.stop()
    report("Store, MB", [house.measure_store_mb() for house in houses])


def compare_houses(programs: Path, old: Path | None, store: str, dates: int, rounds: int) -> None:
    with ExitStack() as cleanup:
        houses = []
        for count in [dates // 10, dates]:
            folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="earlybird-history-")))
            houses.append(
                OldHouse(History(count), folder, programs / "temp-postgres" if store == "postgres" else None, cleanup)
            )
            houses[-1].fill(old or programs)
        print_heading(store + ", older release" if old else store, dates)
        report("Filling the search index, s", [house.fill_search_index(old or programs) for house in houses])
        if old:
            measure_reads(houses, old, rounds)
            print_heading(store, dates)
            report("Upgrade: until the node serves, s", [house.upgrade(programs) for house in houses])
        measure_reads(houses, programs, rounds)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder of the programs")
    parser.add_argument(
        "--old", type=Path, help="the folder of an older release's programs, which write the history and run first"
    )
    parser.add_argument("--only", choices=["postgres", "sqlite"], action="append")
    parser.add_argument("--dates", type=int, default=5_000, help="of the larger house; a multiple of 100, from 200 on")
    parser.add_argument("--rounds", type=int, default=21)
    flags = parser.parse_args()
    for store in flags.only or ["postgres", "sqlite"]:
        compare_houses(flags.programs.resolve(), flags.old and flags.old.resolve(), store, flags.dates, flags.rounds)


if __name__ == "__main__":
    main()
