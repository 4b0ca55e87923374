"""Measures the CPU time to create, edit and list a run of dates. A wrong answer is an error."""

import argparse
import resource
import statistics
import subprocess
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable
from contextlib import ExitStack
from datetime import date, timedelta
from pathlib import Path

from house import House
from servers import ROOT
from usage import read_cpu_s

# The node's work after a change counts too, such as the summaries of new dates.
SETTLE_S = 3.0
# The shop keeps what it has read for a second.
CACHE_S = 1.1
TITLE = "The Paper Orchard"
PAGES = {"list": "/", "search": "/?q=orchard"}

# CPU milliseconds by task and by program.
Figures = dict[str, dict[str, float]]


def write_sale_file(dates: int, price: int) -> str:
    """A show with two dates a day, from next month on."""
    first_day = date.today() + timedelta(days=30)
    starts = [f"{first_day + timedelta(days=index // 2)} {['14:00', '19:30'][index % 2]}" for index in range(dates)]
    return f"""
        [venue]
        id = "lantern-theatre"
        time_zone = "Asia/Seoul"
        seating_plan = '{ROOT / "venues/theatre.json"}'

        [show]
        id = "paper-orchard"
        title = "{TITLE}"

        [defaults]
        display_name = "{TITLE}"
        currency_code = "KRW"
        prices = [
            {{ category = "R", amount_minor = {price} }},
            {{ category = "S", amount_minor = 55_000 }},
            {{ category = "A", amount_minor = 33_000 }},
            {{ category = "Wheelchair", amount_minor = 33_000 }},
            {{ category = "Companion", amount_minor = 33_000 }},
        ]
        phases = [{{ kind = "GENERAL", open_time = 2020-01-01 10:00, close_time = "start" }}]
        refund_policy = {{ close_time = "1day before start" }}

        [[performances]]
        id = "paper-orchard"
        dates = [{", ".join(starts)}]
    """


def read_clients_cpu_s() -> float:
    """The CPU seconds of all child processes that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(house: House, read_client_s: Callable[[], float], task: Callable[[], None]) -> dict[str, float]:
    node = house.running[0].pid
    node_s, client_s = read_cpu_s(node), read_client_s()
    task()
    return {"node": (read_cpu_s(node) - node_s) * 1000, "client": (read_client_s() - client_s) * 1000}


def measure_apply(house: House, programs: Path, dates: int, price: int) -> dict[str, float]:
    file = house.folder / "sale.toml"
    file.write_text(write_sale_file(dates, price))

    def apply() -> None:
        flags = ["--yes", "--endpoint", f"http://127.0.0.1:{house.grpc}", "--timeout", "2m"]
        done = subprocess.run([programs / "earlybirdctl", "apply", file, *flags], env={}, capture_output=True)
        if done.returncode:
            raise RuntimeError(done.stderr.decode())
        time.sleep(SETTLE_S)

    figure = measure(house, read_clients_cpu_s, apply)
    page, priced = {"nextPageToken": ""}, 0
    while "nextPageToken" in page:
        page = house.call("Catalog/ListPerformances", pageSize=1000, pageToken=page["nextPageToken"])
        priced += sum(f"'{price}'" in str(one["prices"]) for one in page.get("performances", []))
    if priced != dates:
        raise RuntimeError(f"{priced} of {dates} dates have the price {price}")
    return figure


def measure_page(house: House, path: str, pause_s: float) -> dict[str, float]:
    def fetch() -> None:
        if TITLE not in house.fetch(house.shop, path):
            raise RuntimeError(f"{path} does not show the run")

    time.sleep(pause_s)
    return measure(house, lambda: read_cpu_s(house.running[1].pid), fetch)


def measure_run(programs: Path, dates: int, rounds: int) -> Figures:
    """The median of each task. Each round has a new SQLite store, so that the node's CPU time includes the store's."""
    samples = defaultdict(list)
    for _ in range(rounds):
        with tempfile.TemporaryDirectory(prefix="earlybird-runs-") as folder, ExitStack() as cleanup:
            house = House(Path(folder), None, cleanup)
            house.start_node(programs)
            samples["Create the run"].append(measure_apply(house, programs, dates, 66_000))
            # A manager edits a run days later, when none of its dates is in memory.
            house.stop()
            house.start_node(programs)
            time.sleep(SETTLE_S)
            samples["Edit a price of all dates"].append(measure_apply(house, programs, dates, 77_000))
            house.start_shop(programs)
            for name, path in PAGES.items():
                measure_page(house, path, 0)
                samples[f"Shop: {name}, caches expired"].append(measure_page(house, path, CACHE_S))
                samples[f"Shop: {name}, repeated"].append(measure_page(house, path, 0))
    return {
        task: {part: statistics.median(sample[part] for sample in taken) for part in taken[0]}
        for task, taken in samples.items()
    }


def report(dates: int, new: Figures, old: Figures | None) -> None:
    """The client is `earlybirdctl` or the shop."""
    headings = ["node", "client", "both"] + (["old node", "old client", "old both", "ratio"] if old else [])
    print(f"\n{f'{dates} dates, CPU ms':32}" + "".join(f"{heading:>12}" for heading in headings))
    for task, parts in new.items():
        columns = [*parts.values(), sum(parts.values())]
        if old:
            older = old[task].values()
            columns += [*older, sum(older), sum(parts.values()) / sum(older)]
        print(f"{task:32}" + "".join(f"{column:12.2f}" for column in columns), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder of the programs")
    parser.add_argument("--old", type=Path, help="the folder of an older release's programs, which run first")
    parser.add_argument("--dates", type=int, nargs="+", default=[100, 1_000])
    parser.add_argument("--rounds", type=int, default=5)
    flags = parser.parse_args()
    for dates in flags.dates:
        old = flags.old and measure_run(flags.old.resolve(), dates, flags.rounds)
        report(dates, measure_run(flags.programs.resolve(), dates, flags.rounds), old)


if __name__ == "__main__":
    main()
