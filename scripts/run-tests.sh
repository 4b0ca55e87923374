#!/usr/bin/env bash
# Runs the tests of the workspace, which are built already: run-tests.sh FOLDER_FOR_LOGS CARGO_TEST_COMMAND...
#
# The tests of clusters run first and alone, since nodes miss their leases on a crowded machine. Most other tests wait for a deadline, so
# more of them run at a time than there are cores.
set -uo pipefail

cores=$(getconf _NPROCESSORS_ONLN)
logs=("$1/tests-of-clusters.log" "$1/tests-on-postgres.log" "$1/tests.log")
cargo_test=("${@:2}")
# `--tests` leaves out examples in comments. There are none, and rustdoc would read every crate to look for them.
run() { "${cargo_test[@]}" --no-fail-fast --tests -- --skip ::soak:: "$@" 2>&1; }

status=0
run cluster:: --test-threads "$cores" | tee "${logs[0]}" || status=$?

run postgres:: --skip cluster:: --test-threads "$cores" >"${logs[1]}" &
on_postgres=$!
run --skip cluster:: --skip postgres:: --test-threads $((4 * cores)) | tee "${logs[2]}" || status=$?
echo "Waiting for the tests on PostgreSQL"
wait "$on_postgres" || status=$?
cat "${logs[1]}"

if ((status != 0)); then
    printf '\nWhy, from %s, %s and %s:\n' "${logs[@]}"
    grep -a -h -A3 "panicked at" "${logs[@]}" | cut -c-500
fi
exit "$status"
