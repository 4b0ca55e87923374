"""Makes blocking calls."""

import time
from collections.abc import Callable, Generator, Iterable, Iterator, Sequence
from typing import Any, TypeVar

import grpc

from earlybird._endpoints import Endpoint, Endpoints
from earlybird._error import EarlybirdError
from earlybird._method import Method, Reply, Request
from earlybird._resume import advance_page, advance_stream
from earlybird._retries import OnRetry, Retries, end_exchange
from earlybird._status import error_of_call

Item = TypeVar("Item")
Token = str | Callable[[], str] | None


def connect(endpoint: Endpoint) -> grpc.Channel:
    if endpoint.credentials is None:
        return grpc.insecure_channel(endpoint.address, endpoint.channel_options())
    return grpc.secure_channel(endpoint.address, endpoint.credentials, endpoint.channel_options())


class Transport:
    def __init__(
        self,
        urls: str | Sequence[str],
        token: Token,
        tls: grpc.ChannelCredentials | None,
        timeout: float,
        on_retry: OnRetry,
    ) -> None:
        self.endpoints = Endpoints(urls, tls, connect)
        self._token = token
        self._timeout = timeout
        self._on_retry = on_retry

    def retries(self, method: Method[Request, Any], request: Request, timeout: float | None) -> Retries:
        seconds = self._timeout if timeout is None else timeout
        return Retries(method, request, seconds, self.endpoints, callable(self._token), self._on_retry)

    def metadata(self) -> tuple[tuple[str, str], ...]:
        token = self._token() if callable(self._token) else self._token
        # A token that was read from a file often ends with a newline, which gRPC refuses in a header.
        return (("authorization", f"Bearer {token.strip()}"),) if token else ()

    def call(self, method: Method[Request, Reply], request: Request, timeout: float | None) -> Reply:
        retries = self.retries(method, request, timeout)
        while True:
            endpoint, metadata = self.endpoints.current, self.metadata()
            try:
                send: Callable[..., Reply] = self.endpoints.channel(endpoint).unary_unary(*method.route)
                return send(request, timeout=retries.seconds_left(), metadata=metadata)
            except grpc.RpcError as failure:
                error = error_of_call(failure)
            except EarlybirdError as closed:
                error = closed
            time.sleep(retries.pause_after(error, endpoint))

    def items(
        self,
        method: Method[Request, Reply],
        request: Request,
        timeout: float | None,
        items_of: Callable[[Reply], Iterable[Item]],
    ) -> Generator[Item, None, None]:
        while True:
            page = self.call(method, request, timeout)
            yield from items_of(page)
            if not advance_page(request, page):
                return

    def stream(
        self, method: Method[Request, Reply], request: Request, timeout: float | None
    ) -> Generator[Reply, None, None]:
        retries = self.retries(method, request, timeout)
        while True:
            endpoint, metadata = self.endpoints.current, self.metadata()
            call: Any = self.endpoints.channel(endpoint).unary_stream(*method.route)(request, metadata=metadata)
            try:
                for reply in call:
                    retries.stream_advanced(advance_stream(request, reply))
                    yield reply
                return
            except grpc.RpcError as failure:
                error = error_of_call(failure)
            finally:
                call.cancel()
            time.sleep(retries.pause_after_stream(error, endpoint))

    def exchange(self, method: Method[Request, Reply], requests: Iterable[Request]) -> Generator[Reply, None, None]:
        """A stream in both directions. It is never retried, because its requests cannot be read twice."""
        raised: list[Exception] = []

        def read_requests() -> Iterator[Request]:
            # gRPC would replace the caller's exception with a status.
            try:
                yield from requests
            except Exception as error:
                raised.append(error)
                raise

        endpoint, metadata = self.endpoints.current, self.metadata()
        call: Any = self.endpoints.channel(endpoint).stream_stream(*method.route)(read_requests(), metadata=metadata)
        try:
            yield from call
        except grpc.RpcError as failure:
            raise (raised[0] if raised else end_exchange(failure, self.endpoints, endpoint)) from None
        finally:
            call.cancel()

    def close(self) -> None:
        for channel in self.endpoints.close():
            channel.close()
