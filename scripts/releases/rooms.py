"""Records about waiting rooms: settings, the log with and without a draw, and admissions."""

import http.server
import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta

from client import wait_until
from shop import FAR_FUTURE, Shop

# These buyers keep their numbers in `waitingRooms/drawn`, which stays paused.
ENTRANTS = [f"entrant-{number}" for number in range(7)]
QUICKNET = {
    "schemeID": "bls-unchained-g1-rfc9380",
    "genesis_time": 1_692_803_367,
    "period": 3,
    "public_key": "83cf0f2896adee7eb8b5f01fcad3912212c437e0073e911fb90022d3e760183c8c4b450b6a0a6c3ac6a5776a2d106451"
    "0d1fec758c921cc22b0e17e63aaf4bcb5ed66304de9cf809bd274ca73bab4af5a6e9c76a4bc09e76eae8991ef5ece45a",
}


class RelayHandler(http.server.BaseHTTPRequestHandler):
    """Describes a chain and publishes no round. A draw is therefore announced, and must then be made locally."""

    def do_GET(self) -> None:
        self.send_response(200 if self.path == "/info" else 404)
        self.end_headers()
        self.wfile.write(json.dumps(QUICKNET).encode())

    def log_message(self, format: str, *args: object) -> None:
        pass


@contextmanager
def run_relay() -> Iterator[str]:
    """Yields the URL of a drand relay."""
    with http.server.HTTPServer(("127.0.0.1", 0), RelayHandler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def create_date(shop: Shop, performance: str, room: str) -> str:
    sale = {"kind": "GENERAL", "open_time": "2020-01-01T00:00:00Z", "close_time": FAR_FUTURE, "waiting_room": room}
    return shop.create_performance(performance, phases=[sale])


def admit_buyers(shop: Shop) -> None:
    call, room = shop.client.call, "waitingRooms/queue"
    settings = {"display_name": "Queue", "admissions_per_minute_max": 900, "admission_ttl": "700s", "tick": "0.200s"}
    call("WaitingRooms/CreateWaitingRoom", name=room, waiting_room=settings)
    date = create_date(shop, "queued", room)
    call("WaitingRooms/EnterWaitingRoom", name=room, buyer_ids=["ann", "bob", "cem", "erased-entrant"])
    call("WaitingRooms/LeaveWaitingRoom", name=room, buyer_id="bob")
    turn = {"name": room, "buyer_id": "ann", "performance": date}
    wait_until("a buyer is admitted", lambda: call("WaitingRooms/TakeTurn", **turn)["state"] == "ADMITTED")
    shop.pay(shop.hold(date, "ann", 0, 1), "queued-ann")
    call("WaitingRooms/AdmitBuyer", name=room, buyer_id="cem", performance=date)
    shop.run_job("buyer-erasure", buyer="erased-entrant")
    call("WaitingRooms/UpdateWaitingRoom", name=room, waiting_room={"grades": ["gold"]}, update_mask="grades")


def draw_numbers(shop: Shop) -> None:
    call, room = shop.client.call, "waitingRooms/drawn"
    draw_time = (datetime.now(UTC) + timedelta(seconds=4)).isoformat()
    settings = {"display_name": "Drawn", "open_time": "2022-01-01T00:00:00Z", "draw_time": draw_time, "paused": True}
    call("WaitingRooms/CreateWaitingRoom", name=room, waiting_room=settings)
    create_date(shop, "after-draw", room)
    call("WaitingRooms/EnterWaitingRoom", name=room, buyer_ids=ENTRANTS[:-1])

    def is_announced() -> bool:
        return "beacon" in call("WaitingRooms/GetWaitingRoomStatus", name=room).get("draw", {})

    wait_until("the draw is announced", is_announced)
    call("WaitingRooms/DrawLocally", name=room)
    call("WaitingRooms/EnterWaitingRoom", name=room, buyer_ids=ENTRANTS[-1:])


def admit_to_waitlist(shop: Shop) -> None:
    """A date without free seats gives turns for its waitlists."""
    call, room = shop.client.call, "waitingRooms/full"
    call("WaitingRooms/CreateWaitingRoom", name=room, waiting_room={"display_name": "Full", "tick": "0.200s"})
    sale = {"kind": "GENERAL", "open_time": "2020-01-01T00:00:00Z", "close_time": FAR_FUTURE, "waitlist_open": True}
    date = shop.create_performance("full", phases=[sale | {"waiting_room": room}])
    free = call("Seating/GetSeatMap", performance=date)["counts"]["free"]
    call("BoxOffice/IssueComplimentary", performance=date, buyer_id="critic", seats=[0])
    call("Admin/BlockSeats", performance=date, seats=list(range(1, free)))
    call("WaitingRooms/EnterWaitingRoom", name=room, buyer_ids=["ann"])
    turn = {"name": room, "buyer_id": "ann", "performance": date}
    wait_until("a buyer is admitted", lambda: call("WaitingRooms/TakeTurn", **turn)["state"] == "ADMITTED")
    shop.join(date, "ann", 0)
