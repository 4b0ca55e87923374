#!/usr/bin/env bash
# Prints the folder of java and javac, after installing a JDK if there is none of version 17 or later.
set -euo pipefail
# shellcheck source=scripts/lib/packages.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib/packages.sh"

find_jdk() {
  local javac
  # Homebrew does not put its JDK on the PATH.
  for javac in "${JAVA_HOME:+$JAVA_HOME/bin/javac}" "$(command -v javac)" "$(brew --prefix openjdk 2>/dev/null)/bin/javac"; do
    if [[ -x $javac && $("$javac" -version 2>&1) =~ javac\ ([0-9]+) ]] && ((BASH_REMATCH[1] >= 17)); then
      dirname "$javac"
      return 0
    fi
  done
  return 1
}

if find_jdk; then exit 0; fi

say "JDK 17 or later is not installed; installing it."
if ! { install_package default-jdk-headless java-latest-openjdk-devel openjdk && find_jdk; }; then
  say "Could not install JDK 17 or later. Install it, set JAVA_HOME, and run this again."
  exit 1
fi
