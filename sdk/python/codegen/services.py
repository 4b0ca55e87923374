"""Writes a typed Python method for each method of the API. It only builds the request and hands it to a transport."""

from dataclasses import dataclass

from google.protobuf.descriptor import Descriptor, EnumDescriptor, FieldDescriptor, MethodDescriptor

from schema import PACKAGE, Schema, docstring, snake_case

SCALARS = {
    FieldDescriptor.TYPE_STRING: "str",
    FieldDescriptor.TYPE_BYTES: "bytes",
    FieldDescriptor.TYPE_BOOL: "bool",
    FieldDescriptor.TYPE_FLOAT: "float",
    FieldDescriptor.TYPE_DOUBLE: "float",
}
WELL_KNOWN = {
    "google.protobuf.Timestamp": "Timestamp | datetime",
    "google.protobuf.Duration": "Duration | timedelta",
    "google.protobuf.FieldMask": "FieldMask | Mapping[str, Any]",
}
# `iter_shows` is the pager of `SearchShows`.
PAGER_NAMES = {"ListShows": "iter_all_shows"}
IMPORTS = """
from __future__ import annotations

from collections.abc import AsyncGenerator, AsyncIterable, Generator, Iterable, Mapping
from datetime import datetime, timedelta
from typing import Any

from google.protobuf.duration_pb2 import Duration
from google.protobuf.field_mask_pb2 import FieldMask
from google.protobuf.timestamp_pb2 import Timestamp

from earlybird._{io}.session import SessionTransport
from earlybird._{io}.transport import Transport
from earlybird.generated import messages as v1
from earlybird.generated import methods
"""


@dataclass(frozen=True)
class Flavour:
    """The words in which blocking and asyncio code differ."""

    io: str
    define: str
    wait: str
    stream: str
    requests: str


SYNC = Flavour("sync", "def", "", "Generator[{}, None, None]", "Iterable[{0}]")
ASYNC = Flavour("async", "async def", "await ", "AsyncGenerator[{}, None]", "Iterable[{0}] | AsyncIterable[{0}]")


def write_methods(schema: Schema) -> str:
    lines = ["from earlybird._method import Method", "from earlybird.generated import messages as v1", ""]
    for method in schema.methods():
        types = f"{type_name(method.input_type)}, {type_name(method.output_type)}"
        lines.append(f'{constant(method)} = Method("{method.full_name}", {types})')
    return "\n".join(lines) + "\n"


def write_services(schema: Schema, flavour: Flavour) -> str:
    parts = [IMPORTS.format(io=flavour.io)]
    services = [service for file in schema.files for service in file.services_by_name.values()]
    for service in services:
        parts.append(write_class(service.name, schema.comment(service.full_name), "Transport"))
        for method in service.methods:
            parts.append(write_method(schema, flavour, method))
            has_items = any(field.is_repeated for field in method.output_type.fields)
            if has_items and "page_token" in method.input_type.fields_by_name:
                parts.append(write_pager(schema, flavour, method))

    attributes = [f"        self.{snake_case(service.name)} = {service.name}(transport)\n" for service in services]
    parts.append(write_class("Services", "The services of the API.", "Transport") + "".join(attributes))

    commands = schema.pool.FindMessageTypeByName(f"{PACKAGE}.SessionRequest").oneofs_by_name["command"].fields
    requests = [field.message_type for field in commands]
    parts.append(write_class("Commands", "The commands of a session.", "SessionTransport"))
    parts += [write_method(schema, flavour, method) for method in schema.methods() if method.input_type in requests]
    return "\n".join(parts)


def write_class(name: str, comment: str, transport: str) -> str:
    return (
        f"class {name}:\n{docstring(comment, 1)}\n"
        f"    def __init__(self, transport: {transport}) -> None:\n"
        f"        self._transport = transport\n"
    )


def write_method(schema: Schema, flavour: Flavour, method: MethodDescriptor) -> str:
    name, reply, comment = snake_case(method.name), type_name(method.output_type), schema.comment(method.full_name)
    if method.client_streaming:
        requests = flavour.requests.format(type_name(method.input_type))
        return (
            f"    def {name}(self, requests: {requests}) -> {flavour.stream.format(reply)}:\n{docstring(comment, 2)}"
            f"        return self._transport.exchange(methods.{constant(method)}, requests)\n"
        )
    if method.server_streaming:
        head = f"def {name}({parameters(method)}) -> {flavour.stream.format(reply)}"
        body = f"self._transport.stream({arguments(method)})"
    else:
        head = f"{flavour.define} {name}({parameters(method)}) -> {reply}"
        body = f"{flavour.wait}self._transport.call({arguments(method)})"
    return write_function(schema, method, head, comment, body)


def write_pager(schema: Schema, flavour: Flavour, method: MethodDescriptor) -> str:
    """`iter_orders` for `ListOrders`: the items of all pages."""
    (items,) = [field for field in method.output_type.fields if field.is_repeated]
    assert items.message_type is not None, f"{items.full_name} is not a list of messages"
    name = snake_case(method.name)
    returned = flavour.stream.format(type_name(items.message_type))
    pager = PAGER_NAMES.get(method.name, f"iter_{name.partition('_')[2]}")
    head = f"def {pager}({parameters(method)}) -> {returned}"
    body = f"self._transport.items({arguments(method)}, lambda page: page.{items.name})"
    comment = f"Yields the items of all pages of `{name}`. The timeout applies to each page."
    return write_function(schema, method, head, comment, body)


def write_function(schema: Schema, method: MethodDescriptor, head: str, comment: str, body: str) -> str:
    fields = [f"{field.name}: {' '.join(schema.comment(field.full_name).split())}" for field in fields_of(method)]
    fields.append("timeout: Seconds until the client stops retrying. The default is the client's timeout.")
    text = "\n    ".join([f"{comment}\n\nArgs:", *fields])
    return f"    {head}:\n{docstring(text, 2)}        return {body}\n"


def fields_of(method: MethodDescriptor) -> list[FieldDescriptor]:
    return list(method.input_type.fields)


def parameters(method: MethodDescriptor) -> str:
    fields = [f"{field.name}: {annotation(field)} | None = None" for field in fields_of(method)]
    return "".join(f"\n        {part}," for part in ["self", "*", *fields, "timeout: float | None = None"]) + "\n    "


def arguments(method: MethodDescriptor) -> str:
    fields = ", ".join(f"{field.name}={field.name}" for field in fields_of(method))
    return f"methods.{constant(method)}, {type_name(method.input_type)}({fields}), timeout"


def annotation(field: FieldDescriptor) -> str:
    """The types that the constructor of a message accepts for a field."""
    if (message := field.message_type) is not None:
        if message.GetOptions().map_entry:
            return f"Mapping[{annotation(message.fields[0])}, {annotation(message.fields[1])}]"
        one = WELL_KNOWN.get(message.full_name) or f"{type_name(message)} | Mapping[str, Any]"
    elif field.enum_type is not None:
        one = f"{type_name(field.enum_type)} | str"
    else:
        one = SCALARS.get(field.type, "int")
    return f"Iterable[{one}]" if field.is_repeated else one


def type_name(descriptor: Descriptor | EnumDescriptor) -> str:
    return descriptor.full_name.removeprefix("earlybird.")


def constant(method: MethodDescriptor) -> str:
    return snake_case(method.containing_service.name + method.name).upper()
