"""The base class of all failed calls."""

from collections.abc import Iterable, Mapping

import grpc


class EarlybirdError(Exception):
    """A call failed. Each known reason has a subclass. A lost connection or a timeout has no reason.

    Attributes:
        code: The gRPC status code.
        reason: The stable reason, such as `SEAT_TAKEN`, or an empty string.
        message: A description for people. Do not branch on it.
        metadata: Further facts, such as `expected_minor`.
        seats: The seats that caused the error.
        retry_delay: Seconds that the node asks the caller to wait, or None.
        field_violations: A description for each invalid field. Only unary calls have them.
        request_id: The id of the failed request, if its method has one.
        outcome_unknown: Whether the request may have taken effect. If so, repeat it with the same `request_id`.
    """

    def __init__(
        self,
        message: str,
        *,
        code: grpc.StatusCode = grpc.StatusCode.UNKNOWN,
        reason: str = "",
        metadata: Mapping[str, str] | None = None,
        seats: Iterable[int] = (),
        retry_delay: float | None = None,
        field_violations: Mapping[str, str] | None = None,
    ) -> None:
        super().__init__(message)
        self.message = message
        self.code = code
        self.reason = reason
        self.metadata = dict(metadata or {})
        self.seats = list(seats)
        self.retry_delay = retry_delay
        self.field_violations = dict(field_violations or {})
        self.request_id = ""
        self.outcome_unknown = False

    def __str__(self) -> str:
        return f"{self.reason or self.code.name}: {self.message}"
