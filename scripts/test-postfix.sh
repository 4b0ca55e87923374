#!/usr/bin/env bash
# Tries mail and `doctor` against a Postfix of its own on loopback, which discards every message. Needs root and Debian.
# Usage: test-postfix.sh PROGRAMS
set -euo pipefail
# shellcheck source=scripts/lib/packages.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib/packages.sh"

[ "$(id -u)" -eq 0 ] || { say "Postfix starts only as root."; exit 1; }
if ! command -v postfix >/dev/null; then
  # Without a configuration, the system's own Postfix never starts.
  echo "postfix postfix/main_mailer_type select No configuration" | debconf-set-selections
  apt_install postfix
fi
PATH="$(scripts/ensure-node.sh):$PATH"
cd web
[ -d node_modules ] || npm ci --silent
[ -d api ] || npm run generate
PROGRAMS=$1 node --test tests/postfix.mjs
