"""The compiled protocol files, with their comments."""

import re
import textwrap
from pathlib import Path

from google.protobuf.descriptor import FileDescriptor, MethodDescriptor
from google.protobuf.descriptor_pb2 import FileDescriptorSet
from google.protobuf.descriptor_pool import DescriptorPool

PACKAGE = "earlybird.v1"


class Schema:
    def __init__(self, descriptor_set: Path) -> None:
        self.pool = DescriptorPool()
        self.files: list[FileDescriptor] = []
        # Comments by the full name of a service, method, top-level field or enum value.
        self.comments: dict[str, str] = {}
        for file in FileDescriptorSet.FromString(descriptor_set.read_bytes()).file:
            self.pool.Add(file)
            if file.package != PACKAGE:
                continue
            self.files.append(self.pool.FindFileByName(file.name))
            comments = {tuple(place.path): place.leading_comments for place in file.source_code_info.location}
            # A path consists of field numbers of descriptor.proto, each followed by an index.
            members = [
                (4, [(message.name, [field.name for field in message.field]) for message in file.message_type]),
                (5, [(enum.name, [value.name for value in enum.value]) for enum in file.enum_type]),
                (6, [(service.name, [method.name for method in service.method]) for service in file.service]),
            ]
            for number, parents in members:
                for index, (parent, children) in enumerate(parents):
                    self.comments[f"{PACKAGE}.{parent}"] = comments[number, index]
                    for position, child in enumerate(children):
                        self.comments[f"{PACKAGE}.{parent}.{child}"] = comments[number, index, 2, position]

    def comment(self, full_name: str) -> str:
        return textwrap.dedent(self.comments[full_name]).strip()

    def methods(self) -> list[MethodDescriptor]:
        services = [service for file in self.files for service in file.services_by_name.values()]
        return [method for service in services for method in service.methods]


def snake_case(name: str) -> str:
    return re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower()


def docstring(text: str, depth: int) -> str:
    """Python source for a docstring, indented by `depth` levels."""
    escaped = text.replace("\\", "\\\\").replace('"', '\\"')
    return textwrap.indent(f'"""{escaped}\n"""\n', "    " * depth)
