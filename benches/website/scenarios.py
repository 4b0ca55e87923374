"""The runs of `make bench-shop`. Each returns its figures by label."""

import statistics
import threading
from collections.abc import Callable
from dataclasses import replace

from rejections import measure_rejections
from servers import Run, Setup, Website, open_website, wait_until
from usage import Meter, Usage

Figures = dict[str, float]

# The simulator and rush's mail server stand in for other companies' servers.
SERVERS = ["proxy", "shop", "node", "PostgreSQL"]
VIEWERS = 3_000
ORDERS = 600
MISSION_S = 300
MISSION_PEAK_PER_S = 40_000
TRIES = 20
# An abandoned hold would leave the servers idle until it expires.
WITHOUT_EXPIRY = "--abandon 0 --release 0.15 --hold-ttl 10m"


def print_usage(title: str, usage: Usage, count: int) -> float:
    """Returns the CPU milliseconds of all servers for one of `count`."""
    print(f"\n{title}: {count:,} in {usage.seconds:.0f} s\n{'':12}{'CPU s':>9}{'ms each':>9}{'peak MB':>9}")
    for name, cpu_s in usage.cpu_s.items():
        print(f"{name:12}{cpu_s:9.1f}{1e3 * cpu_s / count:9.2f}{usage.memory_mb[name]:9.0f}")
    return 1e3 * sum(usage.cpu_s[name] for name in SERVERS) / count


def require_sellout(run: Run) -> Run:
    if not run.has_passed or run.report["seats_sold"] != run.report["seats"]:
        raise RuntimeError("the sale has not sold out, or a check has failed")
    return run


def measure_buyers(setup: Setup) -> Figures:
    """3,000 buyers for 300 seats, at the mission's average rate."""
    with open_website(setup) as site:
        run = require_sellout(site.run_rush(f"--seats 300 --duration 45s --burst 0s {WITHOUT_EXPIRY}"))
    return {
        "CPU ms for a sign-in": print_usage("Sign-ins", run.usage["Signing in"], 3_000),
        "CPU ms for a signed-in buyer": print_usage("Buyers", run.usage["Selling"], 3_000),
    }


def measure_holds(setup: Setup) -> Figures:
    with open_website(replace(setup, has_tls=False)) as site:
        return measure_rejections(site)


def measure_viewers(setup: Setup) -> Figures:
    with open_website(setup) as site:
        site.run_rush("--watch --buyers 10 --vip-share 0 --compress 10 --duration 10s")
        idle = Meter(site.roots).finish()
        run = site.run_rush(f"--watch --buyers {VIEWERS} --compress 1 --duration 15s")
    usage, figures = run.usage["Watching"], {}
    print_usage("Viewers", usage, VIEWERS)
    for name in ["node", "proxy"]:
        figures[f"{name}'s CPU microseconds a second for a viewer"] = 1e6 * usage.cpu_s[name] / usage.seconds / VIEWERS
        figures[f"{name}'s KB for a viewer"] = 1e3 * (usage.memory_mb[name] - idle.memory_mb[name]) / VIEWERS
    return figures | {"seconds until a change is seen, p99": run.report["steps"]["see_change"]["p99_ms"] / 1e3}


def measure_orders(setup: Setup) -> Figures:
    """Buyers who hold two seats and pay, less the same buyers when they hold and leave."""
    flags = (
        f"--buyers {ORDERS} --tries 1 --best-available 1 --multi 0,1 --vip-share 0 --release 0 --decline 0 --no-settle"
    )
    flags += " --think-time 0s --duration 10s --connected 50"
    with open_website(setup) as site:
        held, paid = (site.run_rush(f"{flags} --pay {pay} --abandon {1 - pay}") for pay in (0, 1))
    if not paid.has_passed or paid.report["orders"] != ORDERS:
        raise RuntimeError("not every buyer has got tickets")
    without_order = print_usage("Holds", held.usage["Selling"], ORDERS)
    return {"CPU ms for a paid and mailed order": print_usage("Orders", paid.usage["Selling"], ORDERS) - without_order}


def sell_with_faults(site: Website, flags: str) -> Run:
    """Kills a shop and the performance's owner as soon as seats are sold, while other buyers pay."""
    killed = threading.Event()

    def kill_servers() -> None:
        name = site.call("Catalog/ListPerformances")["performances"][-1]["name"]
        wait_until("sale", lambda: site.call("Seating/GetSeatMap", performance=name)["counts"].get("sold"))
        site.shops[0].kill()
        site.nodes[0].kill()
        killed.set()

    run = site.run_rush(f"{flags} {WITHOUT_EXPIRY}", threading.Thread(target=kill_servers, daemon=True).start)
    if not killed.is_set():
        raise RuntimeError("no server was killed")
    return require_sellout(run)


def measure_faults(setup: Setup) -> Figures:
    with open_website(replace(setup, nodes=3, shops=2)) as site:
        run = sell_with_faults(site, "--seats 2000 --buyers 4000 --duration 100s --presale 0s --mail-outage 1m")
    print_usage("Buyers with faults", run.usage["Selling"], 4_000)
    return {"faults: longest payment, seconds": run.report["steps"]["payment"]["max_ms"] / 1e3}


def measure_overload(setup: Setup) -> Figures:
    """The first sale finds the buyers a second that this machine serves. In the second, five times as many arrive."""
    flags = "--seats 5000 --buyers 8000 --compress 1 --think-time 100ms --presale 0s --burst 1ms --burst-share 0 "
    flags += WITHOUT_EXPIRY
    with open_website(setup) as site:
        seconds = require_sellout(site.run_rush(f"{flags} --duration 1ms --connected 1000")).report["sale_s"]
        run = require_sellout(site.run_rush(f"{flags} --duration {1e3 * seconds / 5:.0f}ms"))
    print_usage("Buyers at five times the capacity", run.usage["Selling"], 8_000)
    return {
        "overload: pages that retried": run.report["retry_pages"],
        "overload: payment, p99 seconds": run.report["steps"]["payment"]["p99_ms"] / 1e3,
        "overload: shop's peak MB": run.usage["Selling"].memory_mb["shop"],
    }


def measure_growth(setup: Setup) -> Figures:
    """100,000 buyers, between two sales of a tenth, because the machine's speed drifts. None of them is overloaded."""
    flags = f"--compress 1 --think-time 100ms --presale 0s --duration 1s --burst 0s --connected 500 {WITHOUT_EXPIRY}"
    costs_ms = []
    with open_website(setup) as site:
        for seats in (1_000, 10_000, 1_000):
            run = require_sellout(site.run_rush(f"{flags} --seats {seats} --vip-share 0"))
            costs_ms.append(print_usage("Buyers", run.usage["Selling"], 10 * seats))
    before, whole, after = costs_ms
    return {"CPU of ten times the buyers": 10 * whole / statistics.mean([before, after])}


def measure_mission(setup: Setup) -> Figures:
    """100,000 buyers for the arena, and the same buyers again through a waiting room."""
    with open_website(setup) as site:
        whole = site.run_rush("--compress 1 --think-time 400ms --presale 10s --hold-ttl 5m")
        print_usage("Sign-ins", whole.usage["Signing in"], 100_000)
        buyer_ms = print_usage("Buyers", whole.usage["Selling"], 100_000)
        queued = site.run_rush("--room --compress 5 --think-time 500ms --hold-ttl 45s --connected 600")
        queued_ms = print_usage("Buyers in a waiting room", queued.usage["Selling"], 100_000)
    for run in (whole, queued):
        require_sellout(run)
    return {
        "mission: seconds": whole.report["sale_s"],
        "mission: CPU ms for a buyer": buyer_ms,
        "mission: cores for five minutes": buyer_ms * 100 / MISSION_S,
        "mission: cores for the peak": buyer_ms / 1e3 * MISSION_PEAK_PER_S / TRIES,
        "waiting room: seconds": queued.report["sale_s"],
        "waiting room: CPU ms for a buyer": queued_ms,
    }


SCENARIOS: dict[str, Callable[[Setup], Figures]] = {
    "buyers": measure_buyers,
    "holds": measure_holds,
    "viewers": measure_viewers,
    "orders": measure_orders,
    "faults": measure_faults,
    "overload": measure_overload,
    "growth": measure_growth,
    "mission": measure_mission,
}
