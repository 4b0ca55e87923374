#!/usr/bin/env python3
"""Writes the third-party notices of the packaged programs into a folder: notices.py FOLDER

The crates are those of Cargo.lock that the programs link on this machine. Nothing is compiled.
"""

import json
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
PROGRAMS = ["earlybird", "earlybird-shop", "earlybirdctl", "rush", "stripe-sim", "toss-sim"]
EMBEDDED_PAGES = ["console", "scanner", "demo", "element", "waiting-room"]
RUST_NOTICES = "THIRD-PARTY-NOTICES-rust.html"
INTRODUCTION = f"""Third-party notices of {", ".join(PROGRAMS)}

These programs contain the crates and npm packages below. A crate refers to its
licence texts by number. The notices of the Rust standard library are in
{RUST_NOTICES}. The crate libsqlite3-sys bundles SQLite, which is
in the public domain."""

LICENCE_PATH = re.compile(r"(^|/)((un)?licen[sc]e|copying|copyright|notice)", re.IGNORECASE)
COPYRIGHT_LINE = re.compile(r"^[/*#;! \t]*(Copyright\b.+?)[*/ \t]*$", re.MULTILINE)
SOURCE_SUFFIXES = {".rs", ".c", ".h", ".S", ".s", ".pl"}
HEADER_CHARACTERS_MAX = 2000
# libsqlite3-sys compiles SQLCipher only with a feature that earlybird does not use.
UNCOMPILED_FOLDERS = {"tests", "benches", "examples", "sqlcipher"}


@dataclass
class Crate:
    name: str
    version: str
    licence: str
    authors: list[str]
    folder: Path


def read_output(*command: str) -> str:
    return subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def find_crates() -> Iterator[Crate]:
    """The linked crates. `cargo tree` selects them, because `cargo metadata` also enables the features of tests."""
    selection = [f"--package={program}" for program in PROGRAMS]
    tree = read_output("cargo", "tree", "--locked", "--edges=normal,no-proc-macro", "--prefix=none", *selection)
    linked = set(re.findall(r"^(\S+) v(\S+)", tree, re.MULTILINE))
    host = read_output("rustc", "--print=host-tuple")
    metadata = read_output("cargo", "metadata", "--locked", "--format-version=1", f"--filter-platform={host}")
    for package in json.loads(metadata)["packages"]:
        if package["source"] and (package["name"], package["version"]) in linked:
            folder = Path(package["manifest_path"]).parent
            yield Crate(package["name"], package["version"], package["license"] or "", package["authors"], folder)


def read_notices(crate: Crate, standard_texts: Path) -> tuple[list[str], dict[str, str]]:
    """The copyright lines of a crate's sources, and its licence texts by file name. Both cover bundled C code."""
    lines: set[str] = set()
    texts = {}
    for path in sorted(crate.folder.rglob("*")):
        name = path.relative_to(crate.folder)
        if name.parts[0] in UNCOMPILED_FOLDERS or not path.is_file():
            continue
        if path.suffix in SOURCE_SUFFIXES:
            with path.open(encoding="utf-8", errors="replace") as source:
                header = source.read(HEADER_CHARACTERS_MAX).rpartition("\n")[0]
            lines.update(COPYRIGHT_LINE.findall(header))
        elif LICENCE_PATH.search(str(name)):
            text = path.read_text(encoding="utf-8", errors="replace").strip("\n")
            # Some crates were published with the target of a symbolic link in place of the text.
            if len(text.split()) > 1:
                texts[str(name)] = text
    # A licence file in a subfolder covers bundled code, and not the crate itself.
    if not any(LICENCE_PATH.match(name) for name in texts):
        texts |= read_standard_text(crate, standard_texts)
    return sorted(lines), texts


def read_standard_text(crate: Crate, standard_texts: Path) -> dict[str, str]:
    """The text of the declared licence, for a crate that was published without a licence file."""
    choices = [] if " AND " in crate.licence else re.split(" OR |/", crate.licence)
    for licence in ["Apache-2.0", "MIT"]:
        if licence in choices:
            text = (standard_texts / f"{licence}.txt").read_text(encoding="utf-8").strip("\n")
            holders = ", ".join(crate.authors) or f"the authors of {crate.name}"
            return {f"Standard text of {licence}": text.replace("<year> <copyright holders>", holders)}
    raise ValueError(f"{crate.name} {crate.version} has no licence file, and '{crate.licence}' has no standard text")


def format_heading(title: str) -> str:
    return f"{'=' * 80}\n{title}\n{'=' * 80}"


def format_notices(standard_texts: Path) -> Iterator[str]:
    """The sections of the notices. Licence texts that differ only in white space are printed once."""
    yield INTRODUCTION
    yield format_heading("Crates")
    numbered: dict[str, tuple[int, str]] = {}
    for crate in find_crates():
        lines, texts = read_notices(crate, standard_texts)
        if crate.authors:
            lines.insert(0, f"Authors: {', '.join(crate.authors)}")
        for name, text in texts.items():
            number, _ = numbered.setdefault("".join(text.split()), (len(numbered) + 1, text))
            lines.append(f"{name}: text {number}")
        yield "\n  ".join([f"{crate.name} {crate.version} ({crate.licence})", *lines])
    for number, text in numbered.values():
        yield format_heading(f"Text {number}")
        yield text
    for page in EMBEDDED_PAGES:
        for path in sorted((ROOT / "web/dist" / page).glob("*.LICENSE.txt")):
            yield format_heading(f"npm packages of the {page} page")
            yield path.read_text(encoding="utf-8")


def write_notices(folder: Path) -> None:
    rust_documents = Path(read_output("rustc", "--print=sysroot")) / "share/doc/rust"
    if not (rust_documents / "COPYRIGHT-library.html").is_file():
        raise ValueError(f"{rust_documents} has no notices of the standard library; install Rust with rustup")
    notices = "\n\n".join(format_notices(rust_documents / "licenses"))
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "THIRD-PARTY-NOTICES.txt").write_text(notices, encoding="utf-8")
    shutil.copyfile(rust_documents / "COPYRIGHT-library.html", folder / RUST_NOTICES)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(f"usage: {sys.argv[0]} FOLDER")
    try:
        write_notices(Path(sys.argv[1]))
    except (OSError, ValueError, subprocess.CalledProcessError) as error:
        sys.exit(f"Could not write the third-party notices: {error}")
