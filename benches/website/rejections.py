"""The rate of rejected holds through the proxy, beside the node's empty reply. Both are without TLS."""

import base64
import http.client
import json
import re
import statistics
import subprocess
import uuid
from contextlib import closing
from pathlib import Path

from proxies import DOMAIN
from servers import ROOT, Website

BUYERS = 256
ROUNDS = 3


def open_sale(site: Website) -> str:
    """Returns the name of a performance in the arena."""
    plan = base64.b64encode((ROOT / "venues/arena.json").read_bytes()).decode()
    venue = site.call("Catalog/ImportVenue", venueId="hall", seatingPlan=plan, requestId=str(uuid.uuid4()))
    performance = {
        "displayName": "Concert",
        "venue": venue["name"],
        "currencyCode": "KRW",
        "prices": [{"category": category, "amountMinor": 50_000} for category in venue["categories"]],
        "phases": [{"kind": "GENERAL", "openTime": "2020-01-01T00:00:00Z", "closeTime": "2099-01-01T00:00:00Z"}],
    }
    site.call(
        "Catalog/CreatePerformance", performanceId="concert", performance=performance, requestId=str(uuid.uuid4())
    )
    return "performances/concert"


def run_wrk(*arguments: str) -> tuple[int, float]:
    """The number of responses, and their rate."""
    printed = subprocess.check_output(
        ["wrk", "--threads=1", "--connections=128", "--duration=3s", *arguments], text=True
    )
    return int(re.findall(r"(\d+) requests in", printed)[0]), float(re.findall(r"Requests/sec: *([\d.]+)", printed)[0])


def count_rejections(site: Website) -> int:
    with closing(http.client.HTTPConnection("127.0.0.1", site.status[0])) as connection:
        connection.request("GET", "/metrics")
        return sum(
            map(
                int,
                re.findall(r'earlybird_commands_total.*"SEAT_TAKEN".* (\d+)', connection.getresponse().read().decode()),
            )
        )


def measure_rejections(site: Website) -> dict[str, float]:
    performance = open_sale(site)
    arguments = [f"tickets.{DOMAIN}", site.url]
    site.call("Seating/HoldSeats", performance=performance, buyerId="first", seats=[0], requestId=str(uuid.uuid4()))
    for buyer in (f"buyer-{number}" for number in range(BUYERS)):
        token = site.call("Browsers/CreateBrowserSession", performance=performance, buyerId=buyer, origin=site.url)[
            "token"
        ]
        arguments += [
            token,
            json.dumps({"performance": performance, "buyerId": buyer, "seats": [0], "requestId": str(uuid.uuid4())}),
        ]
    url, rounds = f"http://127.0.0.1:{site.ports.front}/earlybird.v1.Seating/HoldSeats", []
    for _ in range(ROUNDS):
        before, (_, empty) = count_rejections(site), run_wrk(f"http://127.0.0.1:{site.status[0]}/healthz")
        sent, rate = run_wrk(f"--script={Path(__file__).with_name('holds.lua')}", url, *arguments)
        if count_rejections(site) - before < sent:
            raise RuntimeError("not every response was SEAT_TAKEN")
        rounds.append((rate / empty, rate, empty))
    labels = ["rejected holds, of the empty reply", "rejected holds a second", "empty replies a second"]
    return dict(zip(labels, statistics.median_low(rounds), strict=True))
