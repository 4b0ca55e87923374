"""Runs the examples of docs/api/python.md."""

import re
import subprocess
import sys

from programs import CHECKOUT
from sales import PRICE, create_performance

EXAMPLES = re.findall(r"^```python\n(.*?)^```", (CHECKOUT / "docs/api/python.md").read_text(), re.MULTILINE | re.DOTALL)


def test_purchase_takes_at_most_ten_lines():
    assert "pay_hold" in EXAMPLES[0]
    assert len(EXAMPLES[0].splitlines()) <= 10


def test_examples_run_in_order(node, admin, provider):
    create_performance(admin, "carmen", "club")
    program = "\n".join(EXAMPLES).replace("http://localhost:50051", node.url)
    result = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=False)

    assert (result.returncode, result.stderr) == (0, "")
    assert result.stdout.splitlines() == re.findall(r"print\(.*\)  # (.*)", program)
    assert provider.captured("key-from-the-window") == [("key-from-the-window", 2 * PRICE)]
