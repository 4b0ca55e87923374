#!/usr/bin/env python3
"""Reports the share of a random sample of mutants of the engine and the core that the simulation finds.

The table goes to standard output, and progress to standard error. The variable CARGO names the cargo command.
"""

import argparse
import functools
import subprocess
import sys

from simulation.bugs import SAMPLE_SIZE, SAMPLES, build_with_bugs
from simulation.hunt import hunt, run_seed
from simulation.scratch import StepError, format_row, read_checkout

VIOLATION_CHARS_MAX = 100


def main() -> int:
    """Exit code 2 means that a step failed. Surviving mutants are no error."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sample", type=int, default=SAMPLES[-1], help="the seed of the sample (default: %(default)s)")
    parser.add_argument("--seeds", type=int, default=300, help="the most seeds for each mutant (default: %(default)s)")
    arguments = parser.parse_args()
    if min(arguments.sample, arguments.seeds) < 1:
        parser.error("--sample and --seeds must be at least 1")

    try:
        program, mutants = build_with_bugs(read_checkout(), arguments.sample)
        found = hunt(functools.partial(run_seed, program), mutants, arguments.seeds)
    except (StepError, OSError, subprocess.CalledProcessError) as error:
        print(f"mutants: {error}", file=sys.stderr)
        return 2
    print("| mutant | seeds | first violation |\n|---|---|---|")
    for number, mutant in sorted(mutants.items(), key=lambda item: (item[0] not in found, item[1].name)):
        failure = found.get(number)
        result = (str(failure.seed), failure.violation[:VIOLATION_CHARS_MAX]) if failure else ("", "survives")
        print(format_row(f"`{mutant.name}`", *result))
    print(f"\nSample {arguments.sample}: {len(mutants)} of {SAMPLE_SIZE} mutants compile and are in no earlier sample.")
    print(f"{arguments.seeds} seeds find {len(found)} of them: {len(found) / len(mutants):.0%}.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
