#!/usr/bin/env bash
# Applies the manifests to a real control plane, and starts a node with each overlay's settings.
# PROGRAMS is the folder of earlybird, earlybirdctl, toss-sim and temp-postgres.
set -euo pipefail
scripts=$(dirname "${BASH_SOURCE[0]}")

kubernetes=$("$scripts/ensure-kubernetes.sh")
postgres=$("$scripts/ensure-postgres.sh")
PATH="$kubernetes:$PATH:$postgres" exec python3 -B "$scripts/../k8s/tests/test_manifests.py" --verbose "$@"
