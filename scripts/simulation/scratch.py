"""Builds the simulation from a changed copy of the checkout. The variable CARGO names the cargo command."""

import json
import os
import shlex
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TARGET = Path(os.environ.get("CARGO_TARGET_DIR") or ROOT / "target").resolve()
CARGO = shlex.split(os.environ.get("CARGO") or "cargo")
# These files are compiled with the product for the tests of other crates, and are not measured.
TEST_SUPPORT = "*_for_tests.rs"


class StepError(Exception):
    """A step could not be done, so the run says nothing about the simulation."""


@dataclass(frozen=True)
class CompileError:
    """An error of the compiler, with the files and lines that it points at."""

    places: list[tuple[Path, int]]
    text: str


def read_checkout() -> dict[Path, bytes]:
    """The files that git does not ignore. They are read once, so edits during a long run do not affect it."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
    paths = (Path(os.fsdecode(name)) for name in listed.split(b"\0"))
    return {path: (ROOT / path).read_bytes() for path in paths if (ROOT / path).is_file()}


class Scratch:
    """A folder in the target folder, with a copy of the checkout and the program that was built from it."""

    def __init__(self, name: str, rustc_flags: str) -> None:
        self.folder = TARGET / name
        self.copy = self.folder / "checkout"
        self.program = self.folder / "simulate"
        # The wrapper's path is part of the file names of the workspace's crates. The copy thus shares the dependencies
        # with the checkout, and a later build of the checkout cannot link one of the copy's crates.
        self.wrapper = self.folder / "rustc.sh"
        write_if_changed(self.wrapper, f'#!/bin/sh\nexec "$@" {rustc_flags}\n'.encode())
        self.wrapper.chmod(0o755)

    def build(self, files: dict[Path, bytes]) -> list[CompileError]:
        """Makes the copy equal to the files, and builds `program` from it unless there are errors."""
        for path in list(self.copy.rglob("*")):
            if path.is_file() and path.relative_to(self.copy) not in files:
                path.unlink()
        for path, content in files.items():
            write_if_changed(self.copy / path, content)
        command = [*CARGO, "build", "--locked", "-p", "earlybird-sim", "--bin", "simulate", "--message-format=json"]
        env = {**os.environ, "CARGO_TARGET_DIR": str(TARGET), "RUSTC_WORKSPACE_WRAPPER": str(self.wrapper)}
        # Instrumented build scripts would otherwise leave their profiles in the copy.
        env["LLVM_PROFILE_FILE"] = os.devnull
        built = subprocess.run(command, cwd=self.copy, env=env, stdout=subprocess.PIPE, text=True, check=False)
        if built.returncode == 0:
            (TARGET / "debug/simulate").replace(self.program)
            return []
        if not (errors := read_errors(built.stdout)):
            raise StepError(f"cargo failed with exit code {built.returncode}")
        return errors


def write_if_changed(path: Path, content: bytes) -> None:
    """Only a changed file gets a new time, by which cargo knows what to rebuild."""
    if not path.is_file() or path.read_bytes() != content:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)


def read_errors(output: str) -> list[CompileError]:
    """The errors among cargo's messages. A place inside a macro is replaced by the macro's call."""
    errors = []
    for record in map(json.loads, output.splitlines()):
        if record["reason"] != "compiler-message" or record["message"]["level"] != "error":
            continue
        places = []
        for span in sorted(record["message"]["spans"], key=lambda span: not span["is_primary"]):
            call = span
            while call["expansion"]:
                call = call["expansion"]["span"]
            places.append((Path(call["file_name"]), call["line_start"]))
        if places:
            errors.append(CompileError(places, record["message"]["rendered"]))
    return errors


def report_progress(text: str) -> None:
    """Standard output is kept for the result."""
    print(text, file=sys.stderr, flush=True)


def format_row(*cells: str) -> str:
    """One row of a Markdown table."""
    return "| " + " | ".join(" ".join(cell.split()).replace("|", "\\|") for cell in cells) + " |"
