#!/usr/bin/env python3
"""Checks that cargo can find each program that the Makefile names with `--bin`.

`make test` does not run targets such as `make shop`, because each needs a build of its own.
"""

import json
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]


def read_workspace() -> tuple[dict[str, str], set[str]]:
    """The package of each program, and the packages that cargo selects without `-p`."""
    command = ["cargo", "metadata", "--locked", "--no-deps", "--format-version", "1"]
    metadata = json.loads(subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout)
    packages = metadata["packages"]
    package_of = {
        target["name"]: package["name"]
        for package in packages
        for target in package["targets"]
        if "bin" in target["kind"]
    }
    defaults = {package["name"] for package in packages if package["id"] in metadata["workspace_default_members"]}
    return package_of, defaults


def main() -> int:
    """Prints each program that its command does not select, and returns 1 if there is one."""
    package_of, defaults = read_workspace()
    exit_code = 0
    makefile = (ROOT / "Makefile").read_text(encoding="utf-8")
    for name, value in reversed(re.findall(r"^(\w+) = (.*)$", makefile, re.MULTILINE)):
        makefile = makefile.replace(f"$({name})", value)
    for number, line in enumerate(makefile.splitlines(), start=1):
        named = package_of.values() if "--workspace" in line else re.findall(r" -p (\S+)", line)
        selected = set(named) or defaults
        for program in re.findall(r" --bin ([\w-]+)", line):
            if package_of.get(program) not in selected:
                print(f"Makefile:{number}: the packages that this command selects have no program {program}")
                exit_code = 1
    return exit_code


if __name__ == "__main__":
    sys.exit(main())
