"""Measures on-sales through the website. A missed target is a figure, and a failed check is an error."""

import argparse
from pathlib import Path

from scenarios import SCENARIOS, Figures
from servers import Setup


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder of the programs")
    parser.add_argument("--old", type=Path, help="the folder of an older release's programs, which run first")
    parser.add_argument("--proxy", choices=["nginx", "caddy"], default="nginx")
    parser.add_argument("--only", choices=SCENARIOS, action="append")
    flags = parser.parse_args()
    programs = flags.programs.resolve()
    old: Figures = {}
    new: Figures = {}
    for name in flags.only or SCENARIOS:
        if flags.old:
            print(f"\n== {name}, older release")
            old |= SCENARIOS[name](Setup(programs, flags.old.resolve(), flags.proxy))
        print(f"\n== {name}")
        new |= SCENARIOS[name](Setup(programs, programs, flags.proxy))
    print(f"\n{'':50}{'this':>10}{'older':>10}{'ratio':>8}")
    for label, figure in new.items():
        print(f"{label:50}{figure:10.2f}" + (f"{old[label]:10.2f}{figure / old[label]:8.2f}" if old.get(label) else ""))


if __name__ == "__main__":
    main()
