"""The bugs of the scratch build: the patches of tools/sim/planted-bugs/, and random samples of mutants."""

import hashlib
import json
import os
import re
import shutil
import subprocess
import tempfile
from collections import Counter
from pathlib import Path

from simulation.scratch import CARGO, ROOT, TARGET, TEST_SUPPORT, Scratch, StepError, report_progress
from simulation.switches import Bug, find_changed_bodies, plant

PATCHES = ROOT / "tools/sim/planted-bugs"
CARGO_MUTANTS_VERSION = "27.1.0"
# The simulation was tuned on all of these samples but the last, whose result is published.
SAMPLES = (1, 2, 3, 4, 5)
# About a quarter of these do not compile.
SAMPLE_SIZE = 150


def read_patch(patch: Path, files: dict[Path, bytes]) -> Bug:
    """Fails unless the patch applies, and changes only the bodies of functions."""
    lines = patch.read_text(encoding="utf-8").splitlines()
    paths = [Path(line.removeprefix("+++ b/")) for line in lines if line.startswith("+++ b/")]
    bug = Bug(patch.stem, {})
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for path in paths:
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_bytes(files.get(path, b""))
        # In a subfolder of a repository, git would skip the patch and report success.
        env = {**os.environ, "GIT_CEILING_DIRECTORIES": str(folder.parent)}
        if subprocess.run(["git", "apply", patch], cwd=folder, env=env, check=False).returncode != 0:
            raise StepError(f"{patch.relative_to(ROOT)} no longer applies")
        for path in paths:
            bodies = find_changed_bodies(path, files[path].decode(), (folder / path).read_bytes().decode())
            if bodies is None:
                raise StepError(f"{patch.relative_to(ROOT)} must change only the bodies of plain functions")
            bug.bodies.update(bodies)
    return bug


def read_patches(files: dict[Path, bytes]) -> list[Bug]:
    """All planted bugs, by name."""
    return [read_patch(patch, files) for patch in sorted(PATCHES.glob("*.patch"))]


def find_cargo_mutants() -> Path:
    """Installs the program in the target folder if it is missing."""
    folder = TARGET / f"cargo-mutants-{CARGO_MUTANTS_VERSION}"
    program = Path(shutil.which("cargo-mutants") or folder / "bin/cargo-mutants")
    if not program.is_file():
        install = ["install", "--locked", "--root", str(folder), f"cargo-mutants@{CARGO_MUTANTS_VERSION}"]
        subprocess.run([*CARGO, *install], check=True)
    return program


def hash_text(text: str) -> str:
    """A sample is the mutants with the lowest hashes."""
    return hashlib.sha256(text.encode()).hexdigest()


def label_mutants(names: list[str]) -> dict[str, str]:
    """Replaces the position in each name by a count, so that a sample stays the same when lines move."""
    counts: Counter[str] = Counter()
    labels = {}
    for name in names:
        label = re.sub(r":\d+:\d+:", ":", name, count=1)
        counts[label] += 1
        labels[name] = f"{label} {counts[label]}"
    return labels


def draw_samples(files: dict[Path, bytes], samples: list[int]) -> dict[int, list[Bug]]:
    """A mutant that no switch can hold is replaced by the next one."""
    command = [str(find_cargo_mutants()), "mutants", "--list", "--json", "--exclude", "fuzz.rs"]
    command += ["--exclude", TEST_SUPPORT, "-p", "earlybird-engine", "-p", "earlybird-core"]
    # cargo-mutants takes the variable for the path of a program, but ours may have arguments.
    env = {name: value for name, value in os.environ.items() if name != "CARGO"}
    mutants = json.loads(subprocess.check_output(command, cwd=ROOT, env=env))
    labels = label_mutants([mutant["name"] for mutant in mutants])
    drawn: dict[int, list[Bug]] = {sample: [] for sample in samples}
    for sample, bugs in drawn.items():
        for mutant in sorted(mutants, key=lambda mutant: hash_text(f"{sample} {labels[mutant['name']]}")):
            path = Path(mutant["file"])
            original = files[path].decode()
            lines = original.splitlines(keepends=True)
            places = (mutant["span"]["start"], mutant["span"]["end"])
            start, end = (sum(map(len, lines[: place["line"] - 1])) + place["column"] - 1 for place in places)
            if bodies := find_changed_bodies(path, original, original[:start] + mutant["replacement"] + original[end:]):
                bugs.append(Bug(mutant["name"], bodies))
            if len(bugs) == SAMPLE_SIZE:
                break
    return drawn


def build_with_bugs(files: dict[Path, bytes], sample: int | None) -> tuple[Path, dict[int, Bug]]:
    """Returns the program, and by their numbers the planted bugs, or the mutants of the sample that compile.

    Every build has the planted bugs and the usual samples, so that all commands share it.
    """
    groups: dict[int | None, list[Bug]] = {None: read_patches(files)}
    groups.update(draw_samples(files, sorted({*SAMPLES, sample or SAMPLES[0]})).items())
    bugs = dict(enumerate(bug for group in groups.values() for bug in group))
    # By chance, a mutant can be in two samples. It is fresh only in the first.
    tuned = [bug for other, group in groups.items() if other and sample and other < sample for bug in group]
    wanted = {id(bug) for bug in groups[sample] if bug not in tuned}
    keys = {number: hash_bug(bug, files) for number, bug in bugs.items()}
    scratch = Scratch("bugs", "--cap-lints allow")
    record = scratch.folder / "uncompilable.txt"
    uncompilable = set(record.read_text(encoding="utf-8").split() if record.is_file() else [])
    while True:
        bugs = {number: bug for number, bug in bugs.items() if keys[number] not in uncompilable}
        report_progress(f"Building with {len(bugs)} bugs")
        planting = plant(files, bugs)
        if not (errors := scratch.build(planting.files)):
            return scratch.program, {number: bug for number, bug in bugs.items() if id(bug) in wanted}
        for error in errors:
            suspects = [planting.owners[place] for place in error.places if place in planting.owners]
            numbers = min(suspects, key=len, default=[])
            if not numbers or any(bugs[number] in groups[None] for number in numbers):
                raise StepError(f"the copy does not compile:\n{error.text}")
            uncompilable.update(keys[number] for number in numbers)
        record.write_text("\n".join(sorted(uncompilable)), encoding="utf-8")


def hash_bug(bug: Bug, files: dict[Path, bytes]) -> str:
    """Changes with the bug, and with the files that it is in."""
    parts = [body.encode() + files[path] for (path, _), body in bug.bodies.items()]
    return hashlib.sha256(bug.name.encode() + b"".join(parts)).hexdigest()
