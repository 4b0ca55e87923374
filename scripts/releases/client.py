"""Calls to a node in the JSON form of protobuf. The node describes its own API through gRPC reflection."""

import time
import uuid
from collections.abc import Callable
from typing import Any

import grpc
from google.protobuf import descriptor_pool, json_format, message_factory
from grpc_reflection.v1alpha.proto_reflection_descriptor_database import ProtoReflectionDescriptorDatabase

Json = dict[str, Any]

PATIENCE_S = 45


def wait_until(what: str, is_done: Callable[[], object]) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while not is_done():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {PATIENCE_S} s until {what}")
        time.sleep(0.1)


class CallError(Exception):
    """The node refused a call."""


class Client:
    def __init__(self, address: str) -> None:
        self.channel = grpc.insecure_channel(address, options=[("grpc.enable_http_proxy", 0)])
        self.reflection = ProtoReflectionDescriptorDatabase(self.channel)
        self.pool = descriptor_pool.DescriptorPool(self.reflection)

    def call(self, method: str, timeout_s: float = PATIENCE_S, /, **fields: object) -> Json:
        """Calls a method such as `Seating/HoldSeats` with a new request id. Returns the last message of the answer."""
        service, name = method.split("/")
        described = self.pool.FindServiceByName(f"earlybird.v1.{service}").methods_by_name[name]
        if "request_id" in described.input_type.fields_by_name:
            fields.setdefault("request_id", str(uuid.uuid4()))
        request = json_format.ParseDict(fields, message_factory.GetMessageClass(described.input_type)())
        stream: grpc.StreamStreamMultiCallable[bytes, bytes] = self.channel.stream_stream(f"/earlybird.v1.{method}")
        try:
            messages = list(stream(iter([request.SerializeToString()]), timeout=timeout_s))
        except grpc.RpcError as error:
            raise CallError(f"{method} {str(fields)[:300]}: {error.code()} {error.details()}") from None
        answer = message_factory.GetMessageClass(described.output_type).FromString(messages[-1])
        return json_format.MessageToDict(
            answer, always_print_fields_with_no_presence=True, preserving_proto_field_name=True
        )
