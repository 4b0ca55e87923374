#!/usr/bin/env bash
# Installs the missing tools of the tests of mail and PDF tickets: an SMTP server, readers of PDF files and QR codes, and fonts.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

scripts/ensure-venv.sh smtp node/tests/it/mail/requirements.txt >/dev/null

add_package() {
  say "$1 is not installed; installing it."
  install_package "$@" || say "Could not install $1; the tests of PDF tickets will be left out."
}

# has_font LANGUAGE
has_font() { [ -n "$(fc-list ":lang=$1:outline=true" 2>/dev/null)" ]; }

command -v pdftoppm >/dev/null || add_package poppler-utils poppler-utils poppler
command -v zbarimg >/dev/null || add_package zbar-tools zbar zbar
command -v fc-list >/dev/null || add_package fontconfig fontconfig fontconfig
has_font he || add_package fonts-dejavu-core dejavu-sans-fonts font-dejavu
has_font ko || add_package fonts-nanum naver-nanum-gothic-fonts font-nanum-gothic
