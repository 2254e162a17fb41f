#!/bin/bash
# life.sh MGRP MINUTES ROOT...: images, files on two active servers, S3 and erasure coding on three monitors of ours, for so long with this
# machine's Ceph and then with that of each chroot. Meanwhile groups split and merge, and OSDs and monitors are killed and replaced.
# The bundled modules are in use, and no live heap may grow. The managers fail over, except with the last release. MINUTES is at least 10.
# It needs dotnet, node, python3-boto3, and radosgw here and in the chroots.
. "$(dirname "$0")/../manager/common.sh"
. "$assets/leaks/steps.sh"
stand_in ceph-mon
MONS=3 NO_MGR=1 NO_MDS=1 cluster 31720 0 'bluestore_block_size = 8G' 'osd_memory_target = 1G' 'target_max_misplaced_ratio = 1' \
  'osd_pool_default_pg_num = 2' 'osd_op_queue = wpq' 'osd_recovery_sleep_hdd = 0' 'osd_snap_trim_sleep_hdd = 0' 'osd_delete_sleep_hdd = 0' \
  'mon_warn_older_version_delay = 0' \
  'osd_max_backfills = 8' 'mds_beacon_grace = 90' 'rgw_frontends = beast endpoint=127.0.0.1:31730' "mon_cluster_log_file = $work/\$id.cluster.log"
sed -i 's/= memstore$/= bluestore/' ceph.conf
# An MDS that has just started can take a dentry with a recent snapshot for corrupt, also under ceph-mon.
sed -i '/^\[mds\]$/a mds_abort_on_newly_corrupt_dentry = false\nmds_go_bad_corrupt_dentry = false' ceph.conf
root=/ patience=600
probed_managers

# start DAEMON
start() {
  local program=ceph-${1%.*}
  [ "$1" != client.s3 ] || program=radosgw
  local command=(of "$root" "$program" -n "$1" -k "$work/$1/keyring")
  if [ "$program" = ceph-mds ]; then
    # An MDS restarts itself when it leaves the map. Only in the foreground does it keep its PID.
    "${command[@]}" -f 2>> "$1.out" &
  else
    "${command[@]}" 2>> "$1.out"
  fi
}
key() { mkdir "$1" && ceph auth get-or-create "$@" > "$1/keyring"; }
crash() { stop "$1" KILL; }
settled() { soon says 'quorum a,b,c.*2/2 daemons up.*4 osds: 4 up[^;]*data:.*pgs: +[0-9]+ active\+clean($|[[:space:]]+io)' ceph -s; }

# As systemd stops a daemon. One of Ceph's that hangs in its shutdown shows its last words.
retire() {
  local pid
  pid=$(< "$1.pid")
  kill "$pid"
  if ! timeout 90 tail --pid "$pid" -f /dev/null && ! gone "$pid"; then
    step "$1 does not end: $(tail -n 25 "$1.log")"
    kill -KILL "$pid"
    soon gone "$pid"
  fi
}

new_osd() {
  local uuid
  uuid=$(< /proc/sys/kernel/random/uuid)
  ceph osd new "$uuid" "$1"
  key "osd.$1" mon 'profile osd' mgr 'profile osd' osd 'allow *'
  of "$root" ceph-osd -i "$1" --mkfs --osd-uuid "$uuid" -k "osd.$1/keyring" 2>> "osd.$1.out"
  start "osd.$1"
}

# trouble ROUND
trouble() {
  local osd=$(($1 % 4)) names=(a b c) groups=$(($1 % 2 ? 4 : 6))
  local mon=${names[$1 % 3]}
  step "round $1: mon.$mon, osd.$osd, $groups groups"
  ceph osd pool set shrinking pg_num "$groups"
  crash "mon.$mon"
  crash "osd.$osd"
  soon says '3 up' ceph osd stat
  if (($1 % 2)); then
    start "osd.$osd"
  else
    rm -r "mon.$mon" "osd.$osd"
    ceph-mon --mkfs -i "$mon" --monmap monmap --keyring keyring
    ceph osd purge "$osd" --yes-i-really-mean-it
    new_osd "$osd"
  fi
  ceph-mon -i "$mon"
  soon says "pg_num: $groups$" ceph osd pool get shrinking pg_num
  settled
  # A dead MDS without a replacement still counts as up.
  soon fails says laggy ceph fs dump
}

upgrade() {
  read -r _ _ version _ release _ < <(of "$root" ceph --version)
  step "to $version"
  for osd in 0 1 2 3; do
    fails ceph osd require-osd-release "$release"
    stop "osd.$osd"
    start "osd.$osd"
    soon says "$version" ceph osd metadata "$osd"
    settled
    [ "$osd" = 3 ] || soon says "DAEMON_OLD_VERSION.* $((3 - osd)) running an older version.*osd.3" ceph health detail
  done
  ceph fs set cephfs allow_standby_replay false
  ceph fs set cephfs max_mds 1
  soon says 'cephfs:1 .*active. 2 up:standby' ceph mds stat
  for daemon in mds.{m,n,o} client.s3; do retire "$daemon"; done
  for daemon in mds.{m,n,o} client.s3; do start "$daemon"; done
  two_servers
  soon fails says DAEMON_OLD_VERSION ceph health detail
  soon says OSD_UPGRADE_FINISHED ceph health detail
  ceph osd require-osd-release "$release"
  says "require_osd_release $release" of "$root" ceph osd dump
  [ "$release" != tentacle ] || ceph osd pool set ec allow_ec_optimizations true
}

two_servers() {
  ceph fs set cephfs max_mds 2
  soon says '0=.=up:active,1=.=up:active' ceph mds stat
  ceph fs set cephfs allow_standby_replay true
  soon says standby-replay ceph mds stat
}

for osd in 0 1 2 3; do new_osd "$osd"; done
ceph osd pool create spare 1
for pool in rbd shrinking fsmeta fsdata; do ceph osd pool create "$pool" 4; done
ceph osd erasure-code-profile set small k=2 m=1 crush-failure-domain=osd
ceph osd pool create ec 4 4 erasure small
ceph osd pool set ec allow_ec_overwrites true
rbd pool init
ceph fs new cephfs fsmeta fsdata
for daemon in mds.{m,n,o}; do
  key "$daemon" mon 'profile mds' mgr 'profile mds' osd 'allow *' mds allow
  start "$daemon"
done
two_servers
key client.s3 mon 'allow rw' osd 'allow rwx' mgr 'allow rw'
radosgw-admin user create --uid work --display-name work --access-key work --secret work > /dev/null
start client.s3
settled

chores=(/usr/bin/python3 "$assets/work/chores.py")
"${chores[@]}" pin
/usr/bin/python3 "$assets/work/work.py" "$CEPH_CONF" stop /pinned/files > worked 2> work.out &
worker=$!
"${chores[@]}" s3 http://127.0.0.1:31730 stop &
gateway=$!
soon says '"path": "/pinned"' ceph tell mds.cephfs:1 get subtrees

round=0
roots=(/ "${@:3}")
for root in "${roots[@]}"; do
  until=$((SECONDS + 60 * $2))
  [ "$root" = / ] || upgrade
  failovers=$(($2 * 5 / 4))
  [ "$root" != "${roots[-1]}" ] || failovers=0
  look_for_leaks $((until - SECONDS)) "$failovers" &
  search=$!
  trouble $((round++))
  while [ $SECONDS -lt $until ]; do trouble $((round++)); done
  wait "$search"
done
ceph mgr module disable volume_usage # Its librados is a client of 16.2, which a later step forbids.

touch stop
step "the clients read everything back"
soon gone "$worker"
soon gone "$gateway"
wait "$worker"
wait "$gateway"
step "$(cat worked)"
says '"wrong": \[\]' cat worked
fails grep -m 3 'expected crc' ./osd.*.log

step "the space of what is deleted is free again"
"${chores[@]}" delete
soon says '^rbd_info$' rados -p ec ls # RBD's note that the pool takes overwrites belongs to no image.
rados -p ec rm rbd_info
for pool in ec fsdata default.rgw.buckets.data; do soon says "\"name\":\"$pool\"[^}]*\"stored\":[0-9]{1,3}," ceph df -f json; done
soon fails says '"removed_snaps_queue":\[\{' ceph osd dump -f json

step "a group whose only copy is lost is made anew"
ceph osd pool create fragile 1 --size 1
timeout 120 rados -p fragile put object ceph.conf
read -r group only < <(ceph osd map fragile object | sed -E 's/.* \(([0-9a-f.]+)\) -> .*p([0-9]+)\)$/\1 \2/')
crash "osd.$only"
soon ceph osd purge "$only" --yes-i-really-mean-it
rm -r "osd.$only"
new_osd "$only"
ceph osd force-create-pg "$group" --yes-i-really-mean-it
timeout 120 rados -p fragile put object ceph.conf
settled

[ "$root" != / ] || exit 0
step "another primary, now that the clients of 16.2 are gone"
soon of "$root" ceph osd set-require-min-compat-client reef
second=$(ceph pg map 1.0 | sed 's/.*,\(.*\)\]$/\1/')
of "$root" ceph osd pg-upmap-primary 1.0 "$second"
soon says "\"acting_primary\":$second" ceph pg ls-by-pool spare -f json
of "$root" rados -p spare put object ceph.conf
ceph osd rm-pg-upmap-primary 1.0
fails grep -m 3 'expected crc' ./osd.*.log
