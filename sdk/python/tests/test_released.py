"""Code that follows the manual of the last release must still find its names."""

import asyncio

from exported_names import list_exported_names
from programs import CHECKOUT, Node


def test_every_documented_name_is_still_exported(node: Node) -> None:
    lines = (CHECKOUT / "node/tests/released/names.txt").read_text().splitlines()
    documented = {line.removeprefix("python ") for line in lines if line.startswith("python ")}
    assert documented
    assert sorted(documented - asyncio.run(list_exported_names(node.url))) == []
