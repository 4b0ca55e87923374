"""The blocking client."""

from collections.abc import Sequence

import grpc

from earlybird._retries import OnRetry
from earlybird._sync.session import SessionTransport
from earlybird._sync.transport import Token, Transport
from earlybird.generated.sync_services import Commands, Services


class Session(Commands):
    """Sends the commands of many threads over one stream. It reconnects, and resends unanswered commands."""

    def close(self) -> None:
        """Ends the stream. Unanswered commands fail with `outcome_unknown`."""
        self._transport.close()

    def __enter__(self) -> "Session":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()


class Client(Services):
    """A blocking client with one attribute for each service, such as `seating`. Threads can share it.

    Args:
        endpoints: One or more nodes, as `http://host:port` or `https://host:port`. Calls go to the first node, and to
            the next one after a failure.
        token: A JWT, or a function that returns a valid one. The function is called before each attempt, so it should
            cache the token.
        tls: The result of `grpc.ssl_channel_credentials`, for a private CA or a client certificate.
        timeout: Seconds that a call may take with all its retries, or that a stream may take to reconnect.
        on_retry: A function that gets the error before each retry and reconnection, for logs and metrics.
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

    def session(self) -> Session:
        """Returns a new session. Its stream opens with the first command."""
        return Session(SessionTransport(self._transport))

    def close(self) -> None:
        """Closes the connections, which ends all calls, streams and sessions."""
        self._transport.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()
