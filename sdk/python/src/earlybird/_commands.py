"""The commands on one session stream: tags, batches and replies. The caller does the IO and the locking."""

import itertools
from collections import OrderedDict
from collections.abc import Callable
from typing import Any

import grpc
from google.protobuf.message import Message

from earlybird._endpoints import Endpoint
from earlybird._error import EarlybirdError
from earlybird._method import Method, Reply
from earlybird._status import error_of_call, error_of_command
from earlybird.generated import messages as v1
from earlybird.generated import methods

MESSAGE_BYTES_MAX = 64 * 1024
# An upper bound for the tag, the timeout and the framing around a request.
ENVELOPE_BYTES = 32
COMMAND_FIELDS = {field.message_type: field.name for field in v1.SessionRequest.DESCRIPTOR.fields if field.message_type}


def needs_unary_call(request: Message) -> bool:
    """Whether a session would refuse the command. An oversized one would end the stream for all commands."""
    if isinstance(request, v1.PayHoldRequest) and request.coupon:
        return True
    if isinstance(request, v1.RefundOrderRequest) and request.HasField("refund_account"):
        return True
    return request.ByteSize() + ENVELOPE_BYTES > MESSAGE_BYTES_MAX


def read_reply(method: Method[Any, Reply], response: v1.SessionResponse) -> Reply:
    """Returns the result of a command, or raises its error."""
    if response.HasField("error"):
        raise error_of_command(response.error)
    reply = getattr(response, response.WhichOneof("result") or "error")
    if not isinstance(reply, method.reply):
        raise EarlybirdError("the node's reply does not fit the command", code=grpc.StatusCode.INTERNAL)
    return reply


def timeout_error() -> EarlybirdError:
    return EarlybirdError("the command got no reply in time", code=grpc.StatusCode.DEADLINE_EXCEEDED)


class CommandQueue:
    """When the stream ends, each unanswered command fails, and its own retries resend it on the next stream."""

    def __init__(self, endpoint: Endpoint) -> None:
        self.endpoint = endpoint
        self.route = methods.SEATING_BATCH_SESSION.route
        self._tags = itertools.count(1)
        self._unsent: OrderedDict[int, v1.SessionRequest] = OrderedDict()
        self._waiting: dict[int, Callable[[v1.SessionResponse], None]] = {}
        self._end: v1.SessionResponse | None = None

    @property
    def ended(self) -> bool:
        return self._end is not None

    def has_news(self) -> bool:
        """Whether the writer of the stream should wake up."""
        return bool(self._unsent) or self.ended

    def add(self, request: Message, seconds: float, on_reply: Callable[[v1.SessionResponse], None]) -> int:
        """Queues a command and returns its tag."""
        tag = next(self._tags)
        if self._end is not None:
            on_reply(self._end)
            return tag
        command: dict[Any, Any] = {COMMAND_FIELDS[request.DESCRIPTOR]: request}
        self._unsent[tag] = v1.SessionRequest(tag=tag, timeout_ms=max(int(seconds * 1000), 1), **command)
        self._waiting[tag] = on_reply
        return tag

    def forget(self, tag: int) -> None:
        """Drops a command whose caller has stopped waiting."""
        self._unsent.pop(tag, None)
        self._waiting.pop(tag, None)

    def take_message(self) -> v1.BatchSessionRequest:
        """The next message to send, with as many of the queued commands as fit."""
        commands, size = [], 0
        for command in self._unsent.values():
            size += command.ByteSize() + 4
            if size > MESSAGE_BYTES_MAX:
                break
            commands.append(command)
        for command in commands:
            del self._unsent[command.tag]
        return v1.BatchSessionRequest(commands=commands)

    def deliver(self, message: v1.BatchSessionResponse) -> None:
        for reply in message.replies:
            if on_reply := self._waiting.pop(reply.tag, None):
                on_reply(reply)

    def end(self, failure: grpc.RpcError | None) -> None:
        """Fails all unanswered commands, with the status of the stream if it has one."""
        error = EarlybirdError("the session's stream ended", code=grpc.StatusCode.UNAVAILABLE)
        if failure is not None:
            error = error_of_call(failure)
        self._end = v1.SessionResponse(
            error=v1.SessionError(
                code=error.code.value[0],
                reason=error.reason,
                message=error.message,
                metadata=error.metadata,
                retry_delay_ms=int((error.retry_delay or 0) * 1000),
            )
        )
        self._unsent.clear()
        waiting, self._waiting = self._waiting, {}
        for on_reply in waiting.values():
            on_reply(self._end)
