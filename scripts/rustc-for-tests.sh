#!/usr/bin/env bash
# Compiles one crate of the workspace for `make test`. Cargo calls it as RUSTC_WORKSPACE_WRAPPER.
set -euo pipefail

# A cargo profile has one opt-level for a library and its tests. Optimising test code takes longer than it saves, except for
# the engine's model and the placement's property tests. The last opt-level on the command line wins.
case " $* " in
  *" node/engine/tests/"* | *" cluster/src/lib.rs "*) ;;
  *" --test "* | *" --cfg test "* | *" node/examples/"*) set -- "$@" -C opt-level=0 ;;
esac

# Debug assertions also make the standard library check its own unsafe code, in every copy of a generic function. That
# slows the build and the programs. These flags keep only our assertions and the overflow checks.
set -- "$@" -C debug-assertions=off -C overflow-checks=on --cfg debug_assertions -A explicit_builtin_cfgs_in_flags

# Clippy lints the crate while it compiles it. `cargo clippy` would first check all dependencies a second time.
exec clippy-driver "$@"
