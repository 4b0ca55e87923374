"""Turns the status of a call, or the error of a session's command, into a typed exception."""

from typing import cast

import grpc
from google.rpc.error_details_pb2 import BadRequest, ErrorInfo, RetryInfo
from google.rpc.status_pb2 import Status

from earlybird._error import EarlybirdError
from earlybird.generated.messages import SessionError
from earlybird.generated.reasons import BY_REASON

CODES = {code.value[0]: code for code in grpc.StatusCode}


def error_of_call(failure: grpc.RpcError) -> EarlybirdError:
    # The errors of blocking and of asyncio calls both have the methods of a call.
    call = cast(grpc.Call, failure)
    info, retry, invalid = ErrorInfo(), RetryInfo(), BadRequest()
    for key, value in cast(tuple[tuple[str, bytes], ...], call.trailing_metadata() or ()):
        if key == "grpc-status-details-bin":
            for detail in Status.FromString(value).details:
                for known in (info, retry, invalid):
                    detail.Unpack(known)
    return BY_REASON.get(info.reason, EarlybirdError)(
        call.details() or "",
        code=call.code(),
        reason=info.reason,
        metadata=info.metadata,
        seats=[int(seat) for seat in info.metadata.get("seats", "").split(",") if seat.isdecimal()],
        retry_delay=retry.retry_delay.ToTimedelta().total_seconds() or None,
        field_violations={violation.field: violation.description for violation in invalid.field_violations},
    )


def error_of_command(error: SessionError) -> EarlybirdError:
    return BY_REASON.get(error.reason, EarlybirdError)(
        error.message,
        code=CODES.get(error.code, grpc.StatusCode.UNKNOWN),
        reason=error.reason,
        metadata=error.metadata,
        seats=error.seats,
        retry_delay=error.retry_delay_ms / 1000 or None,
    )


def closed_error(subject: str) -> EarlybirdError:
    return EarlybirdError(f"the {subject} is closed", code=grpc.StatusCode.FAILED_PRECONDITION)
