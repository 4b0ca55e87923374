#!/usr/bin/env python3
"""Generates proto/openapi.json, which describes the unary methods as JSON over HTTP, from the protocol files."""

import argparse
import itertools
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]

ROOT = Path(__file__).resolve().parent.parent
OUTPUT = ROOT / "proto/openapi.json"
PACKAGE = ".earlybird.v1."

# Comments are addressed by the field numbers of descriptor.proto, which depend on the kind of the parent.
FILE_PARTS = {"messageType": 4, "enumType": 5, "service": 6}
PARTS = {
    "messageType": {"field": 2, "nestedType": 3, "enumType": 4},
    "nestedType": {"field": 2, "nestedType": 3, "enumType": 4},
    "enumType": {"value": 2},
    "service": {"method": 2},
}
PACKAGE_PATH = (2,)

# Protobuf's JSON forms, as a node writes them: https://protobuf.dev/programming-guides/json/
FORMS: dict[str, Json] = {
    "TYPE_BOOL": {"type": "boolean"},
    "TYPE_STRING": {"type": "string"},
    "TYPE_BYTES": {"type": "string", "format": "byte", "contentEncoding": "base64"},
    "TYPE_DOUBLE": {"type": "number", "format": "double"},
    "TYPE_FLOAT": {"type": "number", "format": "float"},
    "TYPE_INT32": {"type": "integer", "format": "int32", "minimum": -(2**31), "maximum": 2**31 - 1},
    # OpenAPI's `int32` is signed, so it cannot hold every value.
    "TYPE_UINT32": {"type": "integer", "format": "int64", "minimum": 0, "maximum": 2**32 - 1},
    "TYPE_INT64": {"type": "string", "format": "int64", "pattern": "^-?[0-9]{1,19}$"},
    "TYPE_UINT64": {"type": "string", "format": "uint64", "pattern": "^[0-9]{1,20}$"},
    ".google.protobuf.Timestamp": {"type": "string", "format": "date-time"},
    # No `format`: that of JSON Schema means ISO 8601.
    ".google.protobuf.Duration": {
        "type": "string",
        "pattern": r"^-?[0-9]{1,12}(\.[0-9]{1,9})?s$",
        "examples": ["90s"],
    },
    ".google.protobuf.FieldMask": {
        "type": "string",
        "pattern": "^([a-z][a-zA-Z0-9]*([.,][a-z][a-zA-Z0-9]*)*)?$",
    },
}
MASK_NOTE = "In JSON, write the names in camelCase and separate them with commas."

# The Connect protocol's HTTP status for each code: https://connectrpc.com/docs/protocol#error-codes
STATUSES = {
    "400": ("BadRequest", ["invalid_argument", "failed_precondition", "out_of_range"]),
    "401": ("Unauthenticated", ["unauthenticated"]),
    "403": ("PermissionDenied", ["permission_denied"]),
    "404": ("NotFound", ["not_found"]),
    "409": ("Conflict", ["already_exists", "aborted"]),
    "415": ("UnsupportedContentType", ["invalid_argument"]),
    "429": ("ResourceExhausted", ["resource_exhausted"]),
    "499": ("Canceled", ["canceled"]),
    "500": ("Internal", ["unknown", "internal", "data_loss"]),
    "501": ("Unimplemented", ["unimplemented"]),
    "503": ("Unavailable", ["unavailable"]),
    "504": ("DeadlineExceeded", ["deadline_exceeded"]),
}

ERROR: Json = {
    "type": "object",
    "description": "A failed call.",
    "required": ["code"],
    "properties": {
        "code": {
            "type": "string",
            "description": "The gRPC status code.",
            "enum": sorted({code for _, codes in STATUSES.values() for code in codes}),
        },
        "message": {"type": "string", "description": "An explanation for people. It may change between releases."},
        "reason": {
            "type": "string",
            "description": "The stable cause, from the schema `Reason`. Use `code` if it is missing or new to you.",
            "examples": ["SEAT_TAKEN"],
        },
        "metadata": {
            "type": "object",
            "description": "Facts about the reason, such as the taken seats.",
            "additionalProperties": {"type": "string"},
            "examples": [{"seats": "10,11"}],
        },
        "retryDelayMs": {"type": "integer", "minimum": 0, "description": "Milliseconds to wait before a retry."},
        "details": {
            "type": "array",
            "description": "The error's `google.rpc` messages in binary form, for Connect clients.",
            "items": {
                "type": "object",
                "required": ["type", "value"],
                "properties": {
                    "type": {"type": "string", "examples": ["google.rpc.ErrorInfo"]},
                    "value": {"type": "string", "description": "The message in base64, possibly without padding."},
                },
            },
        },
    },
}

TIMEOUT_HEADER: Json = {
    "name": "Connect-Timeout-Ms",
    "in": "header",
    "description": "The call's deadline, in milliseconds. The node's `grpc.request_timeout` applies in any case.",
    "schema": {"type": "integer", "format": "int64", "minimum": 1, "maximum": 9_999_999_999},
}

JSON_RULES = """\
This file describes every unary method as JSON over HTTP, by the Connect protocol. Streaming methods need gRPC.
`make proto` generates the file from the protocol files: do not edit it.

* The schemas show the form that a node writes. Requests may also spell a field in snake_case, as the descriptions do,
  and may give a 64-bit number as a JSON number.
* A reply omits fields that have their default: 0, false, the first value of an enum, or an empty text, list or map.
  A field that can be unset is written whenever it is set.
* A request with an unknown field is refused. Later releases may add fields and enum values to replies.
"""

ROLES = {
    "BUYER": "Any valid token may call this method.",
    "BFF": "Needs the role `bff` or `admin`.",
    "CASHIER": "Needs the role `cashier` or `admin`.",
    "ADMIN": "Needs the role `admin`.",
    "PUBLIC": "Needs no token.",
}
RULE_NOTES = {
    "organisers": "An organiser's token is accepted.",
    "browsers": "A browser session is accepted.",
    "readOnly": "It changes nothing.",
}


@dataclass(frozen=True)
class Api:
    """The descriptors in protobuf's JSON form. Each has its comment under the added key `comment`."""

    introduction: str
    services: list[Json]
    # Messages and enums by their full name, such as `.earlybird.v1.Hold.State`.
    types: dict[str, Json]


def compile_protos() -> list[Json]:
    """Returns the descriptor of each file. Installs buf if it is missing."""
    tools = subprocess.check_output([ROOT / "scripts/ensure-linters.sh"], text=True).strip()
    command = ["buf", "build", "proto", "--path", "proto/earlybird/v1", "--exclude-imports", "-o", "-#format=json"]
    environment = os.environ | {"PATH": tools + os.pathsep + os.environ["PATH"]}
    files: list[Json] = json.loads(subprocess.check_output(command, cwd=ROOT, env=environment))["file"]
    return files


def attach_comments(
    parent: Json, parts: dict[str, int], path: tuple[int, ...], comments: dict[tuple[int, ...], str]
) -> None:
    for kind, number in parts.items():
        for index, child in enumerate(parent.get(kind, [])):
            child["comment"] = comments.get((*path, number, index), "")
            attach_comments(child, PARTS.get(kind, {}), (*path, number, index), comments)


def walk_types(parent: Json, prefix: str) -> Iterator[tuple[str, Json]]:
    for kind in ("messageType", "nestedType", "enumType"):
        for child in parent.get(kind, []):
            yield prefix + child["name"], child
            yield from walk_types(child, f"{prefix}{child['name']}.")


def read_api() -> Api:
    files = compile_protos()
    introductions = []
    for file in files:
        comments = {
            tuple(location["path"]): re.sub(r"(?m)^ ", "", location["leadingComments"]).strip()
            for location in file["sourceCodeInfo"]["location"]
            if "leadingComments" in location
        }
        attach_comments(file, FILE_PARTS, (), comments)
        introductions.append(comments.get(PACKAGE_PATH, ""))
    services = sorted((service for file in files for service in file.get("service", [])), key=lambda s: s["name"])
    types = {name: descriptor for file in files for name, descriptor in walk_types(file, PACKAGE)}
    return Api(join_paragraphs(*introductions), services, types)


def join_paragraphs(*paragraphs: str) -> str:
    return "\n\n".join(paragraph.strip() for paragraph in paragraphs if paragraph)


class Schemas:
    """Collects the schemas of the types that are referred to, so the messages of streams stay out of the file."""

    def __init__(self, types: dict[str, Json]) -> None:
        self.types = types
        self.by_name: dict[str, Json] = {"Error": ERROR}

    def refer_to(self, full_name: str) -> Json:
        if full_name not in self.types:
            sys.exit(f"scripts/openapi.py has no JSON form for {full_name}: add it to FORMS")
        name, descriptor = full_name.removeprefix(PACKAGE), self.types[full_name]
        if name not in self.by_name:
            # Reserved first, because a message may contain itself.
            self.by_name[name] = {}
            self.by_name[name] = render_enum(descriptor) if "value" in descriptor else self.render_message(descriptor)
        return {"$ref": f"#/components/schemas/{name}"}

    def render_message(self, message: Json) -> Json:
        fields = message.get("field", [])
        oneofs: dict[int, list[str]] = {}
        for field in fields:
            if "oneofIndex" in field and not field.get("proto3Optional"):
                oneofs.setdefault(field["oneofIndex"], []).append(field["jsonName"])
        notes = [f"At most one of `{'`, `'.join(names)}` is set." for names in oneofs.values()]
        schema = {
            "type": "object",
            "description": join_paragraphs(message["comment"], *notes),
            "properties": {field["jsonName"]: self.render_field(field) for field in fields},
        }
        # `oneOf` would demand a member, but a oneof may be unset.
        pairs = [{"required": pair} for names in oneofs.values() for pair in itertools.combinations(names, 2)]
        return schema | ({"not": {"anyOf": pairs}} if pairs else {})

    def render_field(self, field: Json) -> Json:
        type_name = field.get("typeName", "")
        descriptor = self.types.get(type_name, {})
        if descriptor.get("options", {}).get("mapEntry"):
            _key, value = descriptor["field"]
            schema = {"type": "object", "additionalProperties": self.render_value(value)}
        elif field["label"] == "LABEL_REPEATED":
            schema = {"type": "array", "items": self.render_value(field)}
        else:
            schema = self.render_value(field)
        note = MASK_NOTE if type_name == ".google.protobuf.FieldMask" else ""
        return schema | {"description": join_paragraphs(field["comment"], note)}

    def render_value(self, field: Json) -> Json:
        name: str = field.get("typeName") or field["type"]
        return FORMS.get(name) or self.refer_to(name)


def render_enum(enum: Json) -> Json:
    values = "\n".join(f"* `{value['name']}`: {' '.join(value['comment'].split())}" for value in enum["value"])
    names = [value["name"] for value in enum["value"]]
    return {"type": "string", "description": join_paragraphs(enum["comment"], values), "enum": names}


def render_content(schema: Json) -> Json:
    return {"application/json": {"schema": schema}}


def render_operation(service: Json, method: Json, schemas: Schemas) -> Json:
    rules = method["options"]["[earlybird.v1.rules]"]
    notes = [ROLES[rules["role"]], *(note for rule, note in RULE_NOTES.items() if rules.get(rule))]
    if rules["guarantee"] != "SEE_COMMENT":
        notes.append(f"Guarantee: {rules['guarantee'].lower().replace('_', ' ')}.")
    reply = {"description": "Success.", "content": render_content(schemas.refer_to(method["outputType"]))}
    errors = {status: {"$ref": f"#/components/responses/{name}"} for status, (name, _) in STATUSES.items()}
    return {
        "tags": [service["name"]],
        "operationId": method["name"],
        "summary": method["name"],
        "description": join_paragraphs(method["comment"], " ".join(notes)),
        "x-role": rules["role"].lower(),
        "parameters": [{"$ref": "#/components/parameters/Timeout"}],
        "requestBody": {"required": True, "content": render_content(schemas.refer_to(method["inputType"]))},
        "responses": {"200": reply, **errors},
    }


def render_error_response(codes: list[str]) -> Json:
    description = f"An error with the code `{'` or `'.join(codes)}`."
    return {"description": description, "content": render_content({"$ref": "#/components/schemas/Error"})}


def render_document(api: Api) -> Json:
    schemas = Schemas(api.types)
    schemas.refer_to(f"{PACKAGE}Reason")
    paths = {
        f"/{PACKAGE[1:]}{service['name']}/{method['name']}": {"post": render_operation(service, method, schemas)}
        for service in api.services
        for method in service["method"]
        if not method.get("clientStreaming") and not method.get("serverStreaming")
    }
    bearer = {
        "type": "http",
        "scheme": "bearer",
        "description": "A JWT, or the token of a browser session. A node without `auth.enabled` needs no JWT.",
    }
    return {
        "openapi": "3.1.0",
        "info": {
            "title": "earlybird",
            "version": "v1",
            "description": join_paragraphs(JSON_RULES, api.introduction),
            "license": {"name": "Apache 2.0", "identifier": "Apache-2.0"},
        },
        "servers": [{"url": "http://127.0.0.1:50051", "description": "The gRPC port of a local node."}],
        "security": [{"bearer": []}],
        "tags": [{"name": service["name"], "description": service["comment"]} for service in api.services],
        "paths": paths,
        "components": {
            "securitySchemes": {"bearer": bearer},
            "parameters": {"Timeout": TIMEOUT_HEADER},
            "responses": {name: render_error_response(codes) for name, codes in STATUSES.values()},
            "schemas": dict(sorted(schemas.by_name.items())),
        },
    }


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if the file is out of date")
    check = parser.parse_args().check
    text = json.dumps(render_document(read_api()), indent=2, ensure_ascii=False) + "\n"
    if not check:
        OUTPUT.write_text(text, encoding="utf-8")
    elif not OUTPUT.exists() or OUTPUT.read_text(encoding="utf-8") != text:
        print(f"{OUTPUT.relative_to(ROOT)} is out of date: run `make proto`", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
