"""The benchmark of a run, with few dates. It fails by itself if a price or a page is wrong."""

import os
import unittest
from pathlib import Path
from unittest.mock import patch

from bench_runs import measure_run


class RunsTest(unittest.TestCase):
    @patch("bench_runs.SETTLE_S", 0)
    @patch("bench_runs.CACHE_S", 0)
    def test_every_task_is_measured(self):
        self.assertEqual(len(measure_run(Path(os.environ["PROGRAMS"]), dates=3, rounds=1)), 6)
