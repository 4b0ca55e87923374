#!/usr/bin/env bash
# Prints the path of a Python that has the packages of a requirements file, after installing them in target/NAME when they are missing.
# Usage: ensure-venv.sh NAME REQUIREMENTS
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

requirements=$2
venv=$PWD/target/$1

if ! cmp -s "$requirements" "$venv/requirements.txt"; then
  say "Installing $requirements in $venv."
  if ! { scripts/ensure-python.sh && python3 -m venv --clear "$venv" &&
    "$venv/bin/python" -m pip install --quiet --disable-pip-version-check -r "$requirements" >&2; }; then
    say "Could not install $requirements, which needs Python 3.11 or later, and the network once."
    exit 1
  fi
  cp "$requirements" "$venv/requirements.txt"
fi

printf '%s\n' "$venv/bin/python"
