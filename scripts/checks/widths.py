"""Finds new lines of code that are too wide.

rustfmt leaves a statement that it cannot fit as it is, and reports nothing. Most other files have no formatter.
"""

import shutil
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

from checks.files import ROOT, SUFFIXES, is_written_in, walk_files

COLUMNS_MAX = 120
# The wide lines of this commit may stay, and may move to another file. A changed line counts as new.
LAST_UNCHECKED_COMMIT = "4b5b7f38"
OTHER_SUFFIXES = {".rs", ".c", ".java", ".sql", ".css", ".html"}


def check_widths() -> bool:
    """Prints each new line of code over the limit."""
    old_lines = read_wide_lines(ROOT, LAST_UNCHECKED_COMMIT)
    if old_lines is None:
        print(f"SKIPPED: the width of lines. The check needs git, and commit {LAST_UNCHECKED_COMMIT}.")
        print("In a shallow clone, run: git fetch --unshallow")
        return True
    findings = find_new_wide_lines(ROOT, sorted(filter(is_code, walk_files())), old_lines)
    for finding in findings:
        print(finding, file=sys.stderr)
    return not findings


def is_code(path: Path) -> bool:
    has_checker = any(is_written_in(language, path) for language in SUFFIXES)
    return has_checker or path.suffix in OTHER_SUFFIXES or path.name == "Makefile"


def read_wide_lines(checkout: Path, commit: str) -> set[str] | None:
    """The wide lines of a commit, without indentation. None without git, or without that commit."""
    if not shutil.which("git"):
        return None
    pattern = f"^.{{{COLUMNS_MAX + 1}}}"
    command = ["git", "grep", "-h", "-I", "--no-line-number", "--no-column", "--no-color", "-E", pattern, commit, "--"]
    result = subprocess.run(command, cwd=checkout, capture_output=True, encoding="utf-8", errors="replace", check=False)
    # Exit code 1 means that no line matches.
    if result.returncode > 1:
        return None
    return {line.strip() for line in result.stdout.split("\n")}


def find_new_wide_lines(checkout: Path, paths: Iterable[Path], old_lines: set[str]) -> list[str]:
    """A message for each wide line of these files that is not one of the old lines."""
    return [
        f"{path}:{number}: the line has {len(line)} columns; wrap it at {COLUMNS_MAX}"
        for path in paths
        for number, line in enumerate((checkout / path).read_text("utf-8-sig", "replace").split("\n"), start=1)
        if len(line) > COLUMNS_MAX and line.strip() not in old_lines
    ]
