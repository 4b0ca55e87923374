#!/usr/bin/env python3
"""Reports the seeds that the simulation needs for each bug of tools/sim/planted-bugs/.

The table goes to standard output, and progress to standard error. The variable CARGO names the cargo command.
"""

import argparse
import functools
import subprocess
import sys

from simulation.bugs import PATCHES, build_with_bugs, read_patches
from simulation.hunt import hunt, list_violations, name_checks, run_seed
from simulation.scratch import StepError, format_row, read_checkout


def report_bugs(names: list[str], seeds: int) -> list[str]:
    """Prints the table, and returns the names of the bugs that were not found."""
    program, bugs = build_with_bugs(read_checkout(), None)
    bugs = {number: bug for number, bug in bugs.items() if not names or bug.name in names}
    found = hunt(functools.partial(run_seed, program), bugs, seeds)
    print("| bug | mistake | seeds | checks that fail |\n|---|---|---|---|")
    for number, bug in bugs.items():
        failure = found.get(number)
        checks = name_checks(list_violations(program, failure.seed, [number])) if failure else "not found"
        mistake = (PATCHES / f"{bug.name}.patch").read_text(encoding="utf-8").partition("\n")[0]
        print(format_row(f"`{bug.name}`", mistake, str(failure.seed) if failure else f"over {seeds}", checks))
    return [bug.name for number, bug in bugs.items() if number not in found]


def main() -> int:
    """Exit code 0 means that every bug was found, 1 that one was not, and 2 that a step failed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bugs", nargs="*", metavar="BUG", help="the name of a patch, without .patch (default: all)")
    parser.add_argument("--check", action="store_true", help="only check that the patches apply")
    parser.add_argument("--seeds", type=int, default=1000, help="the most seeds for each bug (default: %(default)s)")
    arguments = parser.parse_args()
    if arguments.seeds < 1:
        parser.error("--seeds must be at least 1")

    try:
        known = [bug.name for bug in read_patches(read_checkout())]
        if unknown := [name for name in arguments.bugs if name not in known]:
            raise StepError(f"no such bug: {', '.join(unknown)}. The bugs are: {', '.join(known)}")
        if arguments.check:
            print(f"planted bugs: {len(known)} patches apply")
            return 0
        missed = report_bugs(arguments.bugs, arguments.seeds)
    except (StepError, OSError, subprocess.CalledProcessError) as error:
        print(f"planted-bugs: {error}", file=sys.stderr)
        return 2
    if missed:
        print(f"Not found within {arguments.seeds} seeds: {', '.join(missed)}", file=sys.stderr)
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
