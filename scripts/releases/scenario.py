"""The sales that a release records: every kind of record that its format version has.

Numbers of one record differ from each other, so that the tests notice two fields that have changed places.
"""

import http.server
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

import box_office
import door
import handovers
import rooms
import sellers
import taxed_sales
from client import Json, wait_until
from shop import ACCOUNT, FAR_FUTURE, Shop, prices

LIMITS = {
    "seats_per_hold_max": 6,
    "seats_per_buyer_max": 7,
    "waitlist_entries_per_buyer_max": 5,
    "waiters_per_seat_max": 40,
    "hold_extensions_max": 2,
    "payment_attempts_max": 9,
    "hold_ttl": "500s",
    "offer_ttl": "300s",
    "hold_total_max": "1700s",
}
LIMITS_OVER_TIME = {
    "hold_again_after": "3s",
    "unpaid_holds_per_day_max": 77,
    "unpaid_seat_time_per_day_max": "90000s",
    "commands_per_minute_max": 555,
}


def sell_everything(shop: Shop, ports: Json) -> None:
    coupons = issue_coupons(shop)
    sell_gala(shop, coupons)
    capture_late(shop)
    let_holds_expire(shop)
    cancel_performance(shop)
    sell_to_crowd(shop)
    manage_catalog(shop)
    deliver_webhooks(shop)
    find_differences(shop)
    change_terms(shop)
    draw_returned_seats(shop)
    settle_outside(shop)
    box_office.sell_in_hall(shop)
    box_office.withhold_offer(shop)
    door.check_in(shop, ports["browsers"])
    rooms.admit_buyers(shop)
    rooms.draw_numbers(shop)
    rooms.admit_to_waitlist(shop)
    handovers.transfer_tickets(shop)
    handovers.resell_seats(shop)
    taxed_sales.sell_with_tax(shop)
    taxed_sales.pay_through_stripe(shop)
    handovers.pass_over_group(shop)
    handovers.bound_deadlines(shop)
    taxed_sales.lose_fees(shop)
    taxed_sales.owe_money(shop)
    sellers.describe_sellers(shop)
    sellers.plan_dates(shop)
    leave_sale_running(shop, coupons["rex"])


def issue_coupons(shop: Shop) -> dict[str, str]:
    """Returns the name of an unused coupon for each of three members."""
    call, now = shop.client.call, datetime.now(UTC)
    members = [{"member_id": member, "grade": "gold"} for member in ("ann", "bob", "gone")]
    call("Members/ImportMembers", members=[*members, {"member_id": "bea", "birth_date": "1990-03-14"}])
    call("Members/DeleteMember", member_id="gone")

    def create(campaign: str, **terms: object) -> None:
        usual = {"display_name": campaign.title(), "valid_until": FAR_FUTURE, "currency_code": "KRW"}
        call("Coupons/CreateCampaign", campaign_id=campaign, campaign=usual | terms)

    def issue(campaign: str, member: str) -> str:
        return str(call("Coupons/IssueCoupon", campaign=f"campaigns/{campaign}", member_id=member)["name"])

    create("brief", amount_minor=500, valid_until=(now + timedelta(seconds=3)).isoformat())
    brief = issue("brief", "ann")
    share = {"percent_basis_points": 1_000, "discount_max_minor": 15_000, "spend_min_minor": 20_000}
    create("tenth", **share, stock=50, per_member_max=3, categories=["VIP", "R"], returns_on_refund=True)
    create("welcome", amount_minor=2_000, per_member_max=1, claimable=True)
    call("Coupons/ClaimCoupon", campaign="campaigns/welcome", member_id="ann")
    create("birthday", amount_minor=3_000, birthday=True)
    shop.run_job("birthday", campaign="birthday", date=f"{now.year - (now.month < 4)}-03-14")
    create("ended", amount_minor=4_000)
    shop.await_job(call("Coupons/IssueCoupons", campaign="campaigns/ended", grade="gold")["name"])
    call("Coupons/EndCampaign", name="campaigns/ended")
    call("Coupons/RevokeCoupon", name=issue("tenth", "bob"))
    call("Coupons/UpdateCampaign", campaign={"name": "campaigns/tenth", "stock": 60}, update_mask="stock")

    def has_expired() -> bool:
        return datetime.now(UTC) > now + timedelta(seconds=4)

    wait_until("the date of a coupon has passed", has_expired)
    shop.run_job("coupon-expiry")
    assert call("Coupons/GetCoupon", name=brief)["state"] == "EXPIRED"
    return {member: issue("tenth", member) for member in ("ann", "bob", "rex")}


def sell_gala(shop: Shop, coupons: dict[str, str]) -> None:
    call = shop.client.call
    gala = shop.create_performance("gala", limits=LIMITS, refund_policy={"fee_basis_points": 1_000})
    call("Admin/BlockSeats", performance=gala, seats=[50, 51, 52])
    call("Admin/UnblockSeats", performance=gala, seats=[51])
    shop.release(call("Seating/HoldBestAvailable", performance=gala, buyer_id="browser", count=2))

    hold = shop.hold(gala, "ann", 0, 1)
    call("Seating/ExtendHold", name=hold["name"], buyer_id="ann")
    shop.pay(hold, "gala-ann", coupon=coupons["ann"])
    shop.refund(shop.pay(shop.hold(gala, "bob", 2), "gala-bob", coupon=coupons["bob"]), "REFUNDED", buyer_id="bob")
    partly = shop.pay(shop.hold(gala, "cem", 3, 4, 5), "gala-cem")
    shop.refund(partly, "PARTIALLY_REFUNDED", seats=[4], fee_minor=1_234, reason="A pillar hides the stage")
    refused = shop.pay(shop.hold(gala, "dan", 6), "sim.cancel-NOT_CANCELABLE_PAYMENT-always.dan")
    shop.refund(refused, "PAID", buyer_id="dan")

    # The seat of a declined payment goes to the first waiter. The second one stays on the waitlist.
    hold = shop.hold(gala, "eve", 7)
    for waiter in ("fay", "gus", "hal"):
        shop.join(gala, waiter, 7)
    call("Waitlist/LeaveWaitlist", performance=gala, buyer_id="hal", seat=7)
    shop.pay(hold, "sim.REJECT_CARD_PAYMENT.eve", "DECLINED")
    shop.release(hold)
    shop.pay(shop.holds(gala, "fay")[0], "gala-fay")

    shop.refund(pay_by_deposit(shop, gala, "ida", 8), "REFUNDED", buyer_id="ida", refund_account=ACCOUNT)
    reverted = pay_by_deposit(shop, gala, "jon", 9)
    shop.provider.post("/sim/payments/sim.virtual-account.jon/revert")
    shop.reconcile()
    shop.await_order(reverted, "REFUNDED")

    # Captured after the seat was sold to another buyer, so the money goes back.
    hold = shop.hold(gala, "kim", 10)
    late = shop.pay(hold, "sim.done-REJECT_CARD_PAYMENT.kim", "DECLINED")
    shop.release(hold)
    shop.pay(shop.hold(gala, "lou", 10), "gala-lou")
    shop.reconcile()
    shop.await_order(late, "REFUNDED")

    shop.refund(shop.pay(shop.hold(gala, "erased", 11), "gala-11"), "REFUNDED")
    shop.run_job("buyer-erasure", buyer="erased")


def pay_by_deposit(shop: Shop, performance: str, buyer: str, seat: int, faults: str = "") -> Json:
    key = f"sim.virtual-account.{faults}{buyer}"
    order = shop.pay(shop.hold(performance, buyer, seat), key, "AWAITING_DEPOSIT")
    shop.provider.post(f"/sim/payments/{key}/deposit")
    shop.reconcile()
    shop.await_order(order, "PAID")
    return order


def capture_late(shop: Shop) -> None:
    """An order that is declined, captured all the same, and keeps its two seats."""
    late = shop.create_performance("late")
    shop.release(shop.hold(late, "browser", 9))
    shop.pay(shop.hold(late, "ann", 0), "late-ann")
    order = shop.pay(shop.hold(late, "bob", 1, 2), "sim.done-REJECT_CARD_PAYMENT.x", "DECLINED")
    shop.reconcile()
    shop.await_order(order, "PAID")


def let_holds_expire(shop: Shop) -> None:
    presale = {"kind": "PRESALE", "grades": ["gold"], "open_time": "2020-01-01T00:00:00Z", "close_time": FAR_FUTURE}
    brief = shop.create_performance("brief", limits={"hold_ttl": "1s"}, phases=[presale], hold_ack="MEMORY")
    shop.client.call("Seating/HoldSeats", performance=brief, buyer_id="ann", grade="gold", seats=[3])
    wait_until("the hold has expired", lambda: not shop.holds(brief, "ann"))


def cancel_performance(shop: Shop) -> None:
    call = shop.client.call
    cancelled = shop.create_performance("cancelled", refund_policy={"fee_per_seat_minor": 2_500})
    shop.hold(cancelled, "browser", 5)
    deposit = pay_by_deposit(shop, cancelled, "max", 0)
    card = shop.pay(shop.hold(cancelled, "ned", 1), "cancelled-ned")
    shop.refund(shop.pay(shop.hold(cancelled, "ola", 2), "cancelled-ola"), "REFUNDED", buyer_id="ola")
    job = call("Admin/CancelPerformance", name=cancelled, reason="The singer is ill")["job"]
    shop.await_order(card, "REFUNDED")
    shop.await_order(deposit, "REFUNDING")
    # The job fails, because the refund of the deposit waits for an account.
    shop.await_job(job, "FAILED")
    shop.refund(deposit, "REFUNDED", buyer_id="max", refund_account=ACCOUNT)


def sell_to_crowd(shop: Shop) -> None:
    """Concurrent buyers, whose entries of different kinds and lengths share rows of the journal."""
    crowd = shop.create_performance("crowd")
    shop.client.call("Cluster/PinPerformance", performance=crowd, node="nodes/node-1")

    def browse(number: int) -> None:
        seats = range(3 * number, 3 * number + 1 + number % 3)
        shop.release(shop.hold(crowd, f"buyer-{number}", *seats))

    with ThreadPoolExecutor(20) as buyers:
        list(buyers.map(browse, range(20)))


def manage_catalog(shop: Shop) -> None:
    call = shop.client.call
    show = {
        "title": "Winter Gala",
        "artist": "Club Orchestra",
        "genre": "concert",
        "running_time": "5400s",
        "age_min": 12,
    }
    call("Shows/CreateShow", show_id="winter", show=show | {"dates": [{"performance": "performances/gala"}]})
    in_seoul = {"name": "venues/club", "time_zone": "Asia/Seoul"}
    call("Catalog/UpdateVenue", venue=in_seoul, update_mask="timeZone", zone_change="KEEP_INSTANTS")
    call("Admin/DeletePerformance", name=shop.create_performance("deleted"))


class AcceptingHandler(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        self.send_response(204)
        self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        pass


def deliver_webhooks(shop: Shop) -> None:
    """The receiver ends disabled, so a node that opens the data sends nothing to its port."""
    call, name = shop.client.call, "receivers/crm"
    delivered = {"parent": name, "state": "DELIVERED"}
    with http.server.HTTPServer(("127.0.0.1", 0), AcceptingHandler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{server.server_port}/changes"
        receiver = {"name": name, "url": url, "types": ["BLOCKED"], "tries_max": 7}
        call("Webhooks/PutReceiver", receiver=receiver)
        call("Admin/BlockSeats", performance="performances/gala", seats=[53])
        wait_until("a change is delivered", lambda: call("Webhooks/ListDeliveries", **delivered)["deliveries"])
        rotated = receiver | {"secret": "whsec_" + "A" * 32}
        call("Webhooks/PutReceiver", receiver=rotated, previous_secret_ttl="3600s")
        call("Webhooks/DisableReceiver", name=name, reason="Replaced")
        server.shutdown()


def find_differences(shop: Shop) -> None:
    """Two payments are partly refunded at the provider, without the node. One of the differences is closed."""
    disputed = shop.create_performance("disputed")
    for seat, key in enumerate(("disputed-open", "disputed-closed")):
        shop.pay(shop.hold(disputed, key, seat), key)
        shop.provider.post(f"/v1/payments/{key}/cancel", {"cancelReason": "By hand", "cancelAmount": 1_000})
    shop.reconcile()
    shop.client.call("Payments/CloseDifference", payment_key="disputed-closed", reason="A goodwill payment")


def change_terms(shop: Shop) -> None:
    call = shop.client.call
    steps = [
        {"days_after_payment_max": 7, "days_before_start_min": 10, "fee_basis_points": 0, "booking_fee_returned": True},
        {"days_before_start_min": 3, "fee_basis_points": 1_500},
        {"days_before_start_min": 0, "fee_per_seat_minor": 9_000},
    ]
    terms: Json = {
        "limits": LIMITS | LIMITS_OVER_TIME,
        "ticket_types": [{"name": "child", "prices": prices(45_000)}],
        "seat_prices": [{"seats": [20], "amount_minor": 11_000}, {"seats": [21], "category": "A"}],
        "booking_fee_minor": 1_100,
        "refund_policy": {
            "steps": steps,
            "close_before_start": {"days": 1, "time": "17:00"},
            "time_zone": "Asia/Seoul",
        },
    }
    changed = shop.create_performance("changed", **terms)
    shop.release(shop.hold(changed, "browser", 9))
    shop.pay(shop.hold(changed, "ann", 0, 1), "changed-ann", tickets=[{"seat": 1, "ticket_type": "child"}])
    hold = shop.hold(changed, "bob", 2)
    call("Admin/PauseSale", performance=changed, reason="New prices", holds_wait=True)
    returns = {"rest_min": "20s", "rest_max": "50s"}
    update = {"name": changed, "display_name": "Changed twice", "prices": prices(95_000), "return_policy": returns}
    call("Admin/UpdatePerformance", performance=update, update_mask="displayName,prices,returnPolicy")
    call("Admin/ResumeSale", performance=changed)
    shop.pay(hold, "changed-bob", tickets=[])
    shop.pay(shop.hold(changed, "cem", 3, 20), "changed-cem", tickets=[])
    call("Admin/PauseSale", performance=changed, reason="Until further notice")


def draw_returned_seats(shop: Shop) -> None:
    drawn = shop.create_performance("drawn", return_policy={"rest_min": "1s", "rest_max": "2s", "draw": True})
    hold = shop.hold(drawn, "ann", 4)
    shop.pay(shop.hold(drawn, "bob", 5), "drawn-bob", tickets=[])
    shop.join(drawn, "cem", 5)
    shop.release(hold)
    wait_until("the waiter is drawn", lambda: shop.holds(drawn, "cem"))
    shop.pay(shop.holds(drawn, "cem")[0], "drawn-cem", tickets=[])


def settle_outside(shop: Shop) -> None:
    call = shop.client.call
    outside = shop.create_performance("outside")
    hold = shop.hold(outside, "ann", 0, 1)
    fields = {"hold": hold["name"], "buyer_id": "ann", "amount_minor": hold["amount_minor"], "payment_key": "till-1"}
    order = call("Orders/BeginPayment", **fields, settle_within="3600s")
    receipt = {"merchant_account": "box-office", "receipt_url": "https://shop.example/receipts/1"}
    call("Orders/SettlePayment", name=order["name"], outcome="MOVED", **receipt)
    shop.refund(order, "REFUNDING", seats=[1], reason="Returned at the door")
    refund = call("Orders/GetOrder", name=order["name"])["refunds"][0]["number"]
    call("Orders/SettleRefund", name=order["name"], refund=refund, outcome="MOVED")
    shop.refund(shop.pay(shop.hold(outside, "bob", 2), "outside-bob"), "REFUNDED", paid_outside=True, reason="In cash")
    order = shop.pay(shop.hold(outside, "cem", 3), "outside-cem")
    shop.provider.post("/v1/payments/outside-cem/cancel", {"cancelReason": "By hand"})
    shop.refund(order, "REFUNDED", paid_by_provider=True, fee_minor=0, reason="In the provider's console")


def leave_sale_running(shop: Shop, coupon: str) -> None:
    """Everything that a deadline or the provider ends later is in this one performance."""
    running = shop.create_performance("running", limits=LIMITS)
    order = pay_by_deposit(shop, running, "pia", 6, "cancel-PROVIDER_ERROR-always.")
    shop.refund(order, "REFUNDING", buyer_id="pia", refund_account=ACCOUNT)
    shop.pay(shop.hold(running, "rex", 0), "sim.virtual-account.rex", "AWAITING_DEPOSIT", coupon=coupon)
    order = shop.pay(shop.hold(running, "sue", 1), "sim.cancel-PROVIDER_ERROR-always.sue")
    shop.refund(order, "REFUNDING", buyer_id="sue")
    shop.pay(shop.hold(running, "tom", 2), "sim.PROVIDER_ERROR-always.find-PROVIDER_ERROR-always.tom", "PAYING")
    hold = shop.hold(running, "uma", 3)
    shop.join(running, "val", 3)
    shop.join(running, "wes", 3)
    shop.release(hold)
    hold = shop.hold(running, "xia", 4, 5)
    shop.client.call("Seating/ExtendHold", name=hold["name"], buyer_id="xia")
    shop.client.call("Seating/HoldSeats", performance=running, buyer_id="yan", seats=[7], box_office=True)


def sell_days_ago(shop: Shop) -> None:
    """Leaves declined orders and more than 1,000 idempotency records, which a node forgets a day later."""
    old = shop.create_performance("old")
    for seat, buyer in enumerate(("ann", "bob")):
        hold = shop.hold(old, buyer, seat)
        shop.pay(hold, f"sim.REJECT_CARD_PAYMENT.old-{buyer}", "DECLINED")
        shop.release(hold)
    busy = shop.create_performance("busy")
    for _ in range(501):
        shop.client.call("Admin/BlockSeats", performance=busy, seats=[1])
        shop.client.call("Admin/UnblockSeats", performance=busy, seats=[1])
