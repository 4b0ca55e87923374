#!/usr/bin/env bash
# Runs the tests of the workspace, which are built already: run-tests.sh FOLDER_FOR_LOGS CARGO_TEST_COMMAND...
#
# Most tests wait for a lease or a deadline, so more of them run at a time than there are cores. Those of clusters have three nodes each, and
# leases that a crowded machine would miss: they run beside the others, as many as there are cores. They are done first, and
# the suites on PostgreSQL take their place.
set -uo pipefail

cores=$(getconf _NPROCESSORS_ONLN)
logs=("$1/tests-of-clusters.log" "$1/tests.log")
cargo_test=("${@:2}")
run() { "${cargo_test[@]}" --no-fail-fast "$@" 2>&1; }

run_clusters_then_postgres() {
    run --tests -- chaos::cluster:: --skip ::soak:: --test-threads "$cores"
    local status=$?
    run --tests -- postgres:: --skip chaos::cluster:: --test-threads "$cores" && return "$status"
}

run_clusters_then_postgres >"${logs[0]}" &
clusters=$!
run -- --skip chaos::cluster:: --skip postgres:: --test-threads $((cores + 1)) | tee "${logs[1]}"
status=$?
echo "Waiting for the tests of clusters and of PostgreSQL"
wait "$clusters" || status=$?
cat "${logs[0]}"

if ((status != 0)); then
    printf '\nWhy, from %s and %s:\n' "${logs[@]}"
    grep -a -h -A3 "panicked at" "${logs[@]}" | cut -c-500
fi
exit "$status"
