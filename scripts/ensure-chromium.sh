#!/usr/bin/env bash
# Prints the path of Chromium, in which the pages are tested, after installing it when it is missing.
# CHROMIUM selects a browser by its path or its name.
set -euo pipefail
# shellcheck source=scripts/lib/packages.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib/packages.sh"

# The shell is the same browser without windows and menus. Tests take a fifth less time in it.
find_browser() {
  command -v chromium-headless-shell || command -v chromium || command -v chromium-browser || command -v google-chrome
}

if [[ -n ${CHROMIUM:-} ]]; then
  if command -v "$CHROMIUM"; then exit 0; fi
  say "CHROMIUM is $CHROMIUM, which is not a program. Install it, or unset CHROMIUM."
  exit 1
fi

if find_browser; then exit 0; fi

say "Chromium is not installed; installing it."
for debian_name in chromium-headless-shell chromium; do
  if install_package "$debian_name" chromium chromium && find_browser; then exit 0; fi
done

say "Could not install Chromium. On Debian: apt-get install chromium"
exit 1
