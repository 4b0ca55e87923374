#!/usr/bin/env bash
# Installs a wheel and runs the tests against it, from a folder outside the checkout: run.sh WHEEL [PYTEST_ARGUMENT...]
# PROGRAMS is the folder of earlybird and toss-sim.
set -euo pipefail
tests=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
CHECKOUT=$(cd "$tests/../../.." && pwd)
PROGRAMS=$(cd "${PROGRAMS:?set PROGRAMS to the folder of earlybird and toss-sim}" && pwd)
export CHECKOUT PROGRAMS

python=$("$CHECKOUT/scripts/ensure-sdk-python.sh" test)
"$python" -m pip install --quiet --disable-pip-version-check --force-reinstall --no-deps "$1"
"$python" -m pip check --disable-pip-version-check

folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cp "$tests"/*.py "$folder"
cd "$folder"
no_proxy=127.0.0.1,localhost "$python" -m pytest --quiet --timeout 120 -W error::pytest.PytestWarning "${@:2}"
