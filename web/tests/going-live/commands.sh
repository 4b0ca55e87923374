# shellcheck shell=bash
# What the page's commands need on a machine without systemd, registries and a person. Sourced, not run.

sudo() {
  if [[ $1 == -u ]]; then runuser -u "$2" -- "${@:3}"; else "$@"; fi
}

# The test edits the files after the block.
sudoedit() { ls "$@" >/dev/null; }

earlybirdctl() { command earlybirdctl --yes "$@"; }

# The other packages are installed already, so only the database server's first start is left to do for them.
apt() {
  dpkg --install "$2"
  pg_createcluster --start "$(find /usr/lib/postgresql -maxdepth 1 -printf '%P\n' | sort -V | tail -1)" main
}

# Starts each named unit's command as the unit's user, or stops it. The command locks its process id's file while it runs.
systemctl() {
  local name unit command
  for name in "$@"; do
    unit=/lib/systemd/system/$name.service
    [[ -e $unit ]] || continue
    if [[ $1 == stop ]]; then
      kill "$(<"/run/$name.pid")"
      flock "/run/$name.pid" true
      continue
    fi
    read -ra command < <(sed -n 's/^ExecStart=//p' "$unit")
    (cd / && exec 9>"/run/$name.pid" && flock 9 && echo "$BASHPID" >&9 && exec runuser -u "$(sed -n 's/^User=//p' "$unit")" -- "${command[@]}") >"/var/log/$name.log" 2>&1 &
  done
}
