"""Decides whether and when a failed call is repeated, by the rules of docs/api/errors-and-retries.md."""

import random
import time
import uuid
from collections.abc import Callable
from typing import Any

from grpc import RpcError, StatusCode

from earlybird._endpoints import Endpoint, Endpoints
from earlybird._error import EarlybirdError
from earlybird._method import Method
from earlybird._status import error_of_call
from earlybird.generated.reasons import BY_REASON

OnRetry = Callable[[EarlybirdError], object] | None

NOTHING_CHANGED = {"NOT_OWNER", "DRAINING", "DEADLINE_EXCEEDED", "OVERLOADED", "TOKEN_EXPIRED"}
OUTCOME_UNKNOWN = {"OWNER_LOST", "OWNER_SILENT", "STORE_UNAVAILABLE", "SHARD_RESTARTED", "PAYMENT_UNKNOWN"}
# Another node would give the same answer.
SAME_ON_EVERY_NODE = {"OVERLOADED", "TOKEN_EXPIRED", "PAYMENT_UNKNOWN"}
# The next endpoint may be the very owner that has failed. Only a repeated loss suggests that this node is cut off.
OWNER_FAILED = {"OWNER_LOST", "NOT_OWNER"}
# These refusals come before the node looks up the request id, so they say nothing about an earlier attempt.
REFUSED_AT_ENTRY = {"", "UNAUTHENTICATED", "PERMISSION_DENIED", "PAYMENTS_OFF"}
TEMPORARY_CODES = {StatusCode.UNAVAILABLE, StatusCode.DEADLINE_EXCEEDED}
# Without a reason, gRPC reports a broken connection with any of these codes. With asyncio, a write to a stream that has
# just ended can also replace the status with `INTERNAL`.
BROKEN_CODES = TEMPORARY_CODES | {StatusCode.CANCELLED, StatusCode.INTERNAL, StatusCode.UNKNOWN}

PAUSE_SECONDS_MIN = 0.05
PAUSE_SECONDS_MAX = 2.0
# A node remembers a request id for 30 minutes. A later retry could take effect a second time.
TIMEOUT_WITH_ID_SECONDS_MAX = 25 * 60
# gRPC cannot express an infinite deadline as a number.
ATTEMPT_SECONDS_MAX = 24 * 3600
# A stream that has lasted this long counts as reconnected, even if it had nothing to report.
STREAM_SETTLED_SECONDS = 1.0


def was_never_sent(error: EarlybirdError) -> bool:
    """gRPC reports this only in its message. If the wording changes, the call counts as sent, which is safe."""
    return not error.reason and error.message.startswith("failed to connect to all addresses")


def changed_nothing(error: EarlybirdError) -> bool:
    """Whether a failure is temporary, and the attempt had no effect."""
    return error.reason in NOTHING_CHANGED or was_never_sent(error)


def lost_outcome(error: EarlybirdError) -> bool:
    """Whether a failure is temporary, and the attempt may have had an effect."""
    if error.reason in BY_REASON:
        return error.reason in OUTCOME_UNKNOWN
    return error.code in (TEMPORARY_CODES if error.reason else BROKEN_CODES) and not was_never_sent(error)


def may_have_acted(error: EarlybirdError) -> bool:
    return lost_outcome(error) or error.reason == "INTERNAL"


def blames_node(error: EarlybirdError) -> bool:
    """Whether the next call should go to another node."""
    return (changed_nothing(error) or lost_outcome(error)) and error.reason not in SAME_ON_EVERY_NODE


def end_exchange(failure: RpcError, endpoints: Endpoints[Any], endpoint: Endpoint) -> EarlybirdError:
    """The error of a stream in both directions, which only the caller can repeat."""
    error = error_of_call(failure)
    error.outcome_unknown = may_have_acted(error)
    if blames_node(error):
        endpoints.leave(endpoint)
    return error


class Retries:
    """The attempts of one call. Gives the request an id if it needs one."""

    def __init__(
        self,
        method: Method[Any, Any],
        request: Any,
        timeout: float,
        endpoints: Endpoints[Any],
        token_refreshes: bool,
        on_retry: OnRetry = None,
    ) -> None:
        if not timeout > 0:
            raise ValueError(f"timeout must be positive, not {timeout}")
        self._request_id = ""
        if method.has_request_id:
            if timeout > TIMEOUT_WITH_ID_SECONDS_MAX:
                raise ValueError(f"with a request id, timeout must be at most {TIMEOUT_WITH_ID_SECONDS_MAX} seconds")
            self._request_id = request.request_id = request.request_id or str(uuid.uuid4())
        self._method = method
        self._timeout = timeout
        self._endpoints = endpoints
        self._token_refreshes = token_refreshes
        self._on_retry = on_retry
        self._outcome_unknown = False
        self._repeatable = True
        self._attempt_start = time.monotonic()
        self._restart_clock()

    def _restart_clock(self) -> None:
        self._deadline = time.monotonic() + self._timeout
        self._backoff = PAUSE_SECONDS_MIN

    def seconds_left(self) -> float:
        return min(max(self._deadline - time.monotonic(), 0.001), ATTEMPT_SECONDS_MAX)

    def pause_after(self, error: EarlybirdError, endpoint: Endpoint) -> float:
        """Returns the seconds to wait before the next attempt, or raises the error if there is none."""
        is_first_failure = self._backoff == PAUSE_SECONDS_MIN
        if blames_node(error) and not (is_first_failure and error.reason in OWNER_FAILED):
            self._endpoints.leave(endpoint)
        self._outcome_unknown |= may_have_acted(error) and not self._method.read_only

        pause = (error.retry_delay or 0) + self._backoff * random.uniform(0.5, 1)
        self._backoff = min(self._backoff * 2, PAUSE_SECONDS_MAX)
        # An attempt without time for an answer would hide this error behind a timeout.
        if self._may_retry(error) and pause + PAUSE_SECONDS_MIN < self.seconds_left():
            if self._on_retry is not None:
                self._on_retry(error)
            self._attempt_start = time.monotonic() + pause
            return pause

        undecided = changed_nothing(error) or may_have_acted(error) or error.reason in REFUSED_AT_ENTRY
        error.outcome_unknown = self._outcome_unknown and undecided
        error.request_id = self._request_id
        raise error from None

    def _may_retry(self, error: EarlybirdError) -> bool:
        if not self._repeatable or (error.reason == "TOKEN_EXPIRED" and not self._token_refreshes):
            return False
        return changed_nothing(error) or (self._method.idempotent and lost_outcome(error))

    def stream_advanced(self, resumable: bool) -> None:
        """Notes a message. After it, a stream that cannot resume would repeat messages or work."""
        self._repeatable = resumable
        self._outcome_unknown = not self._method.read_only
        self._attempt_start = float("-inf")

    def pause_after_stream(self, error: EarlybirdError, endpoint: Endpoint) -> float:
        """Like `pause_after`, but the timeout applies to each interruption."""
        if time.monotonic() - self._attempt_start >= STREAM_SETTLED_SECONDS and not was_never_sent(error):
            self._restart_clock()
        return self.pause_after(error, endpoint)
