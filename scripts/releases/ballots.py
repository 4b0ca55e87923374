"""Records about ballots, in each state that lasts."""

from datetime import UTC, datetime, timedelta

from client import Json, wait_until
from shop import FAR_FUTURE, Shop

APPLICANTS = ("ann", "bob", "cem", "dan")


def open_ballot(shop: Shop, name: str, **settings: object) -> str:
    """Four buyers apply for two of five seats each, and a fifth withdraws."""
    call, ballot = shop.client.call, f"ballots/{name}"
    date = shop.create_performance(f"{name}-ballot", allotments=[{"id": "fans", "seats": [0, 1, 2, 3, 4]}])
    usual = {"display_name": name.title(), "performances": [date], "allotment": "fans", "close_time": FAR_FUTURE}
    call("Ballots/CreateBallot", name=ballot, ballot=usual | {"seats_max": 3, "choices_max": 4} | settings)
    for buyer in (*APPLICANTS, "eve"):
        choices = [{"performance": date, "category": "VIP"}]
        call("Ballots/Apply", ballot=ballot, buyer_id=buyer, seats=2, choices=choices, grade="gold")
    call("Ballots/WithdrawApplication", ballot=ballot, buyer_id="eve")
    return ballot


def draw_ballots(shop: Shop) -> None:
    """The node must have no beacon, so that it draws locally."""
    call = shop.client.call

    def list_wins(date: str) -> list[Json]:
        return [hold for buyer in APPLICANTS for hold in shop.holds(f"performances/{date}-ballot", buyer)]

    open_ballot(shop, "open", grades=["gold"], open_time="2022-01-01T00:00:00Z", draw_time="2090-01-02T00:00:00Z")
    call("Ballots/CancelBallot", name=open_ballot(shop, "cancelled"))
    soon = (datetime.now(UTC) + timedelta(seconds=5)).isoformat()
    open_ballot(shop, "running", close_time=soon)
    finished = open_ballot(shop, "finished", close_time=soon, rounds=2, pay_within="10s")
    wait_until("the winners have seats", lambda: list_wins("finished") and list_wins("running"))
    shop.pay(list_wins("finished")[0], "ballot-winner")
    wait_until("the ballot ends", lambda: call("Ballots/GetBallot", name=finished)["status"]["state"] == "FINISHED")
