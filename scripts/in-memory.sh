#!/usr/bin/env bash
# Runs a command with its temporary files in memory, where there is room for that: in-memory.sh COMMAND...
#
# Tests make some hundred databases, and on a disk that takes much of their time. They still sync, and no test can tell: what a killed process
# has written is in the system's cache either way. After a failure the files stay, for the logs among them.
set -uo pipefail

room_kib_min=$((6 * 1024 * 1024))
has_room() {
    [[ -z ${TMPDIR:-} && -w /dev/shm && -r /proc/meminfo ]] &&
        (($(df -Pk /dev/shm | awk 'NR == 2 { print $4 }') >= room_kib_min)) &&
        (($(awk '/^MemAvailable:/ { print $2 }' /proc/meminfo) >= room_kib_min))
}
has_room || exec "$@"

folder=$(mktemp -d /dev/shm/earlybird-XXXXXX) || exit
# PostgreSQL runs as another user.
chmod 1777 "$folder"
TMPDIR=$folder "$@" || {
    status=$?
    echo "The temporary files are kept in $folder, where they take memory until you remove them." >&2
    exit "$status"
}
rm -rf "$folder"
