#!/usr/bin/env bash
# Prints the folders of Ruff, mypy, Biome, tsc, buf and Node.js in the format of PATH, after installing these tools and
# ShellCheck when they are missing.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

requirements=scripts/checks/requirements.txt
venv=$PWD/target/linters
web=$PWD/web

if ! command -v shellcheck >/dev/null; then
  say "ShellCheck is not installed; installing it."
  if ! install_package shellcheck ShellCheck shellcheck; then
    say "Could not install ShellCheck. On Debian or Ubuntu: apt-get install shellcheck"
    exit 1
  fi
fi

if ! cmp -s "$requirements" "$venv/requirements.txt"; then
  say "Installing Ruff and mypy in $venv."
  if ! { scripts/ensure-python.sh && python3 -m venv --clear "$venv" &&
    "$venv/bin/python" -m pip install --quiet --disable-pip-version-check -r "$requirements" >&2; }; then
    say "Could not install Ruff and mypy, which need Python 3.10 or later, and the network once."
    exit 1
  fi
  cp "$requirements" "$venv/requirements.txt"
fi

node=$(scripts/ensure-node.sh)
# npm writes .package-lock.json at the end of an installation.
if [ ! "$web/node_modules/.package-lock.json" -nt "$web/package-lock.json" ]; then
  say "Installing Biome, tsc and buf in $web/node_modules."
  if ! (cd "$web" && PATH="$node:$PATH" npm ci --loglevel error >&2); then
    say "Could not install the npm packages, which need the network once."
    exit 1
  fi
fi

printf '%s\n' "$venv/bin:$web/node_modules/.bin:$node"
