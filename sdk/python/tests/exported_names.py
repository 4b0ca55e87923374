"""Lists the public names of the installed SDK: exported_names.py NODE_URL"""

import asyncio
import inspect
import sys
from collections.abc import Iterator

import earlybird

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


if __name__ == "__main__":
    print("\n".join(sorted(asyncio.run(list_exported_names(sys.argv[1])))))
