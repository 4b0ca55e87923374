#!/usr/bin/env python3
"""Runs the stages of `make test`, or those that the changed files can affect."""

import argparse
import os
import subprocess
import sys

from checks.files import ROOT
from suite.changes import list_changed
from suite.runner import Runner
from suite.stages import LANES, select_lanes


def main() -> int:
    """Exit code 0 means that every selected stage passed."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--changed", action="store_true", help="select the stages by the changed files")
    parser.add_argument("--since", metavar="COMMIT", help="with --changed, compare the files with this commit")
    arguments = parser.parse_args()
    try:
        lanes = select_lanes(list_changed(ROOT, arguments.since)) if arguments.changed else LANES
    except subprocess.CalledProcessError:
        print("git cannot list the changed files; see its message above.", file=sys.stderr)
        return 1
    print("Stages:", " ".join(stage.name for lane in lanes for stage in lane) or "none")
    logs = ROOT / (os.environ.get("CARGO_TARGET_DIR") or "target") / "test-logs"
    return 0 if Runner(lanes, ROOT, logs).run() else 1


if __name__ == "__main__":
    sys.exit(main())
