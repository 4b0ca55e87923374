"""Sessions, watches and streams in both directions."""

import asyncio
from contextlib import closing

import pytest

import earlybird
from earlybird import v1
from programs import wait_until
from sales import buy, changes_of, create_performance


def test_session_has_every_command(client, performance, unique):
    with closing(client.session()) as session:
        hold = session.hold_best_available(performance=performance, buyer_id="ann", count=1)
        place = {"performance": performance, "seat": hold.seats[0], "buyer_id": "bob"}
        assert session.extend_hold(name=hold.name, buyer_id="ann").name == hold.name
        assert session.join_waitlist(**place).position == 1
        assert session.leave_waitlist(**place) == v1.LeaveWaitlistResponse()
        assert session.release_hold(name=hold.name, buyer_id="ann").state == v1.Hold.RELEASED
        order = buy(session, session, performance, "cho", [59], unique)
        assert session.refund_order(name=order.name, reason="ill").state == v1.Order.REFUNDED
    with pytest.raises(earlybird.EarlybirdError, match="the session is closed"):
        session.hold_seats(performance=performance, buyer_id="ann", seats=[1])


def test_command_that_a_session_refuses_is_sent_as_a_unary_call(client, performance, unique):
    with closing(client.session()) as session:
        hold = session.hold_seats(performance=performance, buyer_id="ann", seats=[1])
        payment = {"hold": hold.name, "buyer_id": "ann", "amount_minor": hold.amount_minor, "payment_key": unique}
        with pytest.raises(earlybird.CouponNotFound):
            session.pay_hold(**payment, coupon="coupons/1")
        with pytest.raises(earlybird.InvalidSeats):
            session.hold_seats(performance=performance, buyer_id="bob", seats=range(40_000))


def test_commands_beyond_one_message_are_split(node, admin, unique, loop):
    performance = create_performance(admin, unique, "arena")

    async def hold_all():
        async with earlybird.AsyncClient(node.url) as client, client.session() as session:
            calls = [session.hold_seats(performance=performance, buyer_id=f"b{n}", seats=[n]) for n in range(2000)]
            return await asyncio.gather(*calls)

    holds = asyncio.run_coroutine_threadsafe(hold_all(), loop).result()
    assert [list(hold.seats) for hold in holds] == [[seat] for seat in range(2000)]


def test_closing_a_session_fails_unanswered_commands(connect, relay, admin, performance, pool):
    session = connect(relay.url).session()
    session.hold_seats(performance=performance, buyer_id="ann", seats=[1])
    relay.losing.set()
    call = pool.submit(session.hold_seats, performance=performance, buyer_id="bob", seats=[2])
    wait_until(lambda: len(changes_of(admin, performance, "HELD")) == 2)
    session.close()

    assert call.exception().outcome_unknown


def test_seat_map_continues_from_its_version(connect, relay, admin, performance):
    with closing(connect(relay.url).seating.watch_seat_map(performance=performance)) as updates:
        version = next(updates).snapshot.version
        for seat in 1, 2:
            relay.cut()
            admin.seating.hold_seats(performance=performance, buyer_id="ann", seats=[seat])
            delta = next(updates).delta
            assert (delta.from_version, list(delta.changes)) == (version, [8 * seat + v1.SeatState.HELD])
            version = delta.version


def test_offer_that_ends_during_a_break_is_reported(connect, relay, admin, performance):
    hold = admin.seating.hold_seats(performance=performance, buyer_id="ann", seats=[1])
    admin.waitlist.join_waitlist(performance=performance, buyer_id="bob", seat=1)
    admin.seating.release_hold(name=hold.name, buyer_id="ann")
    with closing(connect(relay.url).waitlist.watch_offers(performance=performance, buyer_id="bob")) as news:
        offer = next(news).offer
        relay.cut()
        admin.seating.release_hold(name=offer.hold, buyer_id="bob")
        assert next(news).lapsed == v1.OfferLapsed(hold=offer.hold, seat=1)


def test_changes_from_now_begin_with_a_cursor(connect, relay, admin, performance):
    """Otherwise a reconnection would ask for `now` again, and skip the changes in between."""
    feed = connect(relay.url).changes.read_changes(cursor="now", follow=True, performances=[performance])
    with closing(feed) as batches:
        assert next(batches).cursor not in ("", "now")
        relay.cut()
        hold = admin.seating.hold_seats(performance=performance, buyer_id="ann", seats=[1])
        assert next(change for batch in batches for change in batch.changes).hold == hold.name


def test_stream_raises_typed_errors(client):
    with pytest.raises(earlybird.PerformanceNotFound):
        next(client.seating.watch_seat_map(performance="performances/none"))


def test_stream_in_both_directions(client, unique):
    request = v1.ImportMembersRequest(members=[{"member_id": unique, "grade": "vip"}])
    assert list(client.members.import_members([request]))
    assert client.members.get_member(member_id=unique).grade == "vip"

    def broken():
        yield request
        raise OSError("the file is gone")

    with pytest.raises(OSError, match="the file is gone"):
        list(client.members.import_members(broken()))
    with pytest.raises(earlybird.InvalidField):
        list(client.members.import_members([v1.ImportMembersRequest(members=[{}] * 10_001)]))
