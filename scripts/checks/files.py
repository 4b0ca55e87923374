"""Finds the files that the checks apply to: all sources that are neither generated nor exempt."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EXEMPT_LIST = Path("scripts/checks/exempt.txt")
SKIPPED_NAMES = {".git", "target", "node_modules", "dist", "generated"}
# `npm run generate` writes these folders.
SKIPPED_PATHS = {Path("web/api"), Path("web/src/api")}
SUFFIXES = {
    "javascript": {".ts", ".tsx", ".mts", ".cts", ".js", ".jsx", ".mjs", ".cjs"},
    "python": {".py", ".pyi"},
    "shell": {".sh", ".bash"},
    "proto": {".proto"},
}
SHEBANGS = {"python": re.compile(rb"#!.*\bpython"), "shell": re.compile(rb"#!.*\b(ba|da)?sh\b")}
TEST_NAME = re.compile(r"^test_|[._]test\.")


def read_exempt() -> set[Path]:
    """The exempt files, relative to the repository."""
    lines = (ROOT / EXEMPT_LIST).read_text(encoding="utf-8").splitlines()
    return {Path(line) for line in lines if line and not line.startswith("#")}


def find_checked(language: str) -> list[Path]:
    """The files to check in a language of SUFFIXES, relative to the repository."""
    return sorted({path for path in walk_files() if is_written_in(language, path)} - read_exempt())


def is_test(path: Path) -> bool:
    """Whether a file belongs to the tests, which need no type annotations."""
    return "tests" in path.parts or TEST_NAME.search(path.name) is not None


def walk_files() -> Iterator[Path]:
    """All files outside generated and installed folders. Git is not used, so a source archive works too."""
    for folder, folders, names in os.walk(ROOT):
        here = Path(folder).relative_to(ROOT)
        if "pyvenv.cfg" in names:
            folders.clear()
            continue
        folders[:] = [name for name in folders if name not in SKIPPED_NAMES and here / name not in SKIPPED_PATHS]
        yield from (here / name for name in names if (ROOT / here / name).is_file())


def is_written_in(language: str, path: Path) -> bool:
    """Decides by the suffix, or by the first line of a file without a suffix."""
    if path.suffix or language not in SHEBANGS:
        return path.suffix in SUFFIXES[language]
    with (ROOT / path).open("rb") as file:
        return SHEBANGS[language].match(file.readline(200)) is not None
