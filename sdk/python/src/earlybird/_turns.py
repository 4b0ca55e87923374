"""Waits for a buyer's turn in a waiting room."""

import asyncio
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from earlybird._async.client import AsyncClient
from earlybird._sync.client import Client
from earlybird.generated.messages import Entrant, WaitingRoomStatus

Progress = Callable[[Entrant, WaitingRoomStatus], object]

# A ready buyer calls every tick, to stay in the ready line.
WAITING_TICKS = 5


@dataclass(frozen=True)
class Turn:
    """The end of a wait. `SOLD_OUT` and `CLOSED` are about the performance, and the buyer keeps the number."""

    outcome: Literal["ADMITTED", "OVER", "NOT_ELIGIBLE", "SOLD_OUT", "CLOSED"]
    entrant: Entrant


def wait_for_turn(
    client: Client,
    *,
    name: str,
    buyer_id: str,
    performance: str,
    rejoin: bool = False,
    access_code: str = "",
    waitlist: bool = False,
    on_progress: Progress | None = None,
) -> Turn:
    """Enters a waiting room, and polls until the buyer is admitted or cannot be.

    Calling it again continues with the same number.

    Args:
        client: The client that makes the calls.
        name: `waitingRooms/{room}`.
        buyer_id: The buyer.
        performance: `performances/{performance}` that the buyer wants.
        rejoin: Whether a buyer whose turn is over gets a new number at the end of the queue.
        access_code: A code that stands for one of the room's grades.
        waitlist: Whether to keep waiting while the performance is sold out and its waitlists are open.
        on_progress: Called before each pause, for showing the buyer's position. Its exception ends the wait.
    """
    rooms = client.waiting_rooms
    (entrant,) = rooms.enter_waiting_room(
        name=name, buyer_ids=[buyer_id], rejoin=rejoin, access_code=access_code, performance=performance
    ).entrants
    if entrant.state == Entrant.NOT_ELIGIBLE:
        return Turn("NOT_ELIGIBLE", entrant)
    while True:
        entrant = rooms.take_turn(name=name, buyer_id=buyer_id, performance=performance)
        if turn := end_of_queue(entrant):
            return turn
        status = rooms.get_waiting_room_status(name=name)
        if turn := end_of_sale(entrant, status, performance, waitlist=waitlist):
            return turn
        if on_progress:
            on_progress(entrant, status)
        time.sleep(pause_seconds(entrant, status))


async def wait_for_turn_async(
    client: AsyncClient,
    *,
    name: str,
    buyer_id: str,
    performance: str,
    rejoin: bool = False,
    access_code: str = "",
    waitlist: bool = False,
    on_progress: Progress | None = None,
) -> Turn:
    """`wait_for_turn` for asyncio. If the task is cancelled, the buyer keeps the number."""
    rooms = client.waiting_rooms
    entered = await rooms.enter_waiting_room(
        name=name, buyer_ids=[buyer_id], rejoin=rejoin, access_code=access_code, performance=performance
    )
    (entrant,) = entered.entrants
    if entrant.state == Entrant.NOT_ELIGIBLE:
        return Turn("NOT_ELIGIBLE", entrant)
    while True:
        entrant = await rooms.take_turn(name=name, buyer_id=buyer_id, performance=performance)
        if turn := end_of_queue(entrant):
            return turn
        status = await rooms.get_waiting_room_status(name=name)
        if turn := end_of_sale(entrant, status, performance, waitlist=waitlist):
            return turn
        if on_progress:
            on_progress(entrant, status)
        await asyncio.sleep(pause_seconds(entrant, status))


def end_of_queue(entrant: Entrant) -> Turn | None:
    if entrant.state == Entrant.ADMITTED:
        return Turn("ADMITTED", entrant)
    return Turn("OVER", entrant) if entrant.state == Entrant.OVER else None


def end_of_sale(entrant: Entrant, status: WaitingRoomStatus, performance: str, *, waitlist: bool) -> Turn | None:
    date = next((date for date in status.dates if date.performance == performance), None)
    if date is None:
        return None
    if date.state == WaitingRoomStatus.SOLD_OUT and not (waitlist and date.waitlist_open):
        return Turn("SOLD_OUT", entrant)
    return Turn("CLOSED", entrant) if date.state == WaitingRoomStatus.CLOSED else None


def pause_seconds(entrant: Entrant, status: WaitingRoomStatus) -> float:
    tick_seconds = status.tick.ToMilliseconds() / 1000 or 1
    return tick_seconds * (1 if entrant.state == Entrant.READY else WAITING_TICKS)
