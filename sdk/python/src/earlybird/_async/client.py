"""The client for asyncio."""

from collections.abc import Sequence

import grpc

from earlybird._async.session import SessionTransport
from earlybird._async.transport import Token, Transport
from earlybird._retries import OnRetry
from earlybird.generated.async_services import Commands, Services


class AsyncSession(Commands):
    """Sends the commands of many tasks over one stream. It reconnects, and resends unanswered commands."""

    async def close(self) -> None:
        """Ends the stream. Unanswered commands fail with `outcome_unknown`."""
        await self._transport.close()

    async def __aenter__(self) -> "AsyncSession":
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()


class AsyncClient(Services):
    """A client for asyncio, with one attribute for each service. Use it in one event loop.

    The arguments are those of `Client`. The function for `token` may be async, but not that for `on_retry`.
    """

    def __init__(
        self,
        endpoints: str | Sequence[str],
        *,
        token: Token = None,
        tls: grpc.ChannelCredentials | None = None,
        timeout: float = 30,
        on_retry: OnRetry = None,
    ) -> None:
        super().__init__(Transport(endpoints, token, tls, timeout, on_retry))

    def session(self) -> AsyncSession:
        """Returns a new session. Its stream opens with the first command."""
        return AsyncSession(SessionTransport(self._transport))

    async def close(self) -> None:
        """Closes the connections. Running calls and streams are cancelled."""
        await self._transport.close()

    async def __aenter__(self) -> "AsyncClient":
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()
