"""Puts many bugs into one program, each behind a run-time switch.

A function that a bug changes gets one body for each such bug, and its own. The variable PLANTED lists the numbers of
the bugs that are on. Functions are found by their indentation, which rustfmt guarantees.
"""

import re
from dataclasses import dataclass
from pathlib import Path

FUNCTION = re.compile(
    r"^(?P<indent> *)(?P<head>(?:pub(?:\([^)]*\))? )?(?:const )?(?:async )?fn (?:[^{;]|; )*\{\n)"
    r"(?P<body>(?:.*\n)*?)(?P=indent)\}",
    re.MULTILINE,
)
SWITCH = """
#[inline(never)]
fn is_planted(number: usize) -> bool {
    static PLANTED: std::sync::LazyLock<Vec<usize>> = std::sync::LazyLock::new(|| {
        std::env::var("PLANTED").unwrap_or_default().split(',').filter_map(|text| text.parse().ok()).collect()
    });
    PLANTED.contains(&number)
}
"""

# A file, and the position of a function among those of the file.
FunctionKey = tuple[Path, int]


@dataclass(frozen=True)
class Bug:
    """The bodies that a bug gives to the functions that it changes."""

    name: str
    bodies: dict[FunctionKey, str]


@dataclass(frozen=True)
class Planting:
    """The changed files. `owners` has the numbers of the bugs that an error in a line may come from."""

    files: dict[Path, bytes]
    owners: dict[tuple[Path, int], list[int]]


def find_changed_bodies(path: Path, original: str, changed: str) -> dict[FunctionKey, str] | None:
    """None if no switch can hold the change: it is outside a function, or in a constant one or one of a hidden type."""
    if FUNCTION.sub(r"\g<head>", original) != FUNCTION.sub(r"\g<head>", changed):
        return None
    bodies = {}
    for index, (old, new) in enumerate(zip(FUNCTION.finditer(original), FUNCTION.finditer(changed), strict=True)):
        if old["body"] != new["body"]:
            if re.search(r"const fn|\) -> [^{]*\bimpl ", old["head"]):
                return None
            bodies[path, index] = new["body"]
    return bodies or None


def plant(files: dict[Path, bytes], bugs: dict[int, Bug]) -> Planting:
    """If two bugs of one function are on, only the first takes effect."""
    planting = Planting(dict(files), {})
    paths = {path for bug in bugs.values() for path, _ in bug.bodies}
    for path in paths:
        original, text, copied = files[path].decode(), "", 0
        for index, function in enumerate(FUNCTION.finditer(original)):
            numbers = [number for number, bug in bugs.items() if (path, index) in bug.bodies]
            if not numbers:
                continue
            text += original[copied : function.start("head")]
            parts = [(function["head"], numbers)]
            parts += [(f"if crate::is_planted({n}) {{\n{bugs[n].bodies[path, index]}}} else\n", [n]) for n in numbers]
            for part, owners in [*parts, (f"{{\n{function['body']}}}\n", numbers)]:
                first = text.count("\n") + 1
                planting.owners.update({(path, line): owners for line in range(first, first + part.count("\n"))})
                text += part
            copied = function.end("body")
        planting.files[path] = (text + original[copied:]).encode()
    for root in {Path(*path.parts[: path.parts.index("src")], "src/lib.rs") for path in paths}:
        planting.files[root] += SWITCH.encode()
    return planting
