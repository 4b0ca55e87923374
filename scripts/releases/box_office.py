"""Records about inventory and orders: standing areas, allotments, codes, sales channels and exchanges."""

import base64
from datetime import UTC, datetime, timedelta

from client import Json, wait_until
from shop import FAR_FUTURE, Shop, prices

# Seats 0 to 11 are in the stalls. Seat 12 is a wheelchair place, 13 its companion seat, and standing places follow.
HALL = "\n".join(
    [
        "zone,row,seat,category,companion",
        *(f"Stalls,A,{number},VIP,no" for number in range(1, 13)),
        "Box,B,1,R,no",
        "Box,B,2,S,yes",
    ]
)


def sell_in_hall(shop: Shop) -> None:
    call = shop.client.call
    hall = create_hall(shop)
    codes = {"parent": "accessCodeSets/fans", "grade": "fan", "performances": [hall]}
    call(
        "AccessCodes/CreateAccessCodes", **codes, buyers_max=3, codes=["FAN-CLUB-2090", "REVOKED-2090", "KIRMIZI-2090"]
    )
    call("AccessCodes/CreateAccessCodes", **codes, buyers_max=1, count=2)
    call("AccessCodes/RevokeAccessCode", parent=codes["parent"], code="REVOKED-2090")

    code = "FAN-CLUB-2090"
    hold = call("Seating/HoldSeats", performance=hall, buyer_id="ann", seats=[0, 1], allotment="fans", access_code=code)
    shop.pay(hold, "hall-ann", tickets=[{"seat": 1, "ticket_type": "member"}], access_code=code)
    shop.pay(shop.hold(hall, "bob", 12, 13), "hall-bob", coupon=claim_promo_code(shop, hall, "bob"))
    standing = call("Seating/HoldBestAvailable", performance=hall, buyer_id="cem", count=3, category="A")
    shop.pay(standing, "hall-cem", tickets=[])

    cash = sell_at_counter(shop, hall, "dan", 6, "BOX_OFFICE_CASH")
    card = sell_at_counter(shop, hall, "eve", 7, "BOX_OFFICE_CARD")
    call(
        "BoxOffice/IssueComplimentary", performance=hall, buyer_id="critic", seats=[4], allotment="house", note="Press"
    )
    call("Allotments/ReleaseAllotment", performance=hall, allotment="house")
    call("Orders/ExchangeSeats", name=cash["name"], old_seats=[6], new_seats=[5])
    shop.refund(card, "REFUNDED", paid_outside=True, reason="At the terminal")

    update = {"name": hall, "exchanges_max": 4}
    call("Admin/UpdatePerformance", performance=update, update_mask="exchangesMax")
    order = shop.pay(shop.hold(hall, "fay", 8), "hall-fay", tickets=[])
    call("Orders/ExchangeSeats", name=order["name"], buyer_id="fay", old_seats=[8], new_seats=[9])
    order = shop.pay(shop.hold(hall, "gus", 10), "sim.virtual-account.hall-gus", "AWAITING_DEPOSIT", tickets=[])
    call("Orders/CancelDeposit", name=order["name"], buyer_id="gus", reason="Cannot come")


def create_hall(shop: Shop) -> str:
    call = shop.client.call
    call(
        "Catalog/ImportVenue",
        venue_id="hall",
        seating_plan=base64.b64encode(HALL.encode()).decode(),
        front={"point": {"x": 120, "y": -80}},
        wheelchair_categories=["R"],
        standing_areas=[{"zone": "Floor", "category": "A", "capacity": 9}],
    )
    call(
        "Catalog/UpdateVenue",
        venue={"name": "venues/hall", "front": {"point": {"x": 30, "y": 400}}},
        update_mask="front",
    )
    times = {"open_time": "2021-01-01T00:00:00Z", "release_time": "2089-03-01T00:00:00Z"}
    return shop.create_performance(
        "hall",
        venue="venues/hall",
        booking_fee_minor=1_100,
        allotments=[
            {"id": "fans", "display_name": "Fan club", "seats": [0, 1, 2], "grades": ["fan"], **times},
            {"id": "house", "display_name": "House seats", "seats": [4, 5]},
        ],
        ticket_types=[
            {"name": "member", "prices": prices(60_000), "grades": ["fan"], "waives_booking_fee": True},
            {"name": "staff", "prices": prices(10_000), "box_office_only": True},
        ],
        companion_release_time="2089-06-01T00:00:00Z",
        exchanges_max=2,
        reveal_before_start="7200s",
    )


def claim_promo_code(shop: Shop, performance: str, buyer: str) -> str:
    campaign = {
        "display_name": "Promo",
        "valid_until": FAR_FUTURE,
        "currency_code": "KRW",
        "percent_basis_points": 2_500,
        "stock": 8,
        "per_member_max": 2,
        "claimable": True,
        "promo_code": "SPRING25",
        "discounted_seats_max": 1,
        "waives_booking_fee": True,
    }
    call = shop.client.call
    call("Coupons/CreateCampaign", campaign_id="promo", campaign=campaign)
    return str(call("Coupons/ClaimCoupon", promo_code="spring25", performance=performance, member_id=buyer)["name"])


def sell_at_counter(shop: Shop, performance: str, buyer: str, seat: int, channel: str) -> Json:
    call = shop.client.call
    hold = call("Seating/HoldSeats", performance=performance, buyer_id=buyer, seats=[seat], box_office=True)
    fields = {"hold": hold["name"], "buyer_id": buyer, "tickets": [{"seat": seat, "ticket_type": "staff"}]}
    amount = call("Coupons/QuotePrice", **fields)["payable_minor"]
    return call("BoxOffice/SellHold", **fields, amount_minor=amount, channel=channel, reference=f"till-{seat}")


def withhold_offer(shop: Shop) -> None:
    """A seat with a waiter returns after the last phase has closed."""
    end = datetime.now(UTC) + timedelta(seconds=5)
    sale = {
        "kind": "GENERAL",
        "open_time": "2020-01-01T00:00:00Z",
        "close_time": end.isoformat(),
        "waitlist_open": True,
    }
    closed = shop.create_performance("closed", phases=[sale])
    hold = shop.hold(closed, "ann", 0)
    shop.join(closed, "bob", 0)
    wait_until("the sale has closed", lambda: datetime.now(UTC) > end + timedelta(seconds=1))
    shop.release(hold)
