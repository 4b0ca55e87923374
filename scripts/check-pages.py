#!/usr/bin/env python3
"""Checks that what the Markdown pages name is there: files, folders and names of the code in backticks, links, and the headings
that links lead to."""

import os
import re
import sys
from pathlib import Path
from urllib.parse import unquote

ROOT = Path(__file__).resolve().parent.parent
BLOCK = re.compile(r"^ *```.*?^ *```", re.MULTILINE | re.DOTALL)
LINK = re.compile(r"\]\(([^)\s]+)\)|\b(?:src|srcset|href)=\"([^\"]+)\"")
HEADING = re.compile(r"^#+ +(.+?) *$", re.MULTILINE)
# Sources by their names alone; others, such as `jwks.json`, may be files of the reader's unless a folder stands before them.
NAMED_FILE = re.compile(r"`((?:[\w.-]+/)*[\w-]+\.(?:rs|py|sh|sql|proto|lua|md)|(?:[\w.-]+/)+[\w-]+\.\w+|(?:[\w.-]+/)+)`")
# A field, a function, a metric: a name of several words, as sources write it.
NAMED_WORD = re.compile(r"`([a-z][a-z0-9]*(?:_[a-z0-9]+)+)`")


def repository():
    """The path of every file and folder from the top; folders end in a slash."""
    for folder, folders, files in os.walk(ROOT):
        folders[:] = [name for name in folders if name not in ("target", "node_modules") and not name.startswith(".")]
        here = Path(folder).relative_to(ROOT)
        yield from (f"/{here / name}" for name in files)
        yield from (f"/{here / name}/" for name in folders)


def anchors(text):
    """What GitHub calls the headings of a page."""
    seen = {}
    for heading in HEADING.findall(BLOCK.sub("", text)):
        plain = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", heading).lower()
        anchor = re.sub(r"[^\w\- ]", "", plain).replace(" ", "-")
        count = seen[anchor] = seen.get(anchor, -1) + 1
        yield f"{anchor}-{count}" if count else anchor


def source_words(paths):
    """The names of several words that the sources have."""
    for path in paths:
        if path.endswith((".rs", ".proto", ".sql")) or re.fullmatch(r"/sdk/python/src/.*\.py", path):
            yield from re.findall(r"\w+_\w+", (ROOT / path[1:]).read_text(encoding="utf-8"))


def faults(page, paths, words):
    """What a page names that is not there, one line each."""
    text = BLOCK.sub("", page.read_text(encoding="utf-8"))
    for link in LINK.finditer(text):
        target, _, anchor = unquote(link[1] or link[2]).partition("#")
        if "://" in target:
            continue
        file = (page.parent / target).resolve() if target else page
        if not file.exists():
            yield f"links to {target}, which does not exist"
        elif anchor and anchor not in anchors(file.read_text(encoding="utf-8")):
            yield f"links to {target}#{anchor}, and there is no such heading"
    for name in NAMED_FILE.findall(text):
        if not name.startswith("target/") and not any(path.endswith(f"/{name}") for path in paths):
            yield f"names `{name}`, which does not exist"
    for word in NAMED_WORD.findall(text):
        if word not in words:
            yield f"names `{word}`, which no source has"


def main():
    """Check all pages. Exit code 0 means that everything is there."""
    paths = list(repository())
    pages = sorted(ROOT / path[1:] for path in paths if path.endswith(".md"))
    words = set(source_words(paths))
    found = [f"{page.relative_to(ROOT)}: {fault}" for page in pages for fault in faults(page, paths, words)]
    print("\n".join(found) if found else f"{len(pages)} pages: ok", file=sys.stderr if found else sys.stdout)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
