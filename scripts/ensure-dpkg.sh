#!/usr/bin/env bash
# Installs the tools that build a Debian package, when they are missing.
set -euo pipefail
# shellcheck source=scripts/lib/packages.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib/packages.sh"

if command -v dpkg-shlibdeps >/dev/null; then exit 0; fi
if ! command -v apt-get >/dev/null; then
  say "The packages can be built only on Debian, Ubuntu or a system that derives from them."
  exit 1
fi
say "dpkg-dev is not installed; installing it."
apt_install dpkg-dev || { say "Could not install dpkg-dev."; exit 1; }
