#!/usr/bin/env bash
# Installs a program if it is missing, from the package of the same name: scripts/ensure-program.sh NAME
set -euo pipefail
# shellcheck source=scripts/lib/packages.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib/packages.sh"

name=${1:?the name of a program}
if PATH=$PATH:/usr/sbin command -v "$name" >/dev/null; then exit 0; fi

say "$name is not installed; installing it."
if ! install_package "$name" "$name" "$name"; then
  say "Could not install $name. Install it and run this again."
  exit 1
fi
