"""Records about the people behind orders: contacts of orders, corrections, mailboxes, sessions and links."""

from client import Json
from handovers import POLICIES, offer_transfer
from inbox import Inbox
from shop import Shop


def sign_in(shop: Shop, email: str) -> Json:
    fields = {"issuer": "https://accounts.example", "subject": email, "verified_email": email}
    return shop.client.call("SignIn/SignInWithIdentity", **fields)


def describe(name: str, email: str, number: int) -> Json:
    return {"name": name, "email": email, "phone": f"010-5550-020{number}", "language": "en"}


def check_out(shop: Shop, hold: Json, visitor: Json, contact: Json, key: str) -> Json:
    """Pays as a shop does. An account disowns the guests' orders that count against its mailbox."""
    call, name = shop.client.call, hold["name"]
    call("OrderContacts/SetOrderContact", name=name, visitor=visitor, contact=contact, terms_version="terms.md 0123")
    call("OrderContacts/ClaimShare", name=name, visitor=visitor, disown_guest_orders="account_id" in visitor)
    return shop.pay(hold, key)


def sell_with_contacts(shop: Shop, inbox: Inbox) -> list[tuple[str, Json]]:
    """Returns calls that show whether the sessions and links of these buyers still work."""
    call = shop.client.call
    signed = shop.create_performance("signed", limits={"seats_per_hold_max": 3, "seats_per_buyer_max": 3}, **POLICIES)
    zoe = describe("Zoe Okafor", "zoe@example.com", 1)
    guests = check_out(shop, shop.hold(signed, "guest-1", 0, 1), {"guest_id": "guest-1"}, zoe, "signed-guest")
    recipient = {"buyer_id": "recipient", "contact": describe("Rui Costa", "rui@example.com", 2)}
    call("Tickets/AcceptTransfer", performance=signed, token=offer_transfer(shop, guests, 1), **recipient)
    link = {"name": guests["name"], "visitor": {"link_secrets": [inbox.read_link_secret("zoe@example.com")]}}

    first = sign_in(shop, "zoe@example.com")
    account = {"account_id": first["buyer_id"], "verified_email": first["email"]}
    check_out(shop, shop.hold(signed, first["buyer_id"], 2, 3, 4), account, zoe, "signed-account")
    second, separate = sign_in(shop, "zoe+2@example.com"), sign_in(shop, "zoe+3@example.com")
    call("OrderContacts/SeparateAccount", buyer_id=separate["buyer_id"])

    hold = call("Seating/HoldSeats", performance=signed, buyer_id="caller", seats=[5], box_office=True)
    sale = {"hold": hold["name"], "buyer_id": "caller", "amount_minor": hold["amount_minor"]}
    order = call("BoxOffice/SellHold", **sale, channel="BOX_OFFICE_CASH", contact=describe("Al", "typo@example.com", 3))
    corrected = describe("Alma Lind", "corrected@example.com", 7)
    call("OrderContacts/CorrectOrderContact", name=order["name"], contact=corrected, reissue_tickets=True)

    waiter = {"buyer_id": "guest-2", "visitor": {"guest_id": "guest-2"}}
    shop.join(signed, "guest-2", 0)
    call("OrderContacts/SetOrderContact", name=signed, **waiter, contact=describe("Wen", "wen@example.com", 4))

    sessions = [first, second, separate, move_account(shop, inbox, signed)]
    checks = [("SignIn/CheckSession", {"session": session}) for session in sessions]
    return [*checks, ("OrderContacts/OpenOrder", link)]


def move_account(shop: Shop, inbox: Inbox, performance: str) -> Json:
    """An account with an order ends its sessions, and then changes its address. Returns its last session."""
    call, old, new = shop.client.call, "before@example.com", "after@example.com"
    session = sign_in(shop, old)
    visitor = {"account_id": session["buyer_id"], "verified_email": old}
    check_out(shop, shop.hold(performance, session["buyer_id"], 6), visitor, describe("Mo", old, 5), "signed-moved")
    call("SignIn/EndSessions", session=session)
    call("SignIn/BeginSignIn", email=new, purpose="SIGN_IN_NEW_ADDRESS")
    return call("SignIn/ChangeAddress", session=sign_in(shop, old), email=new, code=inbox.read_code(new))
