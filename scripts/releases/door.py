"""Records about tickets: keys, reissues, scanners, and scans with each verdict and each conflict."""

import json
import urllib.request
import uuid
from datetime import UTC, datetime

from client import Json, wait_until
from programs import HTTP
from shop import Shop


def check_in(shop: Shop, browsers_address: str) -> None:
    call = shop.client.call
    door = shop.create_performance("door", venue="venues/hall")
    shop.pay(shop.hold(door, "ann", 0, 1, 2, 3), "door-ann")
    start = datetime.fromisoformat(call("Tickets/RotateTicketKey", start_after="10s")["start_time"])
    wait_until("the second key signs", lambda: datetime.now(UTC) > start)
    shop.pay(shop.hold(door, "bob", 4, 5, 6, 14), "door-bob")
    codes = {ticket["seat"]: ticket["code"] for ticket in call("Tickets/ListTickets", parent=door)["tickets"]}
    call("Tickets/ReissueTicket", performance=door, seat=3)

    def create_scanner(name: str, **fields: object) -> Json:
        return call("CheckIns/CreateScanner", performance=door, scanner={"display_name": name, **fields}, ttl="7200s")

    def scan(scanner: Json, **fields: object) -> str:
        scan = {"id": str(uuid.uuid4()), "scan_time": "2026-05-04T19:02:03Z"} | fields
        url = f"http://{browsers_address}/earlybird.v1.CheckIns/CheckIn"
        headers = {"content-type": "application/json", "authorization": f"Bearer {scanner['token']}"}
        body = json.dumps({"performance": door, "scans": [scan]}).encode()
        HTTP.open(urllib.request.Request(url, body, headers)).close()
        return str(scan["id"])

    north, lost = create_scanner("North", zones=["Stalls", "Box"]), create_scanner("Lost")
    create_scanner("Stage door", online_only=True)
    other = call("Tickets/ListTickets", parent="performances/gala")["tickets"][0]["code"]
    for code in (codes[0], codes[0], codes[1], codes[3], codes[14], other, "a receipt"):
        scan(north, code=code)
    for seat in (1, 2):
        scan(north, code=codes[seat], direction="EXIT")
    for seat, shown in ((0, "VALID"), (3, "VALID"), (2, "VOID")):
        scan(lost, code=codes[seat], offline_verdict=shown)
    scan(north, id=scan(north, code=codes[4]), code=codes[4], offline_verdict="VALID")
    call("CheckIns/RevokeScanner", performance=door, scanner=lost["number"])
    scan(lost, code=codes[5], offline_verdict="VALID")
    by_hand = str(uuid.uuid4())
    call("CheckIns/CheckIn", performance=door, scans=[{"id": by_hand, "seat": 6}])
    call("CheckIns/UndoCheckIn", performance=door, scan_id=by_hand)
