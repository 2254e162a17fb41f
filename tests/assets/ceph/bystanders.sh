#!/bin/bash
# bystanders.sh: 'real-cluster.sh down' ends a cluster's daemons and nobody who has the number of one. Prints how each process ended.
# Needs root, to choose the numbers in a namespace of its own.
set -eu
[ $$ = 1 ] || exec unshare --pid --fork --kill-child --mount-proc bash "$0"
script=$(realpath "$(dirname "$0")/real-cluster.sh")
cluster=$(mktemp -d)
trap 'rm -r "$cluster"' EXIT
cd "$cluster"
mkfifo ready never
exec 3<> ready 4<> never

# daemon NAME [COMMAND]
daemon() {
  CEPH_CONF=$cluster/ceph.conf bash -c "${2:-:}; echo >&3; read -r -u 4" &
  echo $! > "$1.pid"
  read -r -u 3
}
bystander() { read -r -u 4 & }
ended() { wait "$2" && echo "$1: 0" || echo "$1: $(kill -l $?)"; }

daemon mds.m "trap '' TERM"
slow=$!
daemon osd.0
quick=$!
bystander
named=$!
echo $named > osd.1.pid # Left behind by a daemon that crashed.

bash "$script" down "$cluster" &
down=$!
ended 'quick daemon' $quick
# The script that waits starts processes too, and may be first.
until echo $((quick - 1)) > /proc/sys/kernel/ns_last_pid; bystander; [ $! = $quick ]; do kill -KILL $!; done
ended down $down
ended 'slow daemon' $slow
kill -USR1 $named $quick || true
ended 'named by an old file' $named
ended 'heir of a number' $quick
