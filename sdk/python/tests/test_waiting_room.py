"""Waiting for a turn in a waiting room."""

from datetime import datetime, timedelta, timezone

import pytest

import earlybird
from conftest import Blocking
from programs import wait_until
from sales import buy, create_performance

DAY = timedelta(days=1)


def wait_for_turn(client, **request):
    if isinstance(client, Blocking):
        return client.run(earlybird.wait_for_turn_async(client.target, **request))
    return earlybird.wait_for_turn(client, **request)


@pytest.fixture
def open_room(admin, unique):
    def open_room(phase=None, **settings):
        name, now = f"waitingRooms/{unique}", datetime.now(timezone.utc)
        settings["tick"] = timedelta(milliseconds=50)
        admin.waiting_rooms.create_waiting_room(name=name, waiting_room=settings)
        usual = {"kind": "GENERAL", "open_time": now - 2 * DAY, "close_time": now + DAY, "waiting_room": name}
        performance = create_performance(admin, unique, "club", phases=[usual | (phase or {})])
        return {"name": name, "performance": performance}

    return open_room


def test_buyer_holds_seats_only_after_the_turn(client, open_room):
    room = open_room()
    with pytest.raises(earlybird.NotAdmitted) as refused:
        client.seating.hold_seats(performance=room["performance"], buyer_id="ann", seats=[1])
    assert refused.value.metadata["waiting_room"] == room["name"]
    turn = wait_for_turn(client, buyer_id="ann", **room)
    assert (turn.outcome, turn.entrant.number) == ("ADMITTED", 1)
    assert client.seating.hold_seats(performance=room["performance"], buyer_id="ann", seats=[1]).seats == [1]


def test_number_survives_a_crash_of_the_node(client, admin, node, open_room, pool):
    room, numbers = open_room(paused=True), set()
    admin.waiting_rooms.enter_waiting_room(name=room["name"], buyer_ids=["bob"])
    waiting = pool.submit(
        wait_for_turn, client, buyer_id="ann", on_progress=lambda entrant, _: numbers.add(entrant.number), **room
    )
    wait_until(lambda: numbers or waiting.done())
    node.kill()
    node.start()
    assert admin.waiting_rooms.get_waiting_room(name=room["name"]).paused
    admin.waiting_rooms.update_waiting_room(name=room["name"], waiting_room={}, update_mask={"paths": ["paused"]})
    assert (waiting.result().outcome, numbers) == ("ADMITTED", {2})


def test_entry_is_repeated_after_a_lost_reply(connect, admin, relay, open_room, pool):
    name, client = open_room()["name"], connect(relay.url)
    client.waiting_rooms.get_waiting_room(name=name)
    relay.losing.set()
    entering = pool.submit(client.waiting_rooms.enter_waiting_room, name=name, buyer_ids=["ann"])
    wait_until(lambda: admin.waiting_rooms.get_waiting_room_status(name=name).entered)
    relay.cut()
    assert [entrant.number for entrant in entering.result().entrants] == [1]


def test_buyer_who_has_left_needs_rejoin(client, open_room):
    room = open_room()
    client.waiting_rooms.enter_waiting_room(name=room["name"], buyer_ids=["ann"])
    client.waiting_rooms.leave_waiting_room(name=room["name"], buyer_id="ann")
    assert wait_for_turn(client, buyer_id="ann", **room).outcome == "OVER"
    turn = wait_for_turn(client, buyer_id="ann", rejoin=True, **room)
    assert (turn.outcome, turn.entrant.number) == ("ADMITTED", 2)


def test_room_of_a_presale_needs_a_grade_or_a_code(client, open_room, unique):
    room = open_room({"kind": "PRESALE", "grades": ["fan"]}, grades=["fan"])
    client.access_codes.create_access_codes(parent=f"accessCodeSets/{unique}", grade="fan", codes=[unique])
    assert wait_for_turn(client, buyer_id="ann", **room).outcome == "NOT_ELIGIBLE"
    assert wait_for_turn(client, buyer_id="ann", access_code=unique, **room).outcome == "ADMITTED"


def test_wait_ends_when_the_sale_has_closed(client, open_room):
    room = open_room({"close_time": datetime.now(timezone.utc) - DAY})
    assert wait_for_turn(client, buyer_id="ann", **room).outcome == "CLOSED"


def test_wait_ends_when_all_seats_are_sold(client, open_room, unique):
    room = open_room()
    client.admin.block_seats(performance=room["performance"], seats=range(1, 60))
    wait_for_turn(client, buyer_id="ann", **room)
    buy(client.seating, client.orders, room["performance"], "ann", [0], unique)
    assert wait_for_turn(client, buyer_id="bob", **room).outcome == "SOLD_OUT"


def test_buyer_waits_for_the_waitlist_of_a_sold_out_performance(client, open_room, unique):
    room = open_room({"waitlist_open": True})
    client.admin.block_seats(performance=room["performance"], seats=range(1, 60))
    wait_for_turn(client, buyer_id="ann", **room)
    buy(client.seating, client.orders, room["performance"], "ann", [0], unique)
    assert wait_for_turn(client, buyer_id="bob", waitlist=True, **room).outcome == "ADMITTED"
    assert client.waitlist.join_waitlist(performance=room["performance"], buyer_id="bob", seat=0).position == 1
