"""Verifies the code of a ticket without a node. proto/earlybird/v1/tickets.proto defines its bytes."""

import base64
import hashlib
import re
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Literal

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

from earlybird.generated.messages import TicketKey

# The last character has four unused bits, which must be zero.
CODE = re.compile(r"[A-Z2-7]{131}[AQ]", re.IGNORECASE | re.ASCII)
HEAD_BYTES = 18
SIGNATURE_CONTEXT = b"earlybird ticket"
EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)


@dataclass(frozen=True)
class GenuineTicket:
    """A ticket that a node has signed. It may since have been refunded, replaced or used."""

    seat: int
    issue_time: datetime


@dataclass(frozen=True)
class RefusedCode:
    """A text that is no ticket of the performance. It is false in a condition."""

    cause: Literal["MALFORMED", "UNKNOWN_KEY", "WRONG_SIGNATURE", "OUTSIDE_KEY_PERIOD", "OTHER_PERFORMANCE"]

    def __bool__(self) -> Literal[False]:
        return False


def verify_ticket(code: str, keys: Iterable[TicketKey], performance: str) -> GenuineTicket | RefusedCode:
    """Checks that a node has signed `code` for `performance`. `keys` are all keys of `list_ticket_keys`.

    Raises:
        ValueError: `performance` is not a name such as `performances/carmen`.
    """
    if not re.fullmatch(r"performances/[^/]+", performance):
        raise ValueError(f'expected a name such as "performances/carmen", not {performance!r}')
    text = code.strip()
    if not CODE.fullmatch(text):
        return RefusedCode("MALFORMED")
    decoded = base64.b32decode(text + "====", casefold=True)
    head, signature = decoded[:HEAD_BYTES], decoded[HEAD_BYTES:]

    by_number = {key.number: key for key in keys}
    if head[0] not in by_number:
        return RefusedCode("UNKNOWN_KEY")
    try:
        Ed25519PublicKey.from_public_bytes(by_number[head[0]].public_key).verify(signature, SIGNATURE_CONTEXT + head)
    except InvalidSignature:
        return RefusedCode("WRONG_SIGNATURE")

    issue_time_ms = int.from_bytes(head[12:], "big")
    started = [number for number, key in by_number.items() if key.start_time.ToMilliseconds() <= issue_time_ms]
    if max(started, default=None) != head[0]:
        return RefusedCode("OUTSIDE_KEY_PERIOD")

    if hashlib.sha256(performance.encode()).digest()[:8] != head[1:9]:
        return RefusedCode("OTHER_PERFORMANCE")
    return GenuineTicket(int.from_bytes(head[9:12], "big"), EPOCH + timedelta(milliseconds=issue_time_ms))
