#!/usr/bin/env python3
"""Reports the lines of the engine, the core and the API that the simulation never executes.

The variable CARGO names the cargo command.
"""

import argparse
import os
import shutil
import subprocess
import sys
from pathlib import Path

from simulation.scratch import ROOT, TEST_SUPPORT, Scratch, StepError, format_row, read_checkout

PARTS = {"engine": "node/engine/src", "core": "node/core/src", "API": "node/src/api"}
GAPS_SHOWN = 25

# For each file, whether each of its lines of code was executed.
Coverage = dict[Path, dict[int, bool]]


def find_llvm_tools() -> Path:
    """The folder of the tools that fit the compiler. They are installed if they are missing."""
    libraries = subprocess.check_output(["rustc", "--print", "target-libdir"], cwd=ROOT, text=True)
    folder = Path(libraries.strip()).with_name("bin")
    if not (folder / "llvm-cov").is_file():
        subprocess.run(["rustup", "component", "add", "llvm-tools"], cwd=ROOT, check=True)
    return folder


def measure(scratch: Scratch, seeds: int) -> Coverage:
    """Builds the simulation with counters, and runs the seeds."""
    tools, profiles = find_llvm_tools(), scratch.folder / "profiles"
    if errors := scratch.build(read_checkout()):
        raise StepError(errors[0].text)
    shutil.rmtree(profiles, ignore_errors=True)
    env = {**os.environ, "LLVM_PROFILE_FILE": str(profiles / "%4m.profraw")}
    subprocess.run([scratch.program, "search", "--seeds", str(seeds)], env=env, stdout=sys.stderr, check=True)
    merged = profiles / "all.profdata"
    subprocess.run([tools / "llvm-profdata", "merge", *profiles.glob("*.profraw"), "-o", merged], check=True)
    export = [str(tools / "llvm-cov"), "export", "-format=lcov", f"-instr-profile={merged}", str(scratch.program)]
    coverage: Coverage = {}
    lines: dict[int, bool] = {}
    for record in subprocess.check_output(export, text=True).splitlines():
        if record.startswith("SF:"):
            lines = coverage.setdefault(Path(os.path.relpath(record.removeprefix("SF:"), scratch.copy)), {})
        elif record.startswith("DA:"):
            number, count = record.removeprefix("DA:").split(",")
            lines[int(number)] = int(count) > 0
    return coverage


def print_report(scratch: Scratch, coverage: Coverage) -> None:
    """Prints the shares and the largest gaps, and writes every missed line to a file."""
    print("| part | lines | executed |\n|---|---|---|")
    missed: dict[Path, list[int]] = {}
    for part, folder in PARTS.items():
        files = {path: lines for path, lines in coverage.items() if path.is_relative_to(folder)}
        files = {path: lines for path, lines in files.items() if not path.match(TEST_SUPPORT)}
        missed |= {path: [number for number, has_run in lines.items() if not has_run] for path, lines in files.items()}
        executed = [has_run for lines in files.values() for has_run in lines.values()]
        print(format_row(part, f"{len(executed):,}", f"{sum(executed) / len(executed):.1%}"))
    print("\n| file | lines never executed |\n|---|---|")
    for path in sorted(missed, key=lambda path: -len(missed[path]))[:GAPS_SHOWN]:
        print(format_row(str(path), str(len(missed[path]))))
    listing = scratch.folder / "missed.txt"
    with listing.open("w", encoding="utf-8") as output:
        for path, numbers in missed.items():
            source = (scratch.copy / path).read_text(encoding="utf-8").split("\n")
            output.writelines(f"{path}:{number}:{source[number - 1]}\n" for number in numbers)
    print(f"\nAll of them are in {listing}.")


def main() -> int:
    """Exit code 2 means that a step or a seed failed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, default=1000, help="how many seeds to run (default: %(default)s)")
    arguments = parser.parse_args()
    try:
        scratch = Scratch("coverage", "-C instrument-coverage")
        print_report(scratch, measure(scratch, arguments.seeds))
    except (StepError, OSError, subprocess.CalledProcessError) as error:
        print(f"simulate-coverage: {error}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
