"""Client for the earlybird seat reservation engine.

`Client` blocks and `AsyncClient` uses asyncio. The messages are in `earlybird.v1`. Each error reason has a subclass of
`EarlybirdError`, such as `SeatTaken`.
"""

from standardwebhooks import WebhookVerificationError as WebhookVerificationError

from earlybird import v1 as v1
from earlybird._async.client import AsyncClient as AsyncClient
from earlybird._async.client import AsyncSession as AsyncSession
from earlybird._error import EarlybirdError as EarlybirdError
from earlybird._jobs import JobFailed as JobFailed
from earlybird._jobs import wait_for_job as wait_for_job
from earlybird._jobs import wait_for_job_async as wait_for_job_async
from earlybird._sync.client import Client as Client
from earlybird._sync.client import Session as Session
from earlybird._tickets import GenuineTicket as GenuineTicket
from earlybird._tickets import RefusedCode as RefusedCode
from earlybird._tickets import verify_ticket as verify_ticket
from earlybird._turns import Turn as Turn
from earlybird._turns import wait_for_turn as wait_for_turn
from earlybird._turns import wait_for_turn_async as wait_for_turn_async
from earlybird._webhooks import WebhookEvent as WebhookEvent
from earlybird._webhooks import verify_webhook as verify_webhook
from earlybird.generated.reasons import *  # noqa: F403
