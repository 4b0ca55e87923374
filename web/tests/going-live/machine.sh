#!/usr/bin/env bash
# Runs a command as root of a throwaway copy of this machine, which has only loopback: machine.sh FOLDER COMMAND...
# The caller provides new mount, network and process namespaces. Changes to the system end with them.
set -euo pipefail

[[ $$ == 1 ]] || { echo "$0 must be the first process of new namespaces" >&2; exit 2; }
layers=$1/layers
shift
mkdir "$layers"
mount -t tmpfs tmpfs "$layers"
for folder in etc usr var; do
  mkdir "$layers/$folder" "$layers/$folder.work"
  mount -t overlay overlay -o "lowerdir=/$folder,upperdir=$layers/$folder,workdir=$layers/$folder.work" "/$folder"
done
mount -t tmpfs -o mode=755 tmpfs /run
rm -rf /etc/postgresql/* /etc/earlybird /var/lib/caddy/.local
mount -t tmpfs tmpfs /var/lib/postgresql
install -d -o postgres -g postgres /run/postgresql /var/lib/postgresql /var/backups/bucket
ip link set lo up
# The unit of Caddy gives it this right.
echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
echo "127.0.0.1 localhost tickets.example.com seats.example.com office.example.com" >/etc/hosts
exec "$@"
