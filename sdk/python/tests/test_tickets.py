"""Offline verification of codes, and check-in."""

import base64
import json
import uuid
from datetime import timezone

import pytest

from earlybird import GenuineTicket, RefusedCode, v1, verify_ticket
from programs import CHECKOUT, wait_until
from sales import buy, changes_of

VECTOR = json.loads((CHECKOUT / "proto/ticket-codes.json").read_text())
PERFORMANCE = VECTOR["performance"]
KEYS = [
    v1.TicketKey(
        number=key["number"],
        public_key=base64.b64decode(key["public_key"]),
        start_time={"seconds": key["start_time_ms"] // 1000},
    )
    for key in VECTOR["keys"]
]
CAUSES = {
    "a changed seat": "WRONG_SIGNATURE",
    "a changed signature": "WRONG_SIGNATURE",
    "signed by another key": "WRONG_SIGNATURE",
    "an unknown key": "UNKNOWN_KEY",
    "a retired key": "OUTSIDE_KEY_PERIOD",
    "a key before its start": "OUTSIDE_KEY_PERIOD",
}


@pytest.mark.parametrize("case", VECTOR["valid"], ids=lambda case: case["note"])
def test_genuine_code_gives_seat_and_issue_time(case):
    ticket = verify_ticket(case["code"], reversed(KEYS), PERFORMANCE)
    assert (ticket.seat, round(ticket.issue_time.timestamp() * 1000)) == (case["seat"], case["issue_time_ms"])


@pytest.mark.parametrize("case", VECTOR["invalid"], ids=lambda case: case["note"])
def test_other_text_gives_its_cause(case):
    assert verify_ticket(case["code"], KEYS, PERFORMANCE) == RefusedCode(CAUSES.get(case["note"], "MALFORMED"))


def test_code_is_genuine_only_for_its_performance():
    (case,) = VECTOR["other_performance"]
    assert verify_ticket(case["code"], KEYS, PERFORMANCE) == RefusedCode("OTHER_PERFORMANCE")
    assert verify_ticket(case["code"], KEYS, case["performance"])
    with pytest.raises(ValueError, match="performances/carmen"):
        verify_ticket(case["code"], KEYS, "aida")


def test_code_with_one_changed_character_is_refused():
    code = VECTOR["valid"][0]["code"]
    for place, character in enumerate(code):
        changed = code[:place] + ("Q" if character == "A" else "A") + code[place + 1 :]
        assert not verify_ticket(changed, KEYS, PERFORMANCE), place


def test_codes_of_a_node_are_genuine_also_when_they_are_void(client, performance, unique):
    order = buy(client.seating, client.orders, performance, "ann", [10, 11], unique)
    keys = client.tickets.list_ticket_keys().keys
    old = list(client.tickets.iter_tickets(parent=order.name, page_size=1))
    new = client.tickets.reissue_ticket(performance=performance, seat=10)

    assert [ticket.seat for ticket in old] == [10, 11]
    for ticket in [*old, new]:
        expected = GenuineTicket(ticket.seat, ticket.issue_time.ToDatetime(timezone.utc))
        assert verify_ticket(ticket.code, keys, performance) == expected
    scans = [{"id": str(uuid.uuid4()), "code": ticket.code} for ticket in (old[0], new, new)]
    recorded = client.check_ins.check_in(performance=performance, scans=scans).scans
    assert [scan.verdict for scan in recorded] == [v1.Scan.VOID, v1.Scan.VALID, v1.Scan.ALREADY_INSIDE]


def test_scan_whose_reply_is_lost_keeps_its_verdict(connect, relay, admin, performance, pool, unique):
    buy(admin.seating, admin.orders, performance, "ann", [10], unique)
    client = connect(relay.url)
    client.catalog.get_performance(name=performance)
    relay.losing.set()
    scans = [{"id": str(uuid.uuid4()), "seat": 10}]
    call = pool.submit(client.check_ins.check_in, performance=performance, scans=scans)
    wait_until(lambda: changes_of(admin, performance, "CHECKED_IN"))
    relay.cut()

    assert call.result().scans[0].verdict == v1.Scan.VALID
    assert admin.check_ins.get_door_status(performance=performance).scans == 1


def test_order_opens_to_the_address_of_its_own_contact(client, performance, unique):
    hold = client.seating.hold_seats(performance=performance, buyer_id="ann", seats=[10])
    contact = {"email": "bob@example.com"}
    client.order_contacts.set_order_contact(name=hold.name, visitor={"account_id": "ann"}, contact=contact)
    order = client.orders.pay_hold(hold=hold.name, buyer_id="ann", amount_minor=hold.amount_minor, payment_key=unique)

    bob = {"account_id": "bob", "verified_email": "bob@example.com"}
    access = client.order_contacts.open_order(name=order.name, visitor=bob)
    assert (access.order.name, access.may_refund) == (order.name, False)
