"""The nodes that a client knows, and the choice of the node for the next call."""

import threading
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Generic, TypeVar
from urllib.parse import urlsplit

import grpc

from earlybird._status import closed_error

Channel = TypeVar("Channel")

CHANNEL_OPTIONS = [
    ("grpc.http2.max_pings_without_data", 0),
    # By default, gRPC ignores a restarted node for up to two minutes.
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1_000),
    # Clients do not share connections, because a connection should carry at most ten sessions.
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.max_receive_message_length", 256 * 1024 * 1024),
]


@dataclass(eq=False)
class Endpoint:
    address: str
    credentials: grpc.ChannelCredentials | None
    is_alone: bool

    def channel_options(self) -> list[tuple[str, int]]:
        """Pings find a frozen node, also on a quiet stream. Without another node to go to, there is no hurry."""
        ping_every_ms, ping_ms, connect_ms = (10_000, 5_000, 5_000) if self.is_alone else (500, 1_000, 2_000)
        return [
            *CHANNEL_OPTIONS,
            ("grpc.keepalive_time_ms", ping_every_ms),
            ("grpc.keepalive_timeout_ms", ping_ms),
            ("grpc.http2.ping_timeout_ms", ping_ms),
            # Despite its name, this is the time limit for connecting.
            ("grpc.min_reconnect_backoff_ms", connect_ms),
        ]


def parse_endpoint(url: str, tls: grpc.ChannelCredentials | None, is_alone: bool) -> Endpoint:
    parts = urlsplit(url)
    extras = parts.path.strip("/") or parts.query or parts.username
    if parts.scheme not in ("http", "https") or not parts.hostname or extras:
        raise ValueError(f"an endpoint must be http://host:port or https://host:port, not {url!r}")
    secure = parts.scheme == "https"
    if tls and not secure:
        raise ValueError(f"with tls, an endpoint must begin with https://, unlike {url!r}")
    address = parts.netloc if parts.port else f"{parts.netloc}:{443 if secure else 80}"
    return Endpoint(address, (tls or grpc.ssl_channel_credentials()) if secure else None, is_alone)


class Endpoints(Generic[Channel]):
    """All calls go to one node until it fails, and then to the next. Safe to use from several threads."""

    def __init__(
        self, urls: str | Sequence[str], tls: grpc.ChannelCredentials | None, connect: Callable[[Endpoint], Channel]
    ) -> None:
        addresses = [urls] if isinstance(urls, str) else list(urls)
        self._all = [parse_endpoint(url, tls, len(addresses) == 1) for url in addresses]
        if not self._all:
            raise ValueError("a client needs at least one endpoint")
        self.current = self._all[0]
        self._connect = connect
        self._channels: dict[Endpoint, Channel] = {}
        self._closed = False
        self._lock = threading.Lock()

    def channel(self, endpoint: Endpoint) -> Channel:
        """Connects on first use, so that a client can be created before a fork or outside an event loop."""
        with self._lock:
            if self._closed:
                raise closed_error("client")
            if endpoint not in self._channels:
                self._channels[endpoint] = self._connect(endpoint)
            return self._channels[endpoint]

    def leave(self, failed: Endpoint) -> None:
        """Moves on by one node, even if many calls report the same failure."""
        with self._lock:
            if self.current is failed:
                self.current = self._all[(self._all.index(failed) + 1) % len(self._all)]

    def close(self) -> list[Channel]:
        """Refuses further calls, and returns the channels for the caller to close."""
        with self._lock:
            self._closed = True
            return list(self._channels.values())
