#!/usr/bin/env python3
"""Plants each bug of node/sim/planted-bugs/ in a copy of the checkout, and reports the seeds that the simulation needs.

The table goes to standard output, and progress to standard error. The variable CARGO names the cargo command.
"""

import argparse
import json
import os
import shlex
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
PATCHES = ROOT / "node/sim/planted-bugs"


class StepError(Exception):
    """A step could not be done, so the run says nothing about the simulation."""


@dataclass(frozen=True)
class Failure:
    """The lowest seed that fails, and its first violation."""

    seed: int
    violation: str


def select_patches(names: list[str]) -> list[Path]:
    """The patches with these names, or all of them if no name is given."""
    patches = {patch.stem: patch for patch in sorted(PATCHES.glob("*.patch"))}
    if not patches:
        raise StepError(f"{PATCHES} has no patches")
    if unknown := [name for name in names if name not in patches]:
        raise StepError(f"no such bug: {', '.join(unknown)}. The bugs are: {', '.join(patches)}")
    return [patches[name] for name in names or patches]


def apply_patch(patch: Path, folder: Path, *options: str) -> bool:
    """Returns whether the patch applies. If not, git prints the reason."""
    # In a subfolder of a repository, git would skip the patch and report success.
    env = {**os.environ, "GIT_CEILING_DIRECTORIES": str(folder.parent)}
    return subprocess.run(["git", "apply", *options, patch], cwd=folder, env=env, check=False).returncode == 0


def check_patches(patches: list[Path]) -> None:
    """Fails unless every patch applies to the checkout. No file is changed."""
    if outdated := [patch.stem for patch in patches if not apply_patch(patch, ROOT, "--check")]:
        raise StepError(f"these patches in {PATCHES.relative_to(ROOT)}/ no longer apply: {', '.join(outdated)}")


def read_checkout() -> dict[Path, bytes]:
    """The files that git does not ignore. They are read once, so edits during a long run do not affect it."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
    paths = (Path(os.fsdecode(name)) for name in listed.split(b"\0"))
    return {path: (ROOT / path).read_bytes() for path in paths if (ROOT / path).is_file()}


def write_copy(files: dict[Path, bytes], copy: Path) -> None:
    """Makes the copy equal to the files. Only changed files get a new time, by which cargo knows what to rebuild."""
    for stale in [path for path in copy.rglob("*") if path.is_file() and path.relative_to(copy) not in files]:
        stale.unlink()
    for path, content in files.items():
        written = copy / path
        if not written.is_file() or written.read_bytes() != content:
            written.parent.mkdir(parents=True, exist_ok=True)
            written.write_bytes(content)


def build_simulation(copy: Path, target: Path) -> Path:
    """Builds the copy, and returns the path of the program."""
    cargo = shlex.split(os.environ.get("CARGO") or "cargo")
    command = [*cargo, "build", "--locked", "-p", "earlybird-sim", "--bin", "simulate"]
    # Most patches rebuild the server crate, and optimising it takes longer than the few seeds that follow.
    command += ["--config", "profile.dev.package.earlybird.opt-level=0"]
    # Cargo gives the crates of the copy the same file names as those of the checkout. With a shared target folder, a
    # later build of the checkout could link a planted bug.
    env = {**os.environ, "CARGO_TARGET_DIR": str(target)}
    subprocess.run(command, cwd=copy, env=env, stdout=sys.stderr, check=True)
    return target / "debug/simulate"


def search_seeds(program: Path, seeds: int) -> Failure | None:
    """Tries the seeds from 1 on. Returns None if all of them pass."""
    search = subprocess.run([program, "search", "--seeds", str(seeds), "--json"], stdout=subprocess.PIPE, check=False)
    if search.returncode not in (0, 1) or not search.stdout.strip():
        raise StepError(f"{program} ended without a result, with exit code {search.returncode}")
    failure = json.loads(search.stdout)["failure"]
    return None if failure is None else Failure(failure["seed"], failure["violations"][0])


def format_row(*cells: str) -> str:
    """One row of a Markdown table."""
    return "| " + " | ".join(" ".join(cell.split()).replace("|", "\\|") for cell in cells) + " |"


def plant_bugs(patches: list[Path], seeds: int, work: Path) -> list[str]:
    """Prints the table, and returns the names of the bugs that were not found."""
    files, copy, target = read_checkout(), work / "checkout", work / "target"
    print(f"Without a bug: {seeds} seeds", file=sys.stderr)
    write_copy(files, copy)
    if failure := search_seeds(build_simulation(copy, target), seeds):
        raise StepError(f"seed {failure.seed} fails without a planted bug: {failure.violation}")

    print("| bug | mistake | seeds | first violation |\n|---|---|---|---|", flush=True)
    missed = []
    for number, patch in enumerate(patches, start=1):
        print(f"Bug {number} of {len(patches)}: {patch.stem}", file=sys.stderr)
        write_copy(files, copy)
        if not apply_patch(patch, copy):
            raise StepError(f"{patch.name} does not apply to {copy}")
        failure = search_seeds(build_simulation(copy, target), seeds)
        if failure is None:
            missed.append(patch.stem)
        result = (str(failure.seed), failure.violation) if failure else (f"over {seeds}", "not found")
        mistake = patch.read_text(encoding="utf-8").partition("\n")[0]
        print(format_row(f"`{patch.stem}`", mistake, *result), flush=True)
    return missed


def main() -> int:
    """Exit code 0 means that every bug was found, 1 that one was not, and 2 that a step failed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bugs", nargs="*", metavar="BUG", help="the name of a patch, without .patch (default: all)")
    parser.add_argument("--check", action="store_true", help="only check that the patches apply")
    parser.add_argument("--seeds", type=int, default=1000, help="the most seeds for each bug (default: %(default)s)")
    arguments = parser.parse_args()
    if arguments.seeds < 1:
        parser.error("--seeds must be at least 1")
    work = Path(os.environ.get("CARGO_TARGET_DIR") or ROOT / "target").resolve() / "planted-bugs"

    try:
        patches = select_patches(arguments.bugs)
        check_patches(patches)
        if arguments.check:
            print(f"planted bugs: {len(patches)} patches apply")
            return 0
        missed = plant_bugs(patches, arguments.seeds, work)
    except (StepError, OSError, subprocess.CalledProcessError) as error:
        print(f"planted-bugs: {error}", file=sys.stderr)
        return 2
    if missed:
        print(f"Not found within {arguments.seeds} seeds: {', '.join(missed)}", file=sys.stderr)
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
