#!/usr/bin/env bash
# Prints the path of a tar file with a minimal Debian system, after creating it with debootstrap when it is missing.
# DEBIAN_SUITE is the release of Debian. Its glibc must be at least as new as this machine's.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

suite=${DEBIAN_SUITE:-bookworm}
archive=$PWD/target/debian-$suite.tar

if [ ! -f "$archive" ]; then
  as_root true || { say "debootstrap needs root, or sudo that asks no password."; exit 1; }
  if [ ! -x /usr/sbin/debootstrap ]; then
    say "debootstrap is not installed; installing it."
    apt_install debootstrap debian-archive-keyring || { say "Could not install debootstrap."; exit 1; }
  fi
  say "Creating $archive."
  mkdir -p target
  root=$(mktemp -d "$archive.XXXXXX")
  trap 'as_root rm -rf --one-file-system "$root"' EXIT
  chmod 755 "$root"
  log=$(as_root /usr/sbin/debootstrap --variant=minbase "$suite" "$root") || { say "$log"; exit 1; }
  as_root tar --create --directory "$root" --exclude './dev/*' --exclude '*.deb' . >"$archive.part"
  mv "$archive.part" "$archive"
fi
printf '%s\n' "$archive"
