#!/usr/bin/env bash
# Prints the Python of a virtual environment for sdk/python, after creating it when it is missing or outdated:
# ensure-sdk-python.sh build|test
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

purpose=${1:?usage: ensure-sdk-python.sh build|test}
requirements=sdk/python/requirements-$purpose.txt
venv=$PWD/target/sdk-python/$purpose

if ! cmp -s "$requirements" "$venv/requirements.txt"; then
  say "Installing $requirements in $venv."
  if ! { scripts/ensure-python.sh >&2 && python3 -m venv --clear "$venv" &&
    "$venv/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile -r "$requirements" >&2; }; then
    say "Could not install $requirements, which needs Python 3.10 or later, and the network once."
    exit 1
  fi
  cp "$requirements" "$venv/requirements.txt"
fi

printf '%s\n' "$venv/bin/python"
