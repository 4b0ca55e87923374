#!/usr/bin/env bash
# Runs fuzz targets one after another, and stops at the first failure: scripts/fuzz.sh MINUTES [TARGET...]
# Without a target it runs all. cargo-fuzz is installed beside the build when it is missing.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

VERSION=0.13.2
CARGO_TARGET_DIR=$(realpath -m "${CARGO_TARGET_DIR:-target/fuzz}")
export CARGO_TARGET_DIR
folder=$CARGO_TARGET_DIR/cargo-fuzz-$VERSION
program=$folder/bin/cargo-fuzz

minutes=${1:-}
if [[ ! $minutes =~ ^[1-9][0-9]{0,4}$ ]]; then
  say "MINUTES must be a whole number from 1 to 99999, not \"$minutes\"."
  exit 1
fi
shift

known=$(basename -s .rs tools/fuzz/targets/*.rs)
read -ra targets <<<"${*:-${known//$'\n'/ }}"
for target in "${targets[@]}"; do
  if ! grep -qxF -- "$target" <<<"$known"; then
    say "There is no fuzz target \"$target\". The targets are: ${known//$'\n'/ }"
    exit 1
  fi
done

if [ ! -x "$program" ]; then
  say "cargo-fuzz is not installed; installing it in $folder."
  cargo install --locked --debug --version "$VERSION" --root "$folder" cargo-fuzz
fi

# The folder's .cargo/config.toml has the profile.
cd tools/fuzz
for target in "${targets[@]}"; do
  say "Fuzzing $target for $minutes min."
  # Sanitizers need a nightly compiler. An input that takes a minute counts as a failure.
  "$program" run --fuzz-dir . --features libfuzzer --dev --sanitizer none "$target" -- \
    -max_total_time=$((minutes * 60)) -timeout=60 -print_final_stats=1
done
