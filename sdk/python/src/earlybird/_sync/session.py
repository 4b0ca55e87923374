"""Sends the commands of many threads over one stream."""

import queue
import threading
import time
from collections.abc import Iterator
from typing import Any

import grpc
from google.protobuf.message import Message

from earlybird._commands import CommandQueue, needs_unary_call, read_reply, timeout_error
from earlybird._error import EarlybirdError
from earlybird._method import Method, Reply, Request
from earlybird._status import closed_error
from earlybird._sync.transport import Transport
from earlybird.generated.messages import SessionResponse


class Stream:
    def __init__(self, commands: CommandQueue, channel: grpc.Channel, metadata: tuple[tuple[str, str], ...]) -> None:
        self.commands = commands
        # Guards `commands`, and wakes the thread in which gRPC writes the stream.
        self._changed = threading.Condition()
        self._call: Any = channel.stream_stream(*commands.route)(self._write(), metadata=metadata)
        self._reader = threading.Thread(target=self._read, name="earlybird-session", daemon=True)
        self._reader.start()

    def send(self, request: Message, seconds: float) -> SessionResponse:
        reply: queue.SimpleQueue[SessionResponse] = queue.SimpleQueue()
        with self._changed:
            tag = self.commands.add(request, seconds, reply.put)
            self._changed.notify()
        try:
            return reply.get(timeout=seconds)
        except queue.Empty:
            raise timeout_error() from None
        finally:
            with self._changed:
                self.commands.forget(tag)

    def _write(self) -> Iterator[Message]:
        while True:
            with self._changed:
                self._changed.wait_for(self.commands.has_news)
                if self.commands.ended:
                    return
                message = self.commands.take_message()
            yield message

    def _read(self) -> None:
        failure = None
        try:
            for message in self._call:
                with self._changed:
                    self.commands.deliver(message)
        except grpc.RpcError as error:
            failure = error
        finally:
            with self._changed:
                self.commands.end(failure)
                self._changed.notify()

    def close(self) -> None:
        self._call.cancel()
        self._reader.join()


class SessionTransport:
    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._stream: Stream | None = None
        self._closed = False
        self._lock = threading.Lock()

    def call(self, method: Method[Request, Reply], request: Request, timeout: float | None) -> Reply:
        retries = self._transport.retries(method, request, timeout)
        if needs_unary_call(request):
            return self._transport.call(method, request, timeout)
        endpoint = self._transport.endpoints.current
        while True:
            try:
                stream = self._open_stream()
                endpoint = stream.commands.endpoint
                return read_reply(method, stream.send(request, retries.seconds_left()))
            except EarlybirdError as error:
                pause = retries.pause_after(error, endpoint)
            time.sleep(pause)

    def _open_stream(self) -> Stream:
        with self._lock:
            if self._closed:
                raise closed_error("session")
            if self._stream is None or self._stream.commands.ended:
                endpoint, metadata = self._transport.endpoints.current, self._transport.metadata()
                self._stream = Stream(CommandQueue(endpoint), self._transport.endpoints.channel(endpoint), metadata)
            return self._stream

    def close(self) -> None:
        with self._lock:
            self._closed = True
            if self._stream is not None:
                self._stream.close()
