"""The answers of a release to calls that read everything in its store."""

from collections.abc import Callable

from client import Json
from people import IDENTITY
from rooms import ENTRANTS
from shop import Shop


def read_answers(shop: Shop, visits: list[tuple[str, Json]]) -> list[Json]:
    """`visits` are further calls, with the sessions and links that only the scenario knows."""
    answers: list[Json] = []

    def ask(method: str, **request: object) -> Json:
        answer = shop.client.call(method, **request)
        answers.append({"method": method, "request": request, "answer": answer})
        return answer

    for venue in ask("Catalog/ListVenues")["venues"]:
        ask("Catalog/GetVenue", name=venue["name"])
        ask("Catalog/ListSeats", parent=venue["name"], page_size=1_000)
    for performance in ask("Catalog/ListPerformances")["performances"]:
        name = performance["name"]
        ask("Catalog/GetPerformance", name=name)
        ask("Seating/GetSeatMap", performance=name)
        for order in ask("Orders/ListOrders", parent=name)["orders"]:
            ask("Orders/GetOrder", name=order["name"])
        assert ask("Admin/AuditPerformance", name=name)["clean"], answers[-1]
        if not name.startswith("performances/running"):
            ask("Payments/GetReport", performance=name)
            ask("Changes/ListHistory", parent=name, seat=7 if name == "performances/gala" else 0)
    ask("Waitlist/ListWaitlistEntries", parent="performances/gala", buyer_id="gus")
    for campaign in shop.client.call("Coupons/ListCampaigns")["campaigns"]:
        ask("Coupons/GetCampaign", name=campaign["name"])
    for member in ("ann", "bob", "sam", "rex"):
        ask("Coupons/ListCoupons", member_id=member)
    # This member gets another coupon on each birthday, so the list would grow.
    for coupon in shop.client.call("Coupons/ListCoupons", member_id="bea")["coupons"]:
        ask("Coupons/GetCoupon", name=coupon["name"])
    for job in shop.client.call("Jobs/ListJobs")["jobs"]:
        if job["state"] in ("SUCCEEDED", "FAILED"):
            ask("Jobs/GetJob", name=job["name"])
    ask("Shows/GetShow", name="shows/winter")
    ask("Webhooks/ListReceivers")
    ask("Webhooks/ListDeliveries", parent="receivers/crm", state="DELIVERED")
    ask("Payments/ListDifferences", show_closed=True)
    ask("Admin/ListAdminCalls", page_size=60)
    ask("Members/ListMembers")
    ask("AccessCodes/ListAccessCodes", parent="accessCodeSets/fans")
    ask("Allotments/ListAllotments", parent="performances/hall")
    ask("Orders/ListOrders", parent="performances/hall", reference="till-6")
    ask("Waitlist/ListWaitlistEntries", parent="performances/closed", buyer_id="bob")
    ask("Tickets/ListTicketKeys")
    for name in ("performances/gala", "performances/hall", "performances/door"):
        ask("Tickets/ListTickets", parent=name)
    ask("CheckIns/ListCheckIns", parent="performances/door")
    ask("CheckIns/GetDoorStatus", performance="performances/door")
    ask("CheckIns/GetScannerTable", performance="performances/door", with_rows=True)
    for room in ask("WaitingRooms/ListWaitingRooms")["waiting_rooms"]:
        ask("WaitingRooms/GetWaitingRoomStatus", name=room["name"])
    # For buyers who have entered already, this call only reads their numbers.
    ask("WaitingRooms/EnterWaitingRoom", name="waitingRooms/drawn", buyer_ids=ENTRANTS)
    ask_about_people(ask)
    ask_about_ballots_and_handovers(ask)
    ask_about_sellers_and_money(ask)
    for method, request in visits:
        ask(method, **request)
    return answers


def ask_about_people(ask: Callable[..., Json]) -> None:
    ask("Contacts/SearchContacts")
    ask("Contacts/SearchContacts", text="muller")
    ask("Contacts/ListErasureRequests")
    ask("Staff/ListStaff")
    ask("ApiKeys/ListApiKeys")
    # For people who have signed in before, these calls only read their buyer ids.
    ask("SignIn/SignInWithIdentity", **IDENTITY)
    for email in ("member@example.com", "newcomer@example.com"):
        ask("SignIn/SignInWithIdentity", issuer=IDENTITY["issuer"], subject=email, verified_email=email)
    signed = "performances/signed"
    for order in ask("Orders/ListOrders", parent=signed, with_names=True)["orders"]:
        ask("OrderContacts/GetOrderContact", name=order["name"])
    ask("OrderContacts/GetOrderContact", name=f"{signed}/orders/1", buyer_id="recipient")
    ask("OrderContacts/ListDuplicates", parent=signed)
    ask("Tickets/ListTickets", parent=signed, with_names=True, with_prices=True)
    # These calls read the search index.
    for text in ("okafor zoe", "5550-0207", "corrected@example.com"):
        assert ask("Contacts/SearchContacts", text=text)["contacts"], text
    for text in ("okafor", "till-6", "signed-guest"):
        assert ask("Orders/ListOrders", parent="performances/-", text=text)["orders"], text


def ask_about_ballots_and_handovers(ask: Callable[..., Json]) -> None:
    for ballot in ("ballots/open", "ballots/cancelled", "ballots/finished"):
        ask("Ballots/GetBallot", name=ballot, with_payments=True)
        ask("Ballots/ListApplications", ballot=ballot)
    ask("Ballots/GetBallotRecord", name="ballots/finished")
    ask("AccessCodes/ListAccessCodes", parent="accessCodeSets/friends")
    ask("Waitlist/ListWaitlistEntries", parent="performances/resold", buyer_id="cem")
    ask("CheckIns/GetDoorStatus", performance="performances/taxed")
    for date in ("given", "resold", "taxed", "blue--taxed", "lost", "owed"):
        ask("Tickets/ListTickets", parent=f"performances/{date}", with_names=True)
        ask("Payments/GetSettlement", performance=f"performances/{date}")
    for buyer in ("ann", "bob"):
        ask("Waitlist/ListWaitlistEntries", parent="performances/barred", buyer_id=buyer)


def ask_about_sellers_and_money(ask: Callable[..., Json]) -> None:
    ask("Catalog/GetPicture", name=ask("Catalog/GetSeller")["logo"])
    ask("Catalog/GetSeller", organiser="blue")
    ask("Catalog/GetPicture", name=ask("Shows/GetShow", name="shows/spring")["poster"])
    ask("Catalog/ListPerformances", from_time="2090-02-15T00:00:00Z")
    ask("Payments/GetSettlementSheet", name="shows/winter")
    ask("Orders/GetOrder", name="performances/owed/orders/1", with_actions=True)
