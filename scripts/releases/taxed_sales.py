"""Records about money: tax, limits of codes and coupons, postponements, long holds, Stripe, lost fees and debts."""

import base64
import uuid
from datetime import UTC, datetime, timedelta

from client import Json
from shop import FAR_FUTURE, Shop

STUDIO = "\n".join(
    ["zone,row,seat,category,wheelchair", *(f"Floor,A,{n},VIP,no" for n in range(1, 10)), "Floor,B,1,VIP,yes"]
)
TAX = {
    "tax_rates": [{"name": "reduced", "basis_points": 700}, {"name": "standard", "basis_points": 1_900}],
    "default_tax_rate": "reduced",
    "fee_tax_rate": "standard",
    "booking_fee_minor": 1_100,
}


def create_date(shop: Shop, prefix: str, **terms: object) -> str:
    plan = base64.b64encode(STUDIO.encode()).decode()
    venue = shop.client.call("Catalog/ImportVenue", venue_id=f"{prefix}studio", seating_plan=plan)["name"]
    prices = [{"category": "VIP", "amount_minor": 90_000}]
    return shop.create_performance(f"{prefix}taxed", venue=venue, prices=prices, **TAX, **terms)


def sell_with_tax(shop: Shop) -> None:
    call = shop.client.call
    steps: list[Json] = [{"hours_after_payment_max": 5, "fee_basis_points": 0}, {"fee_basis_points": 1_200}]
    taxed = create_date(
        shop,
        "",
        refund_policy={"steps": steps, "time_zone": "Asia/Seoul", "remaining_seats_must_qualify": True},
        allotments=[{"id": "friends", "seats": [0, 1, 2], "grades": ["friend"]}],
    )
    code = "FRIEND-2090"
    limits = {"buyers_max": 4, "tickets_max": 3, "frees_when_unused": True}
    call("AccessCodes/CreateAccessCodes", parent="accessCodeSets/friends", grade="friend", codes=[code], **limits)
    terms = {"amount_minor": 6_000, "spend_min_minor": 100_000, "orders_max": 9, "currency_code": "KRW"}
    campaign = {"display_name": "Pairs", "valid_until": FAR_FUTURE, **terms}
    call("Coupons/CreateCampaign", campaign_id="pairs", campaign=campaign)
    coupon = call("Coupons/IssueCoupon", campaign="campaigns/pairs", member_id="ann")["name"]
    access = {"allotment": "friends", "access_code": code}
    hold = call("Seating/HoldSeats", performance=taxed, buyer_id="ann", seats=[0, 1], **access)
    shop.pay(hold, "taxed-ann", coupon=coupon)

    reservation = {"expire_time": (datetime.now(UTC) + timedelta(days=5)).isoformat(), "seats": [4, 5]}
    hold = call("BoxOffice/CreateLongHold", performance=taxed, buyer_id="bob", **reservation)
    order = shop.pay(hold, "taxed-bob", tickets=[])
    call("BoxOffice/CreateLongHold", performance=shop.create_performance("running-hold"), buyer_id="cem", **reservation)
    call("CheckIns/CheckIn", performance=taxed, scans=[{"id": str(uuid.uuid4()), "seat": 4}])
    call("Tickets/ReissueTicket", performance=taxed, seat=4)
    # The second request has no effect, and its entry only keeps the answer.
    for _ in range(2):
        call("Allotments/ReleaseAllotment", performance=taxed, allotment="friends")

    moved = {"name": taxed, "start_time": "2090-02-02T19:30:00Z"}
    call("Admin/UpdatePerformance", performance=moved, update_mask="startTime")
    times = {"start_time": "2090-04-01T19:30:00Z", "full_refund_close_time": "2090-03-05T00:00:00Z"}
    call("Admin/PostponePerformance", name=taxed, reason="A flood", **times)
    shop.refund(order, "PARTIALLY_REFUNDED", buyer_id="bob", seats=[5])


def pay_through_stripe(shop: Shop) -> None:
    """The organiser `blue` has an account of its own at Stripe."""
    date = create_date(shop, "blue--", currency_code="EUR")
    shop.refund(shop.pay(shop.hold(date, "ann", 0, 1), "ctoken_1", tickets=[]), "PARTIALLY_REFUNDED", seats=[1])
    hold = shop.hold(date, "bob", 2)
    shop.pay(hold, "ctoken_sim.decline.2", "DECLINED", tickets=[])
    order = shop.pay(hold, "ctoken_sim.action.3", "PAYING", tickets=[])
    shop.client.call("Orders/CancelPayment", name=order["name"])
    shop.release(hold)


def lose_fees(shop: Shop) -> None:
    """A refund keeps a fee, which the provider then pays back too. The tax rate has a third decimal."""
    rates = [{"name": "city", "basis_points": 887, "basis_point_tenths": 5}]
    lost = shop.create_performance("lost", tax_rates=rates, default_tax_rate="city")
    order = shop.pay(shop.hold(lost, "ann", 0), "lost-ann")
    shop.refund(order, "REFUNDED", fee_minor=4_321)
    shop.provider.post("/v1/payments/lost-ann/cancel", {"cancelReason": "By hand"})
    shop.reconcile()
    assert shop.client.call("Orders/GetOrder", name=order["name"])["fees_minor"] == "0"


def owe_money(shop: Shop) -> None:
    """Two refunds of one order wait for the box office, while its third ticket is reissued."""
    call = shop.client.call
    owed = shop.create_performance("owed")
    hold = call("Seating/HoldSeats", performance=owed, buyer_id="ann", seats=[0, 1, 2], box_office=True)
    sale = {"hold": hold["name"], "buyer_id": "ann", "amount_minor": hold["amount_minor"]}
    order = call("BoxOffice/SellHold", **sale, channel="BOX_OFFICE_CASH")
    for seat in (0, 1):
        shop.refund(order, "REFUNDING", seats=[seat])
    call("Tickets/ReissueTicket", performance=owed, seat=2)
