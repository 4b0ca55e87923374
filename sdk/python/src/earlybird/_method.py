"""The facts about a method of the API, read from its descriptor."""

from typing import Any, Generic, TypeVar

from google.protobuf.message import Message

from earlybird.generated.options_pb2 import DESCRIPTOR, rules

Request = TypeVar("Request", bound=Message)
Reply = TypeVar("Reply", bound=Message)

# These have no request id, but a repetition changes nothing.
REPEATABLE = {
    "earlybird.v1.AccessCodes.RedeemAccessCode",
    "earlybird.v1.AccessCodes.RevokeAccessCode",
    "earlybird.v1.ApiKeys.RevokeApiKey",
    "earlybird.v1.CheckIns.CheckIn",
    "earlybird.v1.CheckIns.UndoCheckIn",
    "earlybird.v1.CheckIns.RevokeScanner",
    "earlybird.v1.Checkouts.OpenSale",
    "earlybird.v1.OrderContacts.SetOrderContact",
    "earlybird.v1.OrderContacts.SendOrderLink",
    "earlybird.v1.OrderContacts.ClaimShare",
    "earlybird.v1.OrderContacts.SeparateAccount",
    "earlybird.v1.SignIn.EndSessions",
    "earlybird.v1.Contacts.UpdateContact",
    "earlybird.v1.Contacts.RequestErasure",
    "earlybird.v1.Contacts.DismissErasureRequest",
    "earlybird.v1.Ballots.CreateBallot",
    "earlybird.v1.Ballots.UpdateBallot",
    "earlybird.v1.Ballots.CancelBallot",
    "earlybird.v1.Ballots.Apply",
    "earlybird.v1.Ballots.WithdrawApplication",
    "earlybird.v1.Catalog.UploadPicture",
    "earlybird.v1.Staff.InviteStaff",
    "earlybird.v1.Staff.RemoveStaff",
    "earlybird.v1.Staff.EndStaffSession",
    "earlybird.v1.WaitingRooms.CreateWaitingRoom",
    "earlybird.v1.WaitingRooms.EnterWaitingRoom",
    "earlybird.v1.WaitingRooms.TakeTurn",
    "earlybird.v1.WaitingRooms.LeaveWaitingRoom",
    "earlybird.v1.WaitingRooms.AdmitBuyer",
    "earlybird.v1.WaitingRooms.DrawLocally",
}


class Method(Generic[Request, Reply]):
    def __init__(self, full_name: str, request: type[Request], reply: type[Reply]) -> None:
        descriptor = DESCRIPTOR.pool.FindMethodByName(full_name)
        options: Any = descriptor.GetOptions()
        self.reply = reply
        self.read_only: bool = options.Extensions[rules].read_only
        self.has_request_id = "request_id" in request.DESCRIPTOR.fields_by_name
        self.idempotent = self.read_only or self.has_request_id or full_name in REPEATABLE
        # The arguments of a channel's `unary_unary`, `unary_stream` and `stream_stream`.
        self.route: tuple[str, Any, Any] = (
            f"/{descriptor.containing_service.full_name}/{descriptor.name}",
            request.SerializeToString,
            reply.FromString,
        )
