"""Makes calls with asyncio."""

import asyncio
import inspect
from collections.abc import AsyncGenerator, AsyncIterable, AsyncIterator, Awaitable, Callable, Iterable, Sequence
from typing import Any, TypeVar

import grpc

from earlybird._endpoints import Endpoint, Endpoints
from earlybird._error import EarlybirdError
from earlybird._method import Method, Reply, Request
from earlybird._resume import advance_page, advance_stream
from earlybird._retries import OnRetry, Retries, end_exchange
from earlybird._status import error_of_call

Item = TypeVar("Item")
Token = str | Callable[[], str | Awaitable[str]] | None


def connect(endpoint: Endpoint) -> grpc.aio.Channel:
    if endpoint.credentials is None:
        return grpc.aio.insecure_channel(endpoint.address, endpoint.channel_options())
    return grpc.aio.secure_channel(endpoint.address, endpoint.credentials, endpoint.channel_options())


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

    async def metadata(self) -> tuple[tuple[str, str], ...]:
        token = self._token() if callable(self._token) else self._token
        if inspect.isawaitable(token):
            token = await token
        # A token that was read from a file often ends with a newline, which gRPC refuses in a header.
        return (("authorization", f"Bearer {token.strip()}"),) if token else ()

    async def call(self, method: Method[Request, Reply], request: Request, timeout: float | None) -> Reply:
        retries = self.retries(method, request, timeout)
        while True:
            endpoint, metadata = self.endpoints.current, await self.metadata()
            try:
                send: Callable[..., Awaitable[Reply]] = self.endpoints.channel(endpoint).unary_unary(*method.route)
                return await send(request, timeout=retries.seconds_left(), metadata=metadata)
            except grpc.RpcError as failure:
                error = error_of_call(failure)
            except EarlybirdError as closed:
                error = closed
            await asyncio.sleep(retries.pause_after(error, endpoint))

    async def items(
        self,
        method: Method[Request, Reply],
        request: Request,
        timeout: float | None,
        items_of: Callable[[Reply], Iterable[Item]],
    ) -> AsyncGenerator[Item, None]:
        while True:
            page = await self.call(method, request, timeout)
            for item in items_of(page):
                yield item
            if not advance_page(request, page):
                return

    async def stream(
        self, method: Method[Request, Reply], request: Request, timeout: float | None
    ) -> AsyncGenerator[Reply, None]:
        retries = self.retries(method, request, timeout)
        while True:
            endpoint, metadata = self.endpoints.current, await self.metadata()
            call: Any = self.endpoints.channel(endpoint).unary_stream(*method.route)(request, metadata=metadata)
            try:
                async for reply in call:
                    retries.stream_advanced(advance_stream(request, reply))
                    yield reply
                return
            except grpc.RpcError as failure:
                error = error_of_call(failure)
            finally:
                call.cancel()
            await asyncio.sleep(retries.pause_after_stream(error, endpoint))

    async def exchange(
        self, method: Method[Request, Reply], requests: Iterable[Request] | AsyncIterable[Request]
    ) -> AsyncGenerator[Reply, None]:
        """A stream in both directions. It is never retried, because its requests cannot be read twice."""
        raised: list[Exception] = []

        async def read_requests() -> AsyncIterator[Request]:
            # gRPC would replace the caller's exception with a cancellation.
            try:
                if isinstance(requests, AsyncIterable):
                    async for request in requests:
                        yield request
                else:
                    for request in requests:
                        yield request
            except Exception as error:
                raised.append(error)
                raise

        endpoint, metadata = self.endpoints.current, await self.metadata()
        call: Any = self.endpoints.channel(endpoint).stream_stream(*method.route)(read_requests(), metadata=metadata)
        try:
            async for reply in call:
                yield reply
        except grpc.RpcError as failure:
            raise end_exchange(failure, self.endpoints, endpoint) from None
        except asyncio.CancelledError:
            if raised:
                raise raised[0] from None
            raise
        finally:
            call.cancel()

    async def close(self) -> None:
        for channel in self.endpoints.close():
            await channel.close(None)
