"""Updates a request after each reply, so that sending it again continues without gaps or duplicates."""

from typing import Any

from google.protobuf.message import Message

from earlybird.generated import messages as v1

KNOWN_OFFERS_MAX = 1000


def advance_page(request: Any, page: Any) -> bool:
    """Returns whether another page follows."""
    request.page_token = page.next_page_token
    return bool(page.next_page_token)


def advance_stream(request: Message, reply: Message) -> bool:
    """Returns whether the stream can be resumed."""
    match request, reply:
        case v1.ReadChangesRequest() as changes, v1.ReadChangesResponse(cursor=cursor):
            changes.cursor = cursor
        case v1.WatchSeatMapRequest() as seat_map, v1.WatchSeatMapResponse() as update:
            advance_seat_map(seat_map, update)
        case v1.WatchOffersRequest() as offers, v1.WatchOffersResponse() as news:
            advance_offers(offers, news)
        case _:
            return False
    return True


def advance_seat_map(request: v1.WatchSeatMapRequest, reply: v1.WatchSeatMapResponse) -> None:
    if reply.HasField("snapshot"):
        request.resume_version = reply.snapshot.version
        request.resume_generation = reply.snapshot.generation
    elif reply.HasField("delta"):
        request.resume_version = reply.delta.version


def advance_offers(request: v1.WatchOffersRequest, reply: v1.WatchOffersResponse) -> None:
    hold = reply.offer.hold or reply.lapsed.hold
    known = request.known_offers
    for index in reversed(range(len(known))):
        if known[index].hold == hold:
            del known[index]
    if reply.HasField("offer"):
        known.append(reply.offer)
    # The stream never reports the end of an offer that was paid, so the oldest ones are dropped.
    del known[:-KNOWN_OFFERS_MAX]
