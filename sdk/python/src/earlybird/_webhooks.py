"""Verifies and reads the webhooks of a node, which follow Standard Webhooks."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Protocol

from google.protobuf.json_format import ParseDict
from standardwebhooks import Webhook

from earlybird.generated.messages import Change


class Headers(Protocol):
    """A dict, or the headers of any common web framework."""

    def items(self) -> Iterable[tuple[str, str]]: ...


@dataclass(frozen=True)
class WebhookEvent:
    """A verified webhook.

    Attributes:
        id: The same for each delivery of an event. Use it to skip duplicates.
        type: The name of the change's type, such as `PAID`, or `TEST` for the message of `TestReceiver`.
        change: The change. It is empty in a test message.
    """

    id: str
    type: str
    change: Change


def verify_webhook(secret: str, body: bytes | str, headers: Headers) -> WebhookEvent:
    """Checks a request with the receiver's secret. `body` must be the raw body, exactly as it was received.

    Raises:
        WebhookVerificationError: The signature is missing or wrong, or its time is more than five minutes off.
    """
    fields = {name.lower(): value for name, value in headers.items()}
    payload = Webhook(secret).verify(body, fields)
    change = ParseDict(payload["data"], Change(), ignore_unknown_fields=True)
    return WebhookEvent(fields["webhook-id"], payload["type"], change)
