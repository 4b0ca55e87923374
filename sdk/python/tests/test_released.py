"""Code that was written for a released SDK must still find its names.

With `RECORD_RELEASE=<commit>`, the test first writes that release's list, unless it has one.
"""

import asyncio
import inspect
import os
from collections.abc import Iterator

import earlybird
from programs import CHECKOUT, Node

RELEASED = CHECKOUT / "node/tests/released"
FILE = "sdk-python.txt"
PROTOCOLS = {"__enter__", "__exit__", "__aenter__", "__aexit__"}


def is_own(value: object) -> bool:
    return str(getattr(value, "__module__", "")).startswith("earlybird.")


def list_names(path: str, value: object) -> Iterator[str]:
    """The path itself, and the parameters or public members of a function, class or instance of the SDK."""
    yield path
    if not is_own(value):
        return
    if inspect.isroutine(value):
        yield from (f"{path}({name})" for name in inspect.signature(value).parameters if name != "self")
        return
    kind = value if inspect.isclass(value) else type(value)
    if kind is not earlybird.EarlybirdError and issubclass(kind, earlybird.EarlybirdError):
        yield f"{path} extends EarlybirdError"
        return
    if inspect.isclass(value):
        yield from list_names(path, value.__init__)
    bases = filter(is_own, kind.__mro__)
    inherited = (name for base in bases for name in [*vars(base), *inspect.get_annotations(base)])
    for name in {*vars(value), *inherited}:
        if name in PROTOCOLS:
            yield f"{path}.{name}"
        elif not name.startswith("_"):
            yield from list_names(f"{path}.{name}", getattr(value, name, None))


async def list_exported_names(url: str) -> set[str]:
    # `make check-breaking` guards the fields of messages.
    names = {f"v1.{name}" for name in vars(earlybird.v1) if not name.startswith("_")}
    for name, value in vars(earlybird).items():
        if not name.startswith("_") and not inspect.ismodule(value):
            names.update(list_names(name, value))
    # Only an instance has the attributes that its constructor sets.
    with earlybird.Client(url) as client:
        async with earlybird.AsyncClient(url) as async_client:
            for instance in (client, async_client, earlybird.EarlybirdError("")):
                names.update(list_names(type(instance).__name__, instance))
    return names


def test_every_released_name_is_still_exported(node: Node) -> None:
    names = asyncio.run(list_exported_names(node.url))
    if (commit := os.environ.get("RECORD_RELEASE")) and not (RELEASED / commit / FILE).exists():
        (RELEASED / commit).mkdir(exist_ok=True)
        (RELEASED / commit / FILE).write_text("".join(f"{name}\n" for name in sorted(names)))

    released = {name for file in RELEASED.glob(f"*/{FILE}") for name in file.read_text().splitlines()}
    assert released, f"no release has names in {FILE}"
    assert sorted(released - names) == []
