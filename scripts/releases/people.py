"""Records about people: contacts, sign-ins, staff, API keys and mail."""

from client import Json, wait_until
from inbox import Inbox
from shop import FAR_FUTURE, Shop

IDENTITY = {"issuer": "https://id.example", "subject": "subject-1"}


def add_contacts(shop: Shop, *buyers: str) -> None:
    for number, buyer in enumerate(buyers):
        contact = {"name": f"{buyer.title()} Müller", "email": f"{buyer}@example.com", "phone": f"010-5550-010{number}"}
        shop.client.call("Contacts/UpdateContact", contact={"buyer_id": buyer, "language": "en", **contact})


def open_accounts(shop: Shop, inbox: Inbox) -> Json:
    """Returns the secrets of the API keys, which no later call shows."""
    call = shop.client.call
    contact = {"name": "회원", "email": "member@example.com", "language": "ko"}
    call("Members/ImportMembers", members=[{"member_id": "member", "grade": "silver", "contact": contact}])
    for email in ("member@example.com", "newcomer@example.com"):
        call("SignIn/BeginSignIn", email=email, purpose="SIGN_IN_BUYER")
        call("SignIn/CompleteSignIn", email=email, purpose="SIGN_IN_BUYER", code=inbox.read_code(email))
    call("SignIn/SignInWithIdentity", **IDENTITY)
    call("Contacts/RequestErasure", buyer_id="member")

    email = "till@example.com"
    call("Staff/InviteStaff", email=email, display_name="Till", role="cashier", console_url="https://console.example")
    call("Staff/BeginStaffSignIn", email=email)
    call("Staff/CompleteStaffSignIn", email=email, code=inbox.read_code(email))
    former = call("Staff/InviteStaff", email="former@example.com", display_name="Former", role="admin")
    call("Staff/RemoveStaff", name=former["name"])

    valid = call("ApiKeys/CreateApiKey", api_key_id="website", roles=["bff"], organiser="blue", expire_time=FAR_FUTURE)
    revoked = call("ApiKeys/CreateApiKey", api_key_id="lost", roles=["admin"])
    call("ApiKeys/RevokeApiKey", name=revoked["name"])
    return {"valid": valid["secret"], "revoked": revoked["secret"]}


def leave_mail_waiting(shop: Shop, inbox: Inbox) -> None:
    """Stops the mail server, and then causes five messages to one buyer."""
    call = shop.client.call
    add_contacts(shop, "gone", "unsent")
    mailed = shop.create_performance("mailed")
    shop.pay(shop.hold(mailed, "gone", 0), "mailed-gone")
    wait_until("an address is refused", lambda: call("Mail/ListMail", buyer_id="gone", state="FAILED")["messages"])
    inbox.process.terminate()
    inbox.process.wait()
    order = shop.pay(shop.hold(mailed, "unsent", 1, 2), "mailed-unsent")
    shop.refund(order, "PARTIALLY_REFUNDED", seats=[2])
    call("Tickets/ReissueTicket", performance=mailed, seat=1)
    call("Mail/SendAnnouncement", performance=mailed, subject="Doors", text="They open at six.")
    call("Admin/PostponePerformance", name=mailed, start_time="2090-03-01T19:30:00Z", reason="A storm")
    waiting = {"performance": mailed, "state": "WAITING"}
    wait_until("the mail waits", lambda: len(call("Mail/ListMail", **waiting)["messages"]) >= 5)
