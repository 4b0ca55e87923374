"""The steps of a sale, on top of the client."""

import base64
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

from client import CallError, Client, Json, wait_until
from programs import Provider

REPOSITORY = Path(__file__).resolve().parents[2]
# Sales and coupons end long after any run of the tests.
FAR_FUTURE = "2090-01-01T00:00:00Z"
ACCOUNT = {"bank_code": "88", "account_number": "110123456789", "holder_name": "Account Holder"}


def prices(vip: int) -> list[Json]:
    amounts = {"VIP": vip, "R": 70_000, "S": 50_000, "A": 30_000}
    return [{"category": category, "amount_minor": amount} for category, amount in amounts.items()]


@dataclass
class Shop:
    client: Client
    provider: Provider

    def import_venue(self, venue: str) -> None:
        plan = base64.b64encode((REPOSITORY / "venues/club.json").read_bytes()).decode()
        self.client.call("Catalog/ImportVenue", venue_id=venue, seating_plan=plan)

    def create_performance(self, performance: str, **terms: object) -> str:
        sale = {"kind": "GENERAL", "open_time": "2020-01-01T00:00:00Z", "close_time": FAR_FUTURE, "waitlist_open": True}
        usual = {
            "display_name": performance.title(),
            "venue": "venues/club",
            "start_time": "2090-02-01T19:30:00Z",
            "currency_code": "KRW",
            "prices": prices(90_000),
            "phases": [sale],
            "deposit_ttl": "86400s",
        }
        self.client.call("Catalog/CreatePerformance", performance_id=performance, performance=usual | terms)
        return f"performances/{performance}"

    def hold(self, performance: str, buyer: str, *seats: int) -> Json:
        return self.client.call("Seating/HoldSeats", performance=performance, buyer_id=buyer, seats=list(seats))

    def release(self, hold: Json) -> None:
        self.client.call("Seating/ReleaseHold", name=hold["name"], buyer_id=hold["buyer_id"])

    def join(self, performance: str, buyer: str, seat: int) -> None:
        self.client.call("Waitlist/JoinWaitlist", performance=performance, buyer_id=buyer, seat=seat)

    def holds(self, performance: str, buyer: str) -> list[Json]:
        return list(self.client.call("Seating/ListHolds", parent=performance, buyer_id=buyer)["holds"])

    def pay(self, hold: Json, key: str, state: str = "PAID", **choices: object) -> Json:
        """Pays a hold with a key of `toss-sim`, and returns the order, which must be in this state."""
        fields = {"hold": hold["name"], "buyer_id": hold["buyer_id"], **choices}
        amount = self.client.call("Coupons/QuotePrice", **fields)["payable_minor"] if choices else hold["amount_minor"]
        try:
            self.client.call(
                "Orders/PayHold", 3 if state == "PAYING" else 30, amount_minor=amount, payment_key=key, **fields
            )
        except CallError:
            if state not in ("DECLINED", "PAYING"):
                raise
        performance = hold["name"].split("/holds/")[0]
        order: Json = self.client.call("Orders/ListOrders", parent=performance, buyer_id=hold["buyer_id"])["orders"][0]
        self.await_order(order, state)
        return order

    def refund(self, order: Json, state: str, **fields: object) -> None:
        """Asks for a refund and waits for this state of the order. The call fails if the refund fails or waits."""
        known = len(self.client.call("Orders/GetOrder", name=order["name"])["refunds"])
        try:
            self.client.call("Orders/RefundOrder", 3, name=order["name"], **fields)
        except CallError:
            if len(self.client.call("Orders/GetOrder", name=order["name"])["refunds"]) == known:
                raise
        self.await_order(order, state)

    def await_order(self, order: Json, state: str) -> None:
        def has_state() -> bool:
            return bool(self.client.call("Orders/GetOrder", name=order["name"])["state"] == state)

        wait_until(f"{order['name']} is {state}", has_state)

    def await_job(self, name: str, state: str = "SUCCEEDED") -> None:
        def read_job() -> Json:
            return self.client.call("Jobs/GetJob", name=name)

        wait_until(f"{name} has ended", lambda: read_job()["state"] not in ("PENDING", "RUNNING"))
        assert read_job()["state"] == state, read_job()

    def run_job(self, kind: str, **arguments: str) -> None:
        self.await_job(self.client.call("Jobs/StartJob", kind=kind, arguments=arguments)["name"])

    def reconcile(self) -> None:
        now = datetime.now(UTC)
        start, end = now - timedelta(hours=1), now + timedelta(minutes=1)
        self.client.call("Payments/Reconcile", from_time=start.isoformat(), to_time=end.isoformat(), repair=True)

    def load(self, performance: str) -> bool:
        """Brings a performance into the memory of the node. False if the node did not answer in time."""
        with suppress(CallError):
            return bool(self.client.call("Seating/GetSeatMap", performance=performance))
        return False
