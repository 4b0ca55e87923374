"""The benchmark of an old house, with a short history. It fails by itself if a read gives a wrong answer."""

import io
import os
import unittest
from contextlib import redirect_stdout
from pathlib import Path
from unittest.mock import patch

from bench_history import READS, compare_houses


class HistoryTest(unittest.TestCase):
    @patch("history.COMMON_NAMES", {"Kim": 0.3, "Smith": 0.3, "Jacobi": 0.3})
    @patch("history.ORDERS_PER_DATE", 3)
    def test_every_read_is_answered(self):
        with redirect_stdout(io.StringIO()) as printed:
            compare_houses(Path(os.environ["PROGRAMS"]), None, "sqlite", dates=200, rounds=1)
        self.assertEqual([label for label in READS if f"{label}, ms" not in printed.getvalue()], [])
