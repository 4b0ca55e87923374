#!/usr/bin/env bash
# Prints the folder of etcd, kubectl and the Kubernetes control plane, after installing them under target/ when they are
# missing. They come from conda-forge, through the Python package of conda's library rattler, so conda is not needed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

VERSION=1.34.3
folder=$PWD/target/kubernetes-$VERSION

install_from_conda_forge() {
  scripts/ensure-python.sh && python3 -m venv --clear "$folder" &&
    "$folder/bin/python" -m pip install --quiet --disable-pip-version-check py-rattler==0.28.0 &&
    RATTLER_CACHE_DIR=$folder/cache "$folder/bin/python" - "$folder/conda" "$@" <<'PYTHON'
import asyncio, sys
from rattler import VirtualPackage, install, solve

records = asyncio.run(solve(["conda-forge"], sys.argv[2:], virtual_packages=VirtualPackage.detect()))
asyncio.run(install(records, sys.argv[1], show_progress=False))
PYTHON
}

if ! command -v openssl >/dev/null; then
  say "OpenSSL is not installed; installing it."
  install_package openssl openssl openssl || { say "Could not install OpenSSL."; exit 1; }
fi
if [ ! -e "$folder/installed" ]; then
  say "Installing Kubernetes and etcd in $folder."
  if ! install_from_conda_forge "kubernetes-server==$VERSION" "kubernetes-client==$VERSION" "etcd>=3.4,<4" >&2; then
    say "Could not install Kubernetes and etcd, which need Linux, and the network once."
    exit 1
  fi
  touch "$folder/installed"
fi
printf '%s\n' "$folder/conda/bin"
