"""The switches of the scratch build, with a real compiler, and the search for the seed of each bug."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from simulation.bugs import label_mutants
from simulation.hunt import draw_groups, hunt, name_checks
from simulation.scratch import StepError
from simulation.switches import Bug, find_changed_bodies, plant

PATH = Path("sum/src/lib.rs")
SOURCE = """const BASE: u32 = 10;

fn add(number: u32) -> u32 {
    BASE + number
}

fn main() {
    print!("{}", add(3));
}
"""


def mutate(old, new):
    return find_changed_bodies(PATH, SOURCE, SOURCE.replace(old, new))


def make_bugs(count):
    return {number: Bug(str(number), {(PATH, number % 30): ""}) for number in range(count)}


class Switches(unittest.TestCase):
    def test_one_program_has_each_bug_and_none(self):
        bugs = {4: Bug("minus", mutate("BASE +", "BASE -")), 7: Bug("times", mutate("BASE +", "BASE *"))}
        with tempfile.TemporaryDirectory() as name:
            source, program = Path(name, "sum.rs"), Path(name, "sum")
            source.write_bytes(plant({PATH: SOURCE.encode()}, bugs).files[PATH])
            subprocess.run(["rustc", "--cap-lints", "allow", "-o", program, source], check=True)
            for planted, expected in {"": b"13", "4": b"7", "1,7": b"30"}.items():
                self.assertEqual(subprocess.check_output([program], env={**os.environ, "PLANTED": planted}), expected)

    def test_change_outside_a_function_has_no_switch(self):
        self.assertIsNone(mutate("= 10", "= 11"))


class Hunt(unittest.TestCase):
    def test_each_bug_gets_its_first_seed(self):
        first_seeds = {3: 1, 33: 1, 8: 6, 50: 9, 51: 11}

        def run(seed, numbers):
            return "fails" if any(first_seeds.get(number, 99) <= seed for number in numbers) else None

        found = hunt(run, make_bugs(60), 10)
        self.assertEqual({number: failure.seed for number, failure in found.items()}, {3: 1, 33: 1, 8: 6, 50: 9})

    def test_bug_that_hides_all_others_does_not_hide_them_in_every_seed(self):
        found = hunt(lambda _, numbers: "fails" if 1 in numbers and 0 not in numbers else None, make_bugs(30), 20)
        self.assertEqual(list(found), [1])

    def test_seed_that_fails_by_itself_finds_nothing(self):
        with self.assertRaisesRegex(StepError, "fails without a bug"):
            hunt(lambda *_: "fails", make_bugs(2), 2)

    def test_bugs_of_one_function_are_in_different_groups(self):
        groups = draw_groups(make_bugs(90), 1)
        self.assertEqual(sorted(number for group in groups for number in group), list(range(90)))
        self.assertTrue(all(len({number % 30 for number in group}) == len(group) for group in groups))

    def test_checks_are_named_once(self):
        self.assertEqual(name_checks(["I3: a", "node-0 panicked at a.rs:1", "I3: b: c"]), "I3, panic")

    def test_label_of_a_mutant_survives_moved_lines(self):
        before, after = (label_mutants([f"a.rs:{line}:2: delete !" for line in two]) for two in [(1, 9), (3, 12)])
        self.assertEqual(list(before.values()), list(after.values()))
        self.assertEqual(len(set(before.values())), 2)
