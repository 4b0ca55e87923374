"""A running sale, and a valid request for each method. Random names would only ever reach `INVALID_FIELD`."""

import base64
import json
import re
from datetime import datetime, timedelta, timezone
from functools import cached_property
from uuid import uuid4

SEATS = [
    {"seat_guid": f"a-{n}", "seat_number": str(n), "position": {"x": 30 * n, "y": 0}, "category": "Stalls"}
    for n in range(1, 21)
]
PLAN = {
    "name": "Hall",
    "size": {"width": 700, "height": 100},
    "categories": [{"name": "Stalls"}],
    "zones": [{"name": "Floor", "position": {"x": 0, "y": 0}, "rows": [{"row_number": "A", "seats": SEATS}]}],
}
PRICE = "50000"
PICTURE = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNgAAAAAgABSK+kcQAAAABJRU5ErkJggg=="
ANNOUNCEMENT = {"subject": "Doors", "text": "They open at six."}
CONTACT = {"buyerId": "ann", "name": "Ann", "email": "ann@example.com"}
VISITOR = {"accountId": "ann"}
# Each purpose has its own seat.
FREE, HELD, SOLD, PAYING, BLOCKED, TAKEN = range(6)
RESOURCE = re.compile(r"`(?:\w+/\{\w+\}/)?\w+/\{(\w+)\}`")


def new_id():
    return f"t{uuid4().hex}"


def in_days(days):
    return (datetime.now(timezone.utc) + timedelta(days=days)).isoformat()


class Sale:
    """The resources of one test. Each is created when a request first needs it."""

    def __init__(self, node):
        self.server = node

    def change(self, method, **body):
        return self.server.call(method, requestId=str(uuid4()), **body)

    def describe_performance(self):
        return {
            "displayName": "Carmen",
            "venue": self.venue,
            "currencyCode": "KRW",
            "startTime": in_days(30),
            "prices": [{"category": "Stalls", "amountMinor": PRICE}],
            "phases": [{"kind": "GENERAL", "openTime": in_days(-1), "closeTime": in_days(29), "waitlistOpen": True}],
            "refundPolicy": {"closeTime": in_days(28)},
            "depositTtl": "3600s",
            "exchangesMax": 1,
            "transferPolicy": {},
            "resalePolicy": {},
            "returnPolicy": {},
        }

    def describe_campaign(self):
        return {
            "displayName": "Welcome",
            "percentBasisPoints": 1000,
            "currencyCode": "KRW",
            "perMemberMax": 5,
            "validDays": 30,
            "claimable": True,
        }

    def hold_seat(self, seat, buyer="ann"):
        return self.change("Seating/HoldSeats", performance=self.performance, buyerId=buyer, seats=[seat])["name"]

    def pay(self, method, seat, key_prefix=""):
        return self.change(
            method, hold=self.hold_seat(seat), buyerId="ann", amountMinor=PRICE, paymentKey=key_prefix + new_id()
        )["name"]

    @cached_property
    def plan(self):
        return base64.b64encode(json.dumps(PLAN).encode()).decode()

    @cached_property
    def venue(self):
        return self.change("Catalog/ImportVenue", venueId=new_id(), seatingPlan=self.plan)["name"]

    @cached_property
    def performance(self):
        return self.change(
            "Catalog/CreatePerformance", performanceId=new_id(), performance=self.describe_performance()
        )["name"]

    @cached_property
    def hold(self):
        return self.hold_seat(HELD)

    @cached_property
    def order(self):
        return self.pay("Orders/PayHold", SOLD)

    @cached_property
    def show(self):
        show = {"title": "Carmen", "dates": [{"performance": self.performance}]}
        return self.change("Shows/CreateShow", showId=new_id(), show=show)["name"]

    @cached_property
    def campaign(self):
        return self.change("Coupons/CreateCampaign", campaignId=new_id(), campaign=self.describe_campaign())["name"]

    @cached_property
    def coupon(self):
        return self.change("Coupons/IssueCoupon", campaign=self.campaign, memberId="ann")["name"]

    @cached_property
    def set(self):
        name = f"accessCodeSets/{new_id()}"
        self.change("AccessCodes/CreateAccessCodes", parent=name, grade="fan", count=1)
        return name

    @cached_property
    def room(self):
        """A waiting room that the performance has joined, and that ann has entered. Its draw is due."""
        name = f"waitingRooms/{new_id()}"
        self.server.call("WaitingRooms/CreateWaitingRoom", name=name, waitingRoom={"drawTime": in_days(-1)})
        [phase] = self.describe_performance()["phases"]
        terms = {"name": self.performance, "phases": [phase | {"waitingRoom": name}]}
        self.change("Admin/UpdatePerformance", performance=terms, updateMask="phases")
        self.server.call("WaitingRooms/EnterWaitingRoom", name=name, buyerIds=["ann"])
        return name

    def describe_ballot(self):
        terms = {"name": self.performance, "allotments": [{"id": "fans", "seats": [BLOCKED]}]}
        self.change("Admin/UpdatePerformance", performance=terms, updateMask="allotments")
        return {"displayName": "Fans", "performances": [self.performance], "allotment": "fans", "closeTime": in_days(1)}

    def describe_application(self):
        return {"seats": 1, "choices": [{"performance": self.performance, "category": "Stalls"}]}

    @cached_property
    def ballot(self):
        """An open ballot in which ann has applied."""
        name = f"ballots/{new_id()}"
        self.server.call("Ballots/CreateBallot", name=name, ballot=self.describe_ballot())
        self.server.call("Ballots/Apply", ballot=name, buyerId="ann", **self.describe_application())
        return name

    @cached_property
    def token(self):
        return self.change("Tickets/TransferTicket", order=self.order, buyerId="ann", seats=[SOLD])["token"]

    def offer_ticket_of_bob(self):
        hold = self.hold_seat(FREE, "bob")
        order = self.change("Orders/PayHold", hold=hold, buyerId="bob", amountMinor=PRICE, paymentKey=new_id())["name"]
        return order, self.change("Tickets/TransferTicket", order=order, buyerId="bob", seats=[FREE])["token"]

    @cached_property
    def key(self):
        return self.server.call("ApiKeys/CreateApiKey", apiKeyId=new_id(), roles=["bff"])["name"]

    @cached_property
    def staff(self):
        return self.server.call("Staff/InviteStaff", email=f"{new_id()}@example.com", role="cashier")["name"]

    @cached_property
    def message(self):
        return self.change("Mail/SendAnnouncement", performance=self.performance, **ANNOUNCEMENT)["name"]

    @cached_property
    def picture(self):
        return self.server.call("Catalog/UploadPicture", content=PICTURE)["name"]

    @cached_property
    def job(self):
        return self.change("Jobs/StartJob", kind="coupon-expiry")["name"]

    @cached_property
    def node(self):
        return self.server.call("Cluster/GetCluster")["nodes"][0]["name"]

    def prepare(self, method, fields):
        """Brings the sale into a state in which the method can succeed, and returns a request without fresh ids."""
        request = {name: value for name, value in {"buyerId": "ann", "memberId": "ann"}.items() if name in fields}
        for name in fields.keys() & {"name", "parent", "performance", "hold", "campaign", "node", "order", "ballot"}:
            # The description of such a field begins with its pattern, such as `performances/{performance}`.
            if method != "CreateBallot" and (resource := RESOURCE.match(fields[name]["description"])):
                request[name] = getattr(self, resource[1])
        return request | self.prepare_special(method)

    def prepare_special(self, method):
        match method:
            case "HoldSeats" | "BlockSeats":
                return {"seats": [FREE]}
            case "HoldBestAvailable":
                return {"count": 2}
            case "UnblockSeats":
                self.change("Admin/BlockSeats", performance=self.performance, seats=[BLOCKED])
                return {"seats": [BLOCKED]}
            case "PauseSale" | "CancelPerformance":
                return {"reason": "A storm"}
            case "ResumeSale":
                self.change("Admin/PauseSale", performance=self.performance, reason="A storm")
            case "ListAllotments" | "ReleaseAllotment":
                allotment = {"id": "club", "seats": [BLOCKED], "grades": ["club"]}
                terms = {"name": self.performance, "allotments": [allotment]}
                self.change("Admin/UpdatePerformance", performance=terms, updateMask="allotments")
                return {"grade": "club"} if method == "ListAllotments" else {"allotment": "club"}
            case "JoinWaitlist":
                self.hold_seat(TAKEN, "bob")
                return {"seat": TAKEN}
            case "LeaveWaitlist" | "GetWaitlistEntry" | "ListWaitlistEntries":
                self.hold_seat(TAKEN, "bob")
                self.change("Waitlist/JoinWaitlist", performance=self.performance, buyerId="ann", seat=TAKEN)
                return {} if method == "ListWaitlistEntries" else {"seat": TAKEN}
            case "PayHold" | "BeginPayment":
                return {"amountMinor": PRICE}
            case "SellHold":
                return {"amountMinor": PRICE, "channel": "BOX_OFFICE_CASH"}
            case "CorrectChannel":
                sale = {"hold": self.hold, "buyerId": "ann", "amountMinor": PRICE, "channel": "BOX_OFFICE_CASH"}
                return {"name": self.change("BoxOffice/SellHold", **sale)["name"], "channel": "BOX_OFFICE_CARD"}
            case "IssueComplimentary":
                return {"seats": [FREE], "note": "press"}
            case "CreateLongHold":
                return {"seats": [FREE], "expireTime": in_days(2)}
            case "ListLongHolds":
                long_hold = {"buyerId": "ann", "seats": [FREE], "expireTime": in_days(2)}
                self.change("BoxOffice/CreateLongHold", performance=self.performance, **long_hold)
            case "GetCashUp":
                assert self.order
                return {"fromTime": in_days(-1), "toTime": in_days(1), "timeZone": "Asia/Seoul"}
            case "CopyPerformance":
                return {"startTime": in_days(41)}
            case "UpdateSeller":
                return {"seller": {"displayName": "Opera"}, "updateMask": "displayName"}
            case "UploadPicture" | "ValidatePicture":
                return {"content": PICTURE}
            case "GetSettlementSheet":
                assert self.order
                return {"name": self.performance}
            case "ValidateCampaign":
                return {"campaign": self.describe_campaign() | {"name": f"campaigns/{new_id()}"}}
            case "ValidateAccessCodes":
                return {"creation": {"parent": self.set, "grade": "fan", "count": 2}}
            case "FindPromoCode":
                campaign = {"name": self.campaign, "claimable": True, "promoCode": new_id()}
                self.change("Coupons/UpdateCampaign", campaign=campaign, updateMask="claimable,promoCode")
                return {"promoCode": campaign["promoCode"]}
            case "PostponePerformance":
                return {"startTime": in_days(40), "reason": "A storm"}
            case "CreateBallot":
                return {"name": f"ballots/{new_id()}", "ballot": self.describe_ballot()}
            case "UpdateBallot":
                return {"ballot": {"displayName": "Club", "rounds": 2}, "updateMask": "displayName,rounds"}
            case "Apply":
                return self.describe_application()
            case "ListApplications":
                return {"ballot": ""}
            case "TransferTicket" | "ListForResale" | "QuoteResale":
                return {"seats": [SOLD]}
            case "GetTransfer" | "CancelTransfer":
                return {"token": self.token}
            case "AcceptTransfer":
                return {"token": self.offer_ticket_of_bob()[1]}
            case "ReturnTicket":
                order, token = self.offer_ticket_of_bob()
                self.change("Tickets/AcceptTransfer", performance=self.performance, token=token, buyerId="ann")
                return {"order": order}
            case "WithdrawFromResale":
                self.change("Orders/ListForResale", name=self.order, buyerId="ann", seats=[SOLD])
            case "InviteStaff":
                return {"email": f"{new_id()}@example.com", "role": "cashier"}
            case "ExchangeSeats":
                return {"oldSeats": [SOLD], "newSeats": [FREE]}
            case "CheckIn":
                assert self.order
                return {"scans": [{"id": str(uuid4()), "seat": SOLD}]}
            case "UndoCheckIn" | "ListCheckIns" | "GetDoorStatus":
                assert self.order
                scan = {"id": str(uuid4()), "seat": SOLD}
                self.server.call("CheckIns/CheckIn", performance=self.performance, scans=[scan])
                return {"scanId": scan["id"]} if method == "UndoCheckIn" else {}
            case "CreateScanner":
                return {"scanner": {"displayName": "North door", "zones": ["Floor"]}}
            case "RevokeScanner":
                scanner = {"displayName": "North door"}
                created = self.change("CheckIns/CreateScanner", performance=self.performance, scanner=scanner)
                return {"scanner": created["number"]}
            case "SettlePayment":
                return {"name": self.pay("Orders/BeginPayment", PAYING), "outcome": "MOVED"}
            case "SettleRefund":
                order = self.pay("Orders/BeginPayment", PAYING)
                self.server.call("Orders/SettlePayment", name=order, outcome="MOVED")
                [refund] = self.change("Orders/RefundOrder", name=order)["refunds"]
                return {"name": order, "refund": refund["number"], "outcome": "MOVED"}
            case "EndRefund":
                return {"reason": "By hand"}
            case "CancelDeposit":
                return {"name": self.pay("Orders/PayHold", PAYING, "sim.virtual-account.")}
            case "ListHolds" | "ListOrders" | "GetSeatMap" | "GetSaleFigures" | "GetReport" | "AuditPerformance":
                assert self.hold and self.order
            case "ListTickets" | "GetSettlement":
                assert self.order
            case "ReissueTicket":
                assert self.order
                return {"seat": SOLD}
            case "RotateTicketKey":
                # The longest delay, because a key must start after all others.
                return {"startAfter": "2592000s"}
            case "ListHistory":
                return {"buyerId": ""}
            case "ListCoupons":
                assert self.coupon
            case "SearchShows":
                assert self.show
            case "CreateBrowserSession":
                return {"origin": self.server.origin}
            case "ImportVenue" | "PreviewVenue":
                return {"seatingPlan": self.plan}
            case "UpdateVenue" | "ValidateVenue":
                return {"venue": {"name": self.venue, "displayName": "Opera"}, "updateMask": "displayName"}
            case "CreatePerformance":
                return {"performance": self.describe_performance()}
            case "UpdatePerformance" | "ValidatePerformance":
                performance = self.describe_performance() | {"name": self.performance}
                return {"performance": performance, "updateMask": "displayName,startTime,prices,phases,refundPolicy"}
            case "CreateShow":
                return {"show": {"title": "Carmen"}}
            case "ValidateShow":
                return {"show": {"name": self.show, "title": "Aida"}}
            case "UpdateShow":
                return {"show": {"name": self.show, "title": "Aida"}, "updateMask": "title,artist,runningTime,ageMin"}
            case "CreateCampaign":
                return {"campaign": self.describe_campaign()}
            case "UpdateCampaign":
                return {"campaign": {"name": self.campaign, "displayName": "Hello"}, "updateMask": "displayName"}
            case "CreateAccessCodes":
                return {"grade": "fan", "count": 2}
            case "RedeemAccessCode" | "RevokeAccessCode":
                [listed] = self.server.call("AccessCodes/ListAccessCodes", parent=self.set)["accessCodes"][:1]
                return {"code": listed["code"]}
            case "FreeAccessCode":
                # A revoked code cannot be freed.
                made = self.change("AccessCodes/CreateAccessCodes", parent=self.set, grade="fan", count=1)
                return {"code": made["accessCodes"][0]["code"]}
            case "CreateWaitingRoom":
                return {"name": f"waitingRooms/{new_id()}", "waitingRoom": {"displayName": "Lobby", "tick": "1s"}}
            case "UpdateWaitingRoom":
                return {"waitingRoom": {"paused": True}, "updateMask": "displayName,grades,paused,admissionTtl,tick"}
            case "DeleteWaitingRoom":
                # A room that a phase names cannot be deleted.
                unused = self.server.call("WaitingRooms/CreateWaitingRoom", name=f"waitingRooms/{new_id()}")
                return {"name": unused["name"]}
            case "EnterWaitingRoom":
                return {"buyerIds": ["ann"]}
            case "IssueCoupons":
                return {"everyone": True}
            case "CreateApiKey":
                return {"roles": ["bff"]}
            case "UpdateContact":
                return {"contact": CONTACT}
            case "GetContact" | "SearchContacts":
                self.server.call("Contacts/UpdateContact", contact=CONTACT)
            case "ListBuyerClaims" | "ExportBuyer":
                assert self.hold and self.order
            case "GetTicketsPdf" | "GetCalendarEntry":
                return {"order": self.order}
            case "SendAnnouncement":
                return ANNOUNCEMENT
            case "PreviewMail" | "ResendMail":
                return {"name": self.message}
            case "ListMail":
                assert self.message
                return {"buyerId": "", "performance": self.performance, "state": "FAILED"}
            case "SendTestMail" | "BeginSignIn" | "GetSignInDelivery" | "BeginStaffSignIn":
                return {"email": f"{new_id()}@example.com"}
            case "SignInWithIdentity":
                return {"issuer": "https://id.example", "subject": new_id()}
            case "CompleteSignIn" | "CompleteStaffSignIn":
                return {"email": "ann@example.com", "code": "000000"}
            case "CheckSession" | "EndSessions" | "ChangeAddress":
                session = self.server.call("SignIn/SignInWithIdentity", issuer="https://id.example", subject=new_id())
                proof = {"email": "ann@example.com", "code": "000000"} if method == "ChangeAddress" else {}
                return {"session": session} | proof
            case "SetOrderContact":
                return {"name": self.hold, "visitor": VISITOR, "contact": {"email": "bob@example.com"}}
            case "OpenSale":
                return {"visitor": VISITOR, "origin": "", "accessCode": ""}
            case "OpenCheckout" | "UpdateCheckout" | "SubmitCheckout":
                checkout = {"performance": self.performance, "parts": [{"hold": self.hold}], "visitor": VISITOR}
                payment = {"amountMinor": PRICE, "own": {"paymentKey": new_id()}}
                return checkout | (payment if method == "SubmitCheckout" else {})
            case "ClaimShare":
                return {"name": self.hold, "visitor": VISITOR}
            case "ListDuplicates":
                return {"parent": self.performance}
            case "SeparateAccount":
                for email in ["twin@example.com", "twin+2@example.com"]:
                    session = self.server.call(
                        "SignIn/SignInWithIdentity", issuer="a", subject=email, verifiedEmail=email
                    )
                return {"buyerId": session["buyerId"]}
            case "GetOrderContact":
                return {"name": self.order}
            case "CorrectOrderContact":
                return {"contact": {"email": "bob@example.com"}}
            case "OpenOrder" | "SendOrderLink":
                return {"name": self.order, "visitor": VISITOR}
            case "OpenHold" | "ListVisitorOrders":
                assert self.order
                return {"visitor": VISITOR}
            case "StartJob":
                return {"kind": "coupon-expiry"}
        return {}


def new_ids(fields):
    """Values for the fields that must differ between calls."""
    names = fields.keys() & {"requestId", "paymentKey", "venueId", "performanceId", "showId", "campaignId", "apiKeyId"}
    return {name: str(uuid4()) if name == "requestId" else new_id() for name in names}
