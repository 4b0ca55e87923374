"""The scenarios that every SDK passes."""

import queue
import threading
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import grpc
import pytest

import earlybird
from earlybird import v1
from programs import wait_until
from sales import PRICE, buy, changes_of, create_performance


def test_purchase(client, performance, provider, unique):
    order = buy(client.seating, client.orders, performance, "ann", [10, 11], unique)

    assert (order.state, list(order.seats)) == (v1.Order.PAID, [10, 11])
    assert client.orders.get_order(name=order.name).state == v1.Order.PAID
    assert provider.captured(unique) == [(unique, 2 * PRICE)]


def test_access_code_opens_an_allotment_and_the_box_office_sells(client, unique):
    allotments = [{"id": "fan-club", "seats": [0, 1, 2], "grades": ["fan"]}]
    performance, parent = create_performance(client, unique, "club", allotments=allotments), f"accessCodeSets/{unique}"
    created = client.access_codes.create_access_codes(parent=parent, grade="fan", count=1, frees_when_unused=False)
    code = created.access_codes[0].code
    assert client.access_codes.redeem_access_code(performance=performance, buyer_id="ann", code=code).grade == "fan"
    with pytest.raises(earlybird.AccessCodeUsed):
        client.access_codes.redeem_access_code(performance=performance, buyer_id="bob", code=code)
    with pytest.raises(earlybird.AccessCodeInvalid):
        client.access_codes.redeem_access_code(performance=performance, buyer_id="bob", code="wrong")
    fans = {"performance": performance, "allotment": "fan-club"}
    client.seating.hold_seats(buyer_id="ann", seats=[0], access_code=code, **fans)
    client.access_codes.revoke_access_code(parent=parent, code=code)
    (listed,) = client.access_codes.iter_access_codes(parent=parent)
    assert (listed.buyers, listed.HasField("revoke_time")) == (1, True)

    hold = client.seating.hold_seats(buyer_id="cy", seats=[1], box_office=True, **fans)
    order = client.box_office.sell_hold(hold=hold.name, buyer_id="cy", amount_minor=PRICE, channel="BOX_OFFICE_CASH")
    assert list(client.orders.exchange_seats(name=order.name, old_seats=[1], new_seats=[9]).seats) == [9]
    client.allotments.release_allotment(**fans)
    gift = client.box_office.issue_complimentary(performance=performance, buyer_id="critic", seats=[2])
    assert (gift.channel, gift.amount_minor) == (v1.SalesChannel.COMPLIMENTARY, 0)


def test_seat_taken_names_its_seats(client, performance):
    client.seating.hold_seats(performance=performance, buyer_id="ann", seats=[0, 11])

    with closing(client.session()) as session:
        for holds in client.seating, session:
            with pytest.raises(earlybird.SeatTaken) as taken:
                holds.hold_seats(performance=performance, buyer_id="bob", seats=[0, 11, 12])
            error = taken.value
            assert (error.seats, error.reason, error.code) == ([0, 11], "SEAT_TAKEN", grpc.StatusCode.ABORTED)
            assert not error.outcome_unknown


def test_paging(client):
    page = client.catalog.list_seats(parent="venues/club", page_size=7)
    seats = list(client.catalog.iter_seats(parent="venues/club", page_size=7))

    assert len(page.seats) == 7
    assert [seat.seat for seat in seats] == list(range(60))
    assert seats == list(client.catalog.list_seats(parent="venues/club").seats)


def test_webhook_signature(client, performance, unique):
    received = queue.Queue()

    class Receiver(BaseHTTPRequestHandler):
        def do_POST(self):
            received.put((self.rfile.read(int(self.headers["content-length"])), self.headers))
            self.send_response(204)
            self.end_headers()

    with ThreadingHTTPServer(("127.0.0.1", 0), Receiver) as server:
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        name, url = f"receivers/{unique}", f"http://127.0.0.1:{server.server_port}/"
        secret = client.webhooks.put_receiver(receiver=v1.Receiver(name=name, url=url, types=["PAID"])).secret
        client.webhooks.test_receiver(name=name)
        test = earlybird.verify_webhook(secret, *received.get(timeout=60))
        order = buy(client.seating, client.orders, performance, "ann", [1], unique)
        while True:
            body, headers = received.get(timeout=60)
            event = earlybird.verify_webhook(secret, body, headers)
            if event.change.performance == performance:
                break
        client.webhooks.disable_receiver(name=name, reason="the test is over")
        server.shutdown()

    assert test.type == "TEST"
    assert (event.type, event.change.type, event.change.order) == ("PAID", v1.Change.PAID, order.name)
    assert event.id == event.change.id
    changed = body.replace(b"PAID", b"HELD")
    for wrong in (secret, changed, headers), ("whsec_" + "A" * 32, body, headers), (secret, body, {}):
        with pytest.raises(earlybird.WebhookVerificationError):
            earlybird.verify_webhook(*wrong)


def test_killed_during_unary_purchases(client, admin, node, provider, performance, unique, pool):
    # The provider captures payment 20 and never answers, so the kill certainly interrupts a payment.
    keys = [f"sim.silent-done.{unique}" if seat == 20 else f"{unique}-{seat}" for seat in range(60)]
    purchases = [
        pool.submit(buy, client.seating, client.orders, performance, f"buyer-{seat}", [seat], key)
        for seat, key in enumerate(keys)
    ]
    wait_until(lambda: provider.captured(keys[20]))
    node.kill()
    assert not purchases[20].done()
    node.start()
    orders = [purchase.result() for purchase in purchases]

    assert [(order.state, list(order.seats)) for order in orders] == [(v1.Order.PAID, [seat]) for seat in range(60)]
    listed = [(order.name, order.state) for order in admin.orders.iter_orders(parent=performance)]
    assert sorted(listed) == sorted((order.name, v1.Order.PAID) for order in orders)
    assert len(changes_of(admin, performance, "HELD")) == 60
    assert provider.captured(unique) == sorted((key, PRICE) for key in keys)


def test_killed_during_stream_holds(connect, admin, node, relay, unique, pool):
    performance = create_performance(admin, unique, "arena")
    with closing(connect(relay.url).session()) as session:

        def hold(number):
            # A best-available hold that is done twice takes a second seat.
            return session.hold_best_available(performance=performance, buyer_id=f"buyer-{number}", count=1)

        holds = list(pool.map(hold, range(100)))
        relay.losing.set()
        later = pool.map(hold, range(100, 300))
        # Some holds are now committed, and their replies are lost.
        wait_until(lambda: len(changes_of(admin, performance, "HELD")) > 100)
        node.kill()
        relay.cut()
        node.start()
        holds += later

    held = changes_of(admin, performance, "HELD")
    assert sorted(change.hold for change in held) == sorted(hold.name for hold in holds)
    assert [hold.buyer_id for hold in holds] == [f"buyer-{number}" for number in range(300)]
    for hold in holds:
        listed = admin.seating.list_holds(parent=performance, buyer_id=hold.buyer_id).holds
        assert [(each.name, each.seats) for each in listed] == [(hold.name, hold.seats)]


def test_killed_while_following_changes(client, admin, node, provider, performance, unique, pool):
    seen, cursors = [], []

    def follow():
        with closing(client.changes.read_changes(performances=[performance], follow=True)) as batches:
            for batch in batches:
                seen.extend(batch.changes)
                cursors.append((batch.cursor, len(seen)))
                if sum(change.type == v1.Change.PAID for change in seen) == 10:
                    return

    following = pool.submit(follow)
    for seat in range(10):
        if seat == 5:
            wait_until(lambda: seen)
            node.kill()
            node.start()
        buy(admin.seating, admin.orders, performance, f"buyer-{seat}", [seat], f"{unique}-{seat}")
    following.result()

    assert [change.id for change in seen] == [change.id for change in changes_of(admin, performance)]
    paid = sorted(change.order for change in seen if change.type == v1.Change.PAID)
    assert paid == sorted(order.name for order in admin.orders.iter_orders(parent=performance))
    assert len(provider.captured(unique)) == 10
    cursor, count = next(stored for stored in cursors if stored[1])
    rest = client.changes.read_changes(performances=[performance], cursor=cursor)
    assert [change.id for batch in rest for change in batch.changes] == [change.id for change in seen[count:]]
