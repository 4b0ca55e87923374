"""The metadata of the installed wheel."""

import os
from importlib.metadata import distribution
from pathlib import Path


def test_wheel_declares_and_contains_its_licence():
    wheel = distribution("earlybird")
    assert wheel.metadata.get_all("License-File") == ["LICENSE"]
    assert wheel.read_text("licenses/LICENSE") == Path(os.environ["CHECKOUT"], "LICENSE").read_text()
