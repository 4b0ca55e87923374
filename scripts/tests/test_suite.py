"""The runner and the selection of stages, with a real make and a real git."""

import contextlib
import io
import subprocess
import tempfile
import unittest
from pathlib import Path

from suite.changes import list_changed
from suite.runner import Runner
from suite.stages import KINDS, LANES, Stage, select_lanes

STAGES = {stage.name: stage for lane in LANES for stage in lane}
MAKEFILE = """
.PHONY: build uses-build broken uses-broken last
build: ; echo build >>order
uses-build: build ; echo uses-build >>order
broken: ; @echo the cause; false
uses-broken last: ; echo $@ >>order
"""


def select(*paths):
    return {stage.name for lane in select_lanes(paths) for stage in lane}


class SelectionTest(unittest.TestCase):
    def test_file_selects_the_suites_that_read_it(self):
        for path, expected in [
            ("docs/internals/journal.md", set()),
            ("sdk/python/src/earlybird/client.py", {"test-sdk-python"}),
            ("sdk/typescript/src/session.ts", {"test-sdk-typescript", "test-web"}),
            ("web/src/money.mjs", {"test-web", "test-rust"}),
            ("node/tests/it/api/limits.rs", {"test-rust"}),
            ("tools/sim/src/main.rs", {"test-rust", "test-simulation"}),
            ("node/engine/src/evolve.rs", {name for name in STAGES if name.startswith("test-")} - {"test-scripts"}),
        ]:
            self.assertEqual({name for name in select(path) if name.startswith("test-")}, expected, path)

    def test_unknown_file_selects_every_stage(self):
        for path in ("Cargo.lock", "Makefile", "proto/earlybird/v1/orders.proto", "new/file"):
            self.assertEqual(select(path), set(STAGES), path)

    def test_stage_names_known_inputs_and_its_indirect_needs(self):
        for stage in STAGES.values():
            self.assertLessEqual(set(stage.inputs), set(KINDS), stage.name)
            for name in stage.needs:
                self.assertLessEqual(set(STAGES[name].needs), set(stage.needs), stage.name)


class CheckoutTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def test_failed_stage_fails_the_run_and_stops_only_the_stages_that_need_it(self):
        (self.folder / "Makefile").write_text(MAKEFILE)
        lanes = [
            [Stage("uses-build", needs=("build",)), Stage("uses-broken", needs=("broken",)), Stage("last", needs=())],
            [Stage("broken", needs=()), Stage("build", needs=())],
        ]
        with contextlib.redirect_stdout(io.StringIO()) as output:
            self.assertFalse(Runner(lanes, self.folder, self.folder).run())
            self.assertEqual((self.folder / "order").read_text().split(), ["build", "uses-build", "last"])
            self.assertTrue(Runner([[Stage("last", needs=())]], self.folder, self.folder).run())
        for line in ("the cause", r"broken( +\d+:\d\d){3}  FAILED", "uses-broken +not run", "total"):
            self.assertRegex(output.getvalue(), line)

    def test_run_ends_with_the_last_output_of_a_failed_stage(self):
        (self.folder / "Makefile").write_text("broken: ; @seq 9000; echo the cause; false\nlast: ; @echo noise\n")
        with contextlib.redirect_stdout(io.StringIO()) as output:
            Runner([[Stage("broken", needs=()), Stage("last", needs=())]], self.folder, self.folder).run()
        ending = output.getvalue().split("\ntotal")[1]
        self.assertIn("\n9000\nthe cause\n", ending)
        self.assertNotIn("\n1000\n", ending)
        self.assertNotIn("noise", ending)

    def test_uncommitted_files_count_and_otherwise_the_last_commit(self):
        def git(*arguments):
            identity = ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"]
            subprocess.run(["git", *identity, *arguments], cwd=self.folder, check=True, capture_output=True)

        git("init")
        for name in ("first", "second", "third"):
            (self.folder / name).write_text(name)
            git("add", name)
            git("commit", "-m", name)
        self.assertEqual(list_changed(self.folder, None), ["third"])
        self.assertEqual(list_changed(self.folder, "HEAD~2"), ["second", "third"])
        git("mv", "first", "moved")
        (self.folder / "new file").touch()
        self.assertEqual(list_changed(self.folder, None), ["first", "moved", "new file"])
