#!/usr/bin/env bash
# Builds the container image from the programs in a tarball of pack.sh, with the last stage of k8s/Dockerfile.
# The image is earlybird:VERSION in buildah's storage, and an archive beside the tarball. BASE names another base image.
set -euo pipefail
umask 022

[[ $# -eq 1 ]] || { echo "usage: $0 TARBALL" >&2; exit 2; }
[[ -f $1 ]] || { echo "$0: there is no tarball $1; make dist builds it" >&2; exit 1; }
tarball=$(realpath "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

mkdir "$work/out"
if ! tar --extract --file "$tarball" --strip-components=1 --directory "$work/out" || [[ ! -x $work/out/bin/earlybird ]]; then
  echo "$0: $1 is not a tarball of make dist: it has no bin/earlybird" >&2
  exit 1
fi
version=$("$work/out/bin/earlybird" --version | sed -n '1s/^earlybird //p')
archive=$(dirname "$tarball")/earlybird-$version-image-$(uname -m).tar

scripts/ensure-buildah.sh
# The unpacked tarball replaces the stage `build`. chroot needs no container runtime, so it also works inside a container.
buildah build --isolation "${BUILDAH_ISOLATION:-chroot}" --file "$PWD/k8s/Dockerfile" --build-context "build=$work" \
  ${BASE:+--build-arg "BASE=$BASE"} --tag "earlybird:$version" "$work" >&2
rm -f "$archive"
buildah push --quiet "localhost/earlybird:$version" "docker-archive:$archive:earlybird:$version"
echo "$archive"
