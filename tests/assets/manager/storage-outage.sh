#!/bin/bash
# storage-outage.sh MGRP SECONDS [ROOT]: a manager starts while all OSDs are down, and they return after that many seconds (at least
# 150). Every module must recover without a command. Uses the Ceph of a chroot, or this machine's; schedules in minutes need 18.2.
if [ "${3:-/}" != / ]; then
  # shellcheck disable=SC2016
  exec unshare --mount bash -ec '
    mount --bind "$(dirname "$(realpath "$(command -v dotnet)")")" /mnt
    mount --bind "$3/usr" /usr
    DOTNET_ROOT=/mnt PATH=/mnt:/usr/sbin:/usr/bin exec "$0" "$1" "$2"' "$0" "$@"
fi
. "$(dirname "$0")/common.sh"
outage=$2
problems=0 # Counted instead of ending the script, so that one long run shows them all.

problem() { echo "PROBLEM after $SECONDS s: $1"; problems=$((problems + 1)); }
ceph() { timeout 60 ceph -c "$CEPH_CONF" "$@"; }
troubled_modules() { ceph module ls -f json | python3 "$assets/manager/troubled_modules.py"; }
snapshots() { ceph fs snap-schedule status / -f json | grep -oP '"created_count": \K\d+'; }
has_more_snapshots() { [ "$(snapshots)" -gt "$1" ]; }

step "a file system with a snapshot every minute, and an RBD pool"
BLUESTORE=0 NO_MGR=1 cluster 31820 2 'osd_op_queue = wpq'
first_plugins=$work/plugins
mkdir "$first_plugins"
cp -r "$assets/modules/greeter_py" "$first_plugins"
ceph config set mgr mgr/snap_schedule/allow_m_granularity true --force
for module in snap_schedule mirroring; do ceph mgr module enable "$module" --force; done
manager y
active y
ceph osd pool create rbd 8
rbd -c "$CEPH_CONF" pool init
soon ceph fs subvolume create cephfs before
soon ceph fs snapshot mirror enable cephfs
soon ceph fs snap-schedule add / 1m
soon has_more_snapshots 0

step "the manager starts while all OSDs are down"
for daemon in mgr.y osd.0 osd.1; do stop "$daemon"; done
ceph osd down 0 1
began=$SECONDS
manager y
soon says 'snap_schedule' troubled_modules

step "an unrelated module starts"
enabled=$SECONDS
ceph mgr module enable greeter_py --force
soon says hello ceph greet py
echo "It took $((SECONDS - enabled)) s."
[ $((SECONDS - enabled)) -le 20 ] || problem "that is too slow"

step "no module fails, and health names those that wait"
while [ $((SECONDS - began)) -lt "$outage" ]; do
  troubled_modules > troubled
  fails grep ' failed' troubled || problem "a module has failed"
  if [ $((SECONDS - began)) -gt 120 ]; then
    ceph health detail > checks
    while read -r module _; do grep -q "Module '$module'" checks || problem "health does not name $module"; done < troubled
  fi
  sleep 10
done
cat troubled checks

step "the OSDs start"
for id in 0 1; do ceph-osd -c "$CEPH_CONF" -i "$id" -k "osd.$id/keyring" 2> /dev/null; done
for pool in fsmeta fsdata rbd; do soon timeout 60 rados -c "$CEPH_CONF" -p "$pool" ls; done
returned=$SECONDS

step "every module works"
soon says '^$' troubled_modules
echo "All modules ran after $((SECONDS - returned)) s."
for command in 'fs snap-schedule list /' 'fs snapshot mirror peer_list cephfs' 'fs subvolume create cephfs after' 'rbd task list' \
  'rbd trash purge schedule status' 'balancer status' 'crash ls' 'device check-health' 'nfs cluster ls' 'osd pool autoscale-status' \
  'osd status' 'progress' 'telemetry status'; do
  # shellcheck disable=SC2086
  soon ceph $command
  echo "'$command' worked after $((SECONDS - returned)) s."
done
[ $((SECONDS - returned)) -le 90 ] || problem "the recovery was too slow"

step "the next snapshot is taken"
patience=70 soon has_more_snapshots "$(snapshots)"
echo "It was taken after $((SECONDS - returned)) s."
ceph health detail > checks
fails grep MGR_MODULE checks || problem "health still names a module"
[ "$problems" = 0 ]
