#!/usr/bin/env bash
# Installs wrk if it is missing. Only `make bench` needs it.
set -euo pipefail
# shellcheck source=scripts/lib/packages.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib/packages.sh"

if command -v wrk >/dev/null; then exit 0; fi

say "wrk is not installed; installing it."
if ! install_package wrk wrk wrk; then
  say "Could not install wrk. Install it and run this again."
  exit 1
fi
