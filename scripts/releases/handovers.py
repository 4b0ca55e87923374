"""Records about seats that change hands: groups on waitlists, transfers and resale."""

from datetime import UTC, datetime, timedelta

from client import Json
from shop import Shop

POLICIES = {
    "transfer_policy": {"close_before_start": "3600s"},
    "resale_policy": {"close_before_start": "7200s", "fee_basis_points": 700, "fee_per_seat_minor": 300},
    "return_policy": {},
}


def offer_transfer(shop: Shop, order: Json, seat: int) -> str:
    fields = {"order": order["name"], "buyer_id": order["buyer_id"], "recipient_email": "bob@example.com"}
    return str(shop.client.call("Tickets/TransferTicket", seats=[seat], **fields)["token"])


def transfer_tickets(shop: Shop) -> None:
    call = shop.client.call
    given = shop.create_performance("given", **POLICIES)
    order = shop.pay(shop.hold(given, "ann", 0, 1, 2, 3), "given-ann")
    call("Tickets/CancelTransfer", performance=given, token=offer_transfer(shop, order, 0), buyer_id="ann")
    for seat in (1, 2, 3):
        call("Tickets/AcceptTransfer", performance=given, token=offer_transfer(shop, order, seat), buyer_id="bob")
    call("Tickets/ReturnTicket", order=order["name"], buyer_id="bob", seats=[2])
    shop.refund(order, "PARTIALLY_REFUNDED", seats=[3])

    running = shop.create_performance("running-transfer", **POLICIES)
    offer_transfer(shop, shop.pay(shop.hold(running, "ann", 4), "running-transfer-ann"), 4)


def resell_seats(shop: Shop) -> None:
    """Seat 3 stays listed, and a group of three stays on the waitlist."""
    call = shop.client.call
    resold = shop.create_performance("resold", venue="venues/hall", **POLICIES)
    call("Admin/BlockSeats", performance=resold, seats=list(range(4, 12)))
    order = shop.pay(shop.hold(resold, "ann", 0, 1, 2, 3), "resold-ann")
    for buyer, count in (("cem", 3), ("bob", 2), ("dan", 4)):
        call("Waitlist/JoinWaitlist", performance=resold, buyer_id=buyer, category="VIP", count=count)
    call("Waitlist/LeaveWaitlist", performance=resold, buyer_id="dan", category="VIP")
    seller = {"name": order["name"], "buyer_id": "ann"}
    call("Orders/ListForResale", **seller, seats=[0, 1])
    shop.pay(shop.holds(resold, "bob")[0], "resold-bob")
    shop.await_order(order, "PARTIALLY_REFUNDED")

    call("Orders/ListForResale", **seller, seats=[2, 3])
    hold = shop.hold(resold, "eve", 2)
    call("Orders/WithdrawFromResale", name=order["name"], seats=[2])
    shop.release(hold)


def pass_over_group(shop: Shop) -> None:
    """A buyer waits for a pair, and gives one back twice. Another group gets the first, and the second stays free."""
    call = shop.client.call
    barred = shop.create_performance("barred", venue="venues/hall", limits={"hold_again_after": "60s"})
    call("Admin/BlockSeats", performance=barred, seats=[2, *range(5, 12)])
    holds = [shop.hold(barred, "ann", 0, 1), shop.hold(barred, "ann", 3, 4)]
    for buyer in ("ann", "bob"):
        call("Waitlist/JoinWaitlist", performance=barred, buyer_id=buyer, category="VIP", count=2)
    for hold in holds:
        shop.release(hold)
    shop.pay(shop.holds(barred, "bob")[0], "barred-bob")


def bound_deadlines(shop: Shop) -> None:
    """A refund ends a transfer link, and the close of resale shortens the hold on a listed seat."""
    start = (datetime.now(UTC) + timedelta(seconds=7_200 + 200)).isoformat()
    bounded = shop.create_performance("running-resale", start_time=start, **POLICIES)
    order = shop.pay(shop.hold(bounded, "ann", 0, 1), "running-resale-ann")
    offer_transfer(shop, order, 0)
    shop.refund(order, "PARTIALLY_REFUNDED", seats=[0])
    shop.client.call("Orders/ListForResale", name=order["name"], buyer_id="ann", seats=[1])
    shop.hold(bounded, "bob", 1)
