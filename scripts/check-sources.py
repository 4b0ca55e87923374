#!/usr/bin/env python3
"""Runs one check of a language other than Rust, after installing the tools when they are missing."""

import argparse
import os
import subprocess
import sys

from checks import tools
from checks.files import EXEMPT_LIST, ROOT, read_exempt

CHECKS = {
    "javascript": tools.check_javascript,
    "python": tools.check_python,
    "shell": tools.check_shell,
    "proto": tools.check_proto,
    "breaking": tools.check_breaking,
}


def main() -> int:
    """Exit code 0 means that the check passed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("check", choices=CHECKS)
    name = parser.parse_args().check

    installer = subprocess.run([ROOT / "scripts/ensure-linters.sh"], stdout=subprocess.PIPE, text=True, check=False)
    if installer.returncode != 0:
        return 1
    os.environ["PATH"] = installer.stdout.strip() + os.pathsep + os.environ["PATH"]

    missing = sorted(path for path in read_exempt() if not (ROOT / path).is_file())
    for path in missing:
        print(f"{EXEMPT_LIST} lists {path}, which does not exist. Remove the line.", file=sys.stderr)
    passed = CHECKS[name]() and not missing
    print(f"{name}: {'ok' if passed else 'failed'}")
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
