"""The limit on the width of new lines, with a real git."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest.mock import patch

from checks.widths import find_new_wide_lines, is_code, read_wide_lines

OLD = f'let old = "{"가" * 120}";'


class WidthTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        (self.folder / "old.rs").write_text(f"{OLD}\n", encoding="utf-8")
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"]
        for arguments in (["init"], ["add", "."], ["commit", "-m", "old"]):
            subprocess.run(["git", *identity, *arguments], cwd=self.folder, check=True, capture_output=True)

    def check(self, name, *lines):
        (self.folder / name).write_text("\n".join(lines), encoding="utf-8")
        return find_new_wide_lines(self.folder, [Path(name)], read_wide_lines(self.folder, "HEAD"))

    def test_new_line_fails_from_121_columns_on_also_in_an_old_file(self):
        findings = self.check("old.rs", OLD, "é" * 120, "x" * 121)
        self.assertEqual(findings, ["old.rs:3: the line has 121 columns; wrap it at 120"])

    def test_old_line_may_move_but_not_change(self):
        self.assertEqual(self.check("moved.rs", f"    {OLD}"), [])
        self.assertEqual(len(self.check("old.rs", OLD.replace("old", "new"))), 1)

    def test_missing_commit_is_not_taken_for_one_without_wide_lines(self):
        self.assertIsNone(read_wide_lines(self.folder, "0123456789abcdef"))
        with patch.dict(os.environ, PATH=""):
            self.assertIsNone(read_wide_lines(self.folder, "HEAD"))

    def test_byte_order_mark_takes_no_column(self):
        self.assertEqual(self.check("new.rs", "\ufeff" + "x" * 120), [])

    def test_only_code_is_checked(self):
        for name in ("a.rs", "a.test.mjs", "a.proto", "a.sql", "Makefile", ".ci/run"):
            self.assertTrue(is_code(Path(name)), name)
        for name in ("a.md", "a.json", "Cargo.lock", "LICENSE"):
            self.assertFalse(is_code(Path(name)), name)
