#!/usr/bin/env bash
# Prints the folder of valkey-server, after installing it if it is missing. Where there is no package of Valkey, Redis stands in.
# Only the benchmarks need it.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=scripts/lib/packages.sh
. "$root/scripts/lib/packages.sh"
environment=${CARGO_TARGET_DIR:-$root/target}/valkey

# Prints the folder of a program, and ends the script if there is one.
exit_if_found() {
  local found
  found=$(PATH="$PATH:$environment/bin:/opt/homebrew/bin:/usr/local/bin:/home/linuxbrew/.linuxbrew/bin" command -v "$1") || return 0
  dirname "$found"
  exit 0
}

exit_if_found valkey-server
say "Valkey is not installed; installing it."
if command -v micromamba >/dev/null; then
  micromamba create --quiet --yes --prefix "$environment" --channel conda-forge valkey-server >&2 || true
  exit_if_found valkey-server
fi
install_package valkey-server valkey valkey || true
exit_if_found valkey-server

say "Valkey cannot be installed here, so Redis stands in."
exit_if_found redis-server
install_package redis-server redis redis || true
exit_if_found redis-server

say "Could not install Valkey or Redis. Put valkey-server or redis-server (7 or later) on the PATH, and run this again."
exit 1
