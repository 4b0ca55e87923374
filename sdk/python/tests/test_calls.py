"""Retries, errors and endpoints of unary calls."""

import os
import pickle
import re
import signal
import socket
import uuid

import grpc
import pytest

import earlybird
from earlybird import v1
from earlybird._endpoints import Endpoints
from earlybird._retries import Retries
from earlybird.generated import methods
from programs import CHECKOUT, Node, wait_until
from sales import buy, changes_of, create_performance, import_venue

Code = grpc.StatusCode


@pytest.fixture
def dead_url():
    """A port of our own on which nothing listens."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{reserved.getsockname()[1]}"


def test_every_method_of_the_protocol_is_reachable():
    def snake_case(name):
        return re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower()

    names = []
    for file in CHECKOUT.glob("proto/earlybird/v1/*.proto"):
        for kind, name in re.findall(r"^ *(service|rpc) (\w+)", file.read_text(), re.MULTILINE):
            if kind == "service":
                service = snake_case(name)
            else:
                names.append((service, snake_case(name)))
    assert len(names) > 80
    for client in earlybird.Client("http://127.0.0.1:1"), earlybird.AsyncClient("http://127.0.0.1:1"):
        assert [name for name in names if not hasattr(getattr(client, name[0]), name[1])] == []


def test_hold_whose_reply_is_lost_is_made_once(connect, relay, admin, performance, pool):
    client = connect(relay.url)
    client.catalog.get_performance(name=performance)
    relay.losing.set()
    call = pool.submit(client.seating.hold_best_available, performance=performance, buyer_id="ann", count=1)
    wait_until(lambda: changes_of(admin, performance, "HELD"))
    relay.cut()

    assert [call.result().name] == [change.hold for change in changes_of(admin, performance, "HELD")]


def test_change_without_a_request_id_is_not_repeated_after_a_lost_reply(connect, relay, admin, performance, pool):
    client = connect(relay.url)
    client.catalog.get_performance(name=performance)
    relay.losing.set()
    call = pool.submit(client.admin.cancel_performance, name=performance, reason="storm")
    wait_until(lambda: changes_of(admin, performance, "CANCELLED"))
    relay.cut()

    assert call.exception().outcome_unknown


def test_access_code_is_redeemed_again_after_a_lost_reply(connect, relay, admin, performance, pool, unique):
    parent = f"accessCodeSets/{unique}"
    admin.access_codes.create_access_codes(parent=parent, grade="fan", codes=[unique], frees_when_unused=False)
    client = connect(relay.url)
    client.catalog.get_performance(name=performance)
    relay.losing.set()
    call = pool.submit(client.access_codes.redeem_access_code, performance=performance, buyer_id="ann", code=unique)
    wait_until(lambda: admin.access_codes.list_access_codes(parent=parent).access_codes[0].buyers)
    relay.cut()

    assert call.result().grade == "fan"


def test_timeout_names_the_request_id_that_finishes_the_call(connect, relay, admin, performance):
    client = connect(relay.url)
    request = {"performance": performance, "buyer_id": "ann", "count": 1}
    for sender in client.seating, client.session():
        sender.hold_best_available(**request)
        before = len(changes_of(admin, performance, "HELD"))
        relay.losing.set()
        with pytest.raises(earlybird.EarlybirdError) as lost:
            sender.hold_best_available(**request, timeout=0.3)
        relay.cut()
        assert (lost.value.code, lost.value.outcome_unknown) == (Code.DEADLINE_EXCEEDED, True)

        hold = sender.hold_best_available(**request, request_id=lost.value.request_id)
        assert [change.hold for change in changes_of(admin, performance, "HELD")[before:]] == [hold.name]


def test_own_request_id_is_kept(client, performance):
    request = {"performance": performance, "buyer_id": "ann", "request_id": str(uuid.uuid4())}
    assert client.seating.hold_seats(**request, seats=[1]).name == client.seating.hold_seats(**request, seats=[1]).name
    with pytest.raises(earlybird.RequestIdReused):
        client.seating.hold_seats(**request, seats=[2])


def test_calls_move_on_from_a_dead_endpoint(connect, dead_url, node, performance):
    urls = [dead_url, node.url]
    assert connect(urls).session().hold_seats(performance=performance, buyer_id="ann", seats=[1]).seats == [1]
    assert changes_of(connect(urls), performance, "HELD")
    # This method has no request id, but the first attempt was never sent.
    connect(urls).admin.cancel_performance(name=performance, reason="storm")
    assert changes_of(connect(node.url), performance, "CANCELLED")


def test_calls_move_on_from_a_frozen_node(connect, node, performance, tmp_path):
    frozen = Node(tmp_path)
    frozen.start()
    try:
        # With the pings of a single endpoint, the call would time out.
        client = connect([frozen.url, node.url], timeout=9)
        assert not client.catalog.list_venues().venues
        frozen.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, frozen.process.pid, os.WSTOPPED)
        assert client.catalog.list_venues().venues
    finally:
        frozen.kill()


def test_client_leaves_a_node_only_when_it_loses_the_owner_twice():
    endpoints = Endpoints(["http://127.0.0.1:1", "http://127.0.0.1:2"], None, None)
    retries = Retries(methods.SEATING_HOLD_SEATS, v1.HoldSeatsRequest(), 30, endpoints, token_refreshes=True)
    first, error = endpoints.current, earlybird.EarlybirdError("", reason="OWNER_LOST")
    retries.pause_after(error, first)
    assert endpoints.current is first
    retries.pause_after(error, first)
    assert endpoints.current is not first


def test_on_retry_gets_each_error_that_is_retried(connect, dead_url, node, performance):
    errors = []
    urls = [dead_url, node.url]
    connect(urls, on_retry=errors.append).session().hold_seats(performance=performance, buyer_id="ann", seats=[1])
    assert changes_of(connect(urls, on_retry=errors.append), performance, "HELD")
    with pytest.raises(earlybird.SeatTaken):
        connect(urls, on_retry=errors.append).seating.hold_seats(performance=performance, buyer_id="bob", seats=[1])
    assert [error.code for error in errors] == [Code.UNAVAILABLE] * 3


def test_unreachable_node_is_an_error_with_a_known_outcome(connect, dead_url):
    client = connect(dead_url, timeout=1)
    with pytest.raises(earlybird.EarlybirdError, match="Connection refused") as refused:
        client.seating.hold_seats(performance="performances/a", buyer_id="ann", seats=[1])
    assert (refused.value.code, refused.value.outcome_unknown) == (Code.UNAVAILABLE, False)
    with pytest.raises(earlybird.EarlybirdError, match="Connection refused"):
        list(client.changes.read_changes(timeout=0.3))


def test_errors_carry_their_details(client, performance, unique):
    with pytest.raises(earlybird.InvalidField) as invalid:
        client.seating.hold_seats(performance=performance, seats=[1])
    assert list(invalid.value.field_violations) == ["buyer_id"]

    with pytest.raises(earlybird.PaymentDeclined) as declined:
        buy(client.seating, client.orders, performance, "ann", [1], f"sim.REJECT_CARD_PAYMENT.{unique}")
    assert declined.value.metadata["provider_reason"] == "REJECT_CARD_PAYMENT"
    # Task queues pickle exceptions and results.
    assert vars(pickle.loads(pickle.dumps(declined.value))) == vars(declined.value)
    assert pickle.loads(pickle.dumps(v1.Hold(seats=[1]))).seats == [1]

    hold = client.seating.hold_seats(performance=performance, buyer_id="bob", seats=[2])
    client.seating.release_hold(name=hold.name, buyer_id="bob")
    with pytest.raises(earlybird.SeatGivenBack) as early:
        client.seating.hold_seats(performance=performance, buyer_id="bob", seats=[2])
    assert early.value.retry_delay > 0


def test_node_without_a_provider_is_asked_once(connect, tmp_path):
    node, attempts = Node(tmp_path), []
    node.start()
    try:
        client = connect(node.url, token=lambda: attempts.append(1) or "")
        import_venue(client, "club")
        performance = create_performance(client, "carmen", "club")
        attempts.clear()
        with pytest.raises(earlybird.PaymentsOff):
            buy(client.seating, client.orders, performance, "ann", [1], "k1")
        assert len(attempts) == 2
    finally:
        node.kill()


def start_retries(method, request):
    endpoints = Endpoints("http://127.0.0.1:1", None, None)
    retries = Retries(method, request, 30, endpoints, token_refreshes=True)
    return lambda **error: retries.pause_after(earlybird.EarlybirdError("", **error), endpoints.current)


def is_retried(method, request, **error):
    try:
        return start_retries(method, request)(**error) > 0
    except earlybird.EarlybirdError:
        return False


def test_retried_reasons_are_those_of_the_documented_table():
    page = (CHECKOUT / "docs/api/errors-and-retries.md").read_text()
    rows = re.findall(r"^\| (`[^|]*)\| ([^|]*)\| ([^|]*)\|$", page.split("\n## ")[1], re.MULTILINE)
    rows = [(re.findall(r"`(\w+)`", names), outcome) for names, outcome, action in rows if "Do not" not in action]
    documented = {name for names, _ in rows for name in names}
    harmless = {name for names, outcome in rows for name in names if outcome.startswith(("nothing", "stream ended"))}

    def retried(method, request):
        return {
            name for name in v1.Reason.keys()[1:] if is_retried(method, request, reason=name, code=Code.UNAVAILABLE)
        }

    assert retried(methods.SEATING_HOLD_SEATS, v1.HoldSeatsRequest()) == documented
    assert retried(methods.SEATING_GET_HOLD, v1.GetHoldRequest()) == documented
    assert retried(methods.JOBS_CANCEL_JOB, v1.CancelJobRequest()) == harmless


def test_new_reason_is_retried_by_its_code():
    hold = methods.SEATING_HOLD_SEATS, v1.HoldSeatsRequest()
    assert [code for code in Code if is_retried(*hold, reason="NEW", code=code)] == [
        Code.DEADLINE_EXCEEDED,
        Code.UNAVAILABLE,
    ]


def test_retry_waits_for_the_delay_and_remembers_an_unknown_outcome():
    fail = start_retries(methods.SEATING_HOLD_SEATS, v1.HoldSeatsRequest())
    fail(reason="OWNER_LOST")
    assert fail(reason="OVERLOADED", retry_delay=3) >= 3
    with pytest.raises(earlybird.EarlybirdError) as last:
        fail(reason="OVERLOADED", retry_delay=60)
    assert last.value.outcome_unknown


@pytest.mark.parametrize("endpoints", [[], "localhost:50051", "ftp://localhost", "http://localhost/api", "http://"])
def test_bad_endpoint_is_refused(connect, endpoints):
    with pytest.raises(ValueError, match="endpoint"):
        connect(endpoints)


@pytest.mark.parametrize("timeout", [0, 1800])
def test_bad_timeout_is_refused(client, timeout):
    with pytest.raises(ValueError, match="timeout must be"):
        client.seating.hold_seats(timeout=timeout)


def test_closed_client_refuses_calls(client):
    client.catalog.list_venues()
    client.close()
    with pytest.raises(earlybird.EarlybirdError, match="the client is closed"):
        client.catalog.list_venues()
