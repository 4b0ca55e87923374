"""Sends the commands of many tasks over one stream."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import grpc
from google.protobuf.message import Message

from earlybird._async.transport import Transport
from earlybird._commands import CommandQueue, needs_unary_call, read_reply, timeout_error
from earlybird._error import EarlybirdError
from earlybird._method import Method, Reply, Request
from earlybird._status import closed_error
from earlybird.generated.messages import SessionResponse


class Stream:
    def __init__(
        self, commands: CommandQueue, channel: grpc.aio.Channel, metadata: tuple[tuple[str, str], ...]
    ) -> None:
        self.commands = commands
        self._changed = asyncio.Event()
        self._call: Any = channel.stream_stream(*commands.route)(self._write(), metadata=metadata)
        self._reader = asyncio.create_task(self._read())

    async def send(self, request: Message, seconds: float) -> SessionResponse:
        reply: asyncio.Future[SessionResponse] = asyncio.get_running_loop().create_future()

        def on_reply(response: SessionResponse) -> None:
            if not reply.cancelled():
                reply.set_result(response)

        tag = self.commands.add(request, seconds, on_reply)
        self._changed.set()
        try:
            return await asyncio.wait_for(reply, seconds)
        except asyncio.TimeoutError:
            raise timeout_error() from None
        finally:
            self.commands.forget(tag)

    async def _write(self) -> AsyncIterator[Message]:
        while True:
            while not self.commands.has_news():
                self._changed.clear()
                await self._changed.wait()
            if self.commands.ended:
                return
            yield self.commands.take_message()

    async def _read(self) -> None:
        failure = None
        try:
            async for message in self._call:
                self.commands.deliver(message)
        except grpc.RpcError as error:
            failure = error
        finally:
            self.commands.end(failure)
            self._changed.set()

    async def close(self) -> None:
        self._call.cancel()
        await asyncio.wait([self._reader])


class SessionTransport:
    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._stream: Stream | None = None
        self._closed = False
        self._lock = asyncio.Lock()

    async def call(self, method: Method[Request, Reply], request: Request, timeout: float | None) -> Reply:
        retries = self._transport.retries(method, request, timeout)
        if needs_unary_call(request):
            return await self._transport.call(method, request, timeout)
        endpoint = self._transport.endpoints.current
        while True:
            try:
                stream = await self._open_stream()
                endpoint = stream.commands.endpoint
                return read_reply(method, await stream.send(request, retries.seconds_left()))
            except EarlybirdError as error:
                pause = retries.pause_after(error, endpoint)
            await asyncio.sleep(pause)

    async def _open_stream(self) -> Stream:
        async with self._lock:
            if self._closed:
                raise closed_error("session")
            if self._stream is None or self._stream.commands.ended:
                endpoint, metadata = self._transport.endpoints.current, await self._transport.metadata()
                self._stream = Stream(CommandQueue(endpoint), self._transport.endpoints.channel(endpoint), metadata)
            return self._stream

    async def close(self) -> None:
        async with self._lock:
            self._closed = True
            if self._stream is not None:
                await self._stream.close()
