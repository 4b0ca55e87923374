#!/usr/bin/env bash
# Prints the path of a Python that has the tools of `make test-openapi`, after installing them when they are missing.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

requirements=node/tests/openapi/requirements.txt
venv=$PWD/target/schemathesis

if ! cmp -s "$requirements" "$venv/requirements.txt"; then
  say "Installing Schemathesis in $venv."
  if ! { scripts/ensure-python.sh && python3 -m venv --clear "$venv" &&
    "$venv/bin/python" -m pip install --quiet --disable-pip-version-check -r "$requirements" >&2; }; then
    say "Could not install Schemathesis, which needs Python 3.11 or later, and the network once."
    exit 1
  fi
  cp "$requirements" "$venv/requirements.txt"
fi

printf '%s\n' "$venv/bin/python"
