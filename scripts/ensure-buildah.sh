#!/usr/bin/env bash
# Installs buildah, which builds the container image, when it is missing.
set -euo pipefail
# shellcheck source=scripts/lib/packages.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib/packages.sh"

if command -v buildah >/dev/null; then exit 0; fi
say "buildah is not installed; installing it."
# Users other than root need uidmap.
apt_install buildah uidmap || { say "Could not install buildah. On Debian or Ubuntu: apt-get install buildah uidmap"; exit 1; }
