"""Finds the first seed that shows each bug of a scratch build.

A seed runs with many bugs on at once, and only a failing group is split. A bug counts as found if the seed fails with
that bug alone and passes without any. One bug can hide another in a group, so each seed gets other groups, and the
result is a lower bound.
"""

import json
import os
import random
import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from simulation.scratch import StepError, report_progress
from simulation.switches import Bug

# The simulation ends a busy loop by itself. This limit is for a bug that makes every step slow.
RUN_SECONDS_MAX = 120
GROUP_SIZE_MAX = 20

# Runs a seed with some bugs on, and returns its first violation.
Runner = Callable[[int, list[int]], str | None]


@dataclass(frozen=True)
class Failure:
    """A seed that fails, and its first violation."""

    seed: int
    violation: str


def list_violations(program: Path, seed: int, numbers: list[int]) -> list[str]:
    """Runs a seed with some bugs on. A crash is a violation."""
    env = {**os.environ, "PLANTED": ",".join(map(str, numbers)), "RUST_BACKTRACE": "0"}
    command = [str(program), "run", str(seed)]
    try:
        run = subprocess.run(command, env=env, capture_output=True, text=True, timeout=RUN_SECONDS_MAX, check=False)
    except subprocess.TimeoutExpired:
        return [f"the run takes more than {RUN_SECONDS_MAX} seconds"]
    if run.returncode != 0:
        return [f"the run ends with exit code {run.returncode}"]
    violations: list[str] = json.loads(run.stdout)["violations"]
    return violations


def run_seed(program: Path, seed: int, numbers: list[int]) -> str | None:
    """Returns the first violation."""
    return next(iter(list_violations(program, seed, numbers)), None)


def name_checks(violations: list[str]) -> str:
    """The checks that have failed. A violation begins with the name of its check, except a panic or a loop."""
    kinds = {" panicked at ": "panic", "a busy loop ": "busy loop"}
    names = (next((kinds[part] for part in kinds if part in text), text.partition(":")[0]) for text in violations)
    return ", ".join(sorted(set(names)))


def draw_groups(bugs: dict[int, Bug], seed: int) -> list[list[int]]:
    """Groups in which no two bugs change one function."""
    groups: list[list[int]] = [[] for _ in range(0, len(bugs), GROUP_SIZE_MAX)]
    for number in random.Random(seed).sample(sorted(bugs), len(bugs)):
        functions = bugs[number].bodies.keys()
        free = [group for group in groups if not any(functions & bugs[other].bodies for other in group)]
        if free:
            min(free, key=len).append(number)
        else:
            groups.append([number])
    return groups


def find_culprits(run: Runner, seed: int, numbers: list[int]) -> dict[int, Failure]:
    """The bugs of a group with which the seed fails."""
    if (violation := run(seed, numbers)) is None:
        return {}
    if len(numbers) == 1:
        return {numbers[0]: Failure(seed, violation)}
    half = len(numbers) // 2
    return find_culprits(run, seed, numbers[:half]) | find_culprits(run, seed, numbers[half:])


def hunt(run: Runner, bugs: dict[int, Bug], seeds: int) -> dict[int, Failure]:
    """Tries the seeds from 1 on, two at a time, so that the result does not depend on the number of cores."""
    found: dict[int, Failure] = {}
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for first in range(1, seeds + 1, 2):
            left = {number: bug for number, bug in bugs.items() if number not in found}
            pair = range(first, min(first + 2, seeds + 1))
            groups = [(seed, group) for seed in pair for group in draw_groups(left, seed)]
            tasks = [(seed, pool.submit(find_culprits, run, seed, group)) for seed, group in groups]
            for seed, task in tasks:
                if culprits := task.result():
                    if violation := run(seed, []):
                        raise StepError(f"seed {seed} fails without a bug: {violation}")
                    found = culprits | found
                    report_progress(f"Seed {seed}: {len(found)} of {len(bugs)} are found")
    return found
