#!/bin/bash
# migrate.sh MGRP [ROOT]: moves three monitors from ceph-mon to mgrp and back while RBD, CephFS and RADOS clients write. No client may see
# an error or a wrong checksum, no other daemon may restart, and keys, options and maps must be equal. ROOT is another release's chroot.
. "$(dirname "$0")/migration.sh"
export patience=240

# Service tickets expire during the test, so daemons and clients must renew them with the converted keys.
MONS=3 MGR_MODULES=crash cluster $((32000 + RANDOM % 90 * 6)) 2 'auth_service_ticket_ttl = 60' 'mds_beacon_grace = 600' \
  'mon_mgr_beacon_grace = 600' 'osd_pool_default_pg_num = 2' 'mon_client_hunt_interval_max_multiple = 1' \
  'ms_max_backoff = 1' 'paxos_propose_interval = 0.2'
for pool in rbd ec shrinking; do ceph osd pool create "$pool"; done
rbd pool init
ceph config set osd/class:ssd osd_max_backfills 3
ceph config-key set 'a key/with +%' value
ceph auth get-or-create client.reader mon 'allow r' osd 'allow r pool=rbd' > /dev/null
ceph health mute TEST_CHECK --sticky
soon says up:active ceph mds stat
/usr/bin/python3 -c 'import cephfs
with cephfs.LibCephFS(conffile="") as mount: mount.mkdirs(b"/volume/files", 0o755)'

/usr/bin/python3 "$assets/work/work.py" "$CEPH_CONF" stop /volume/files > worked 2> work.out &
worker=$!

# Waits until the clients have written, and have made and purged a snapshot, which needs the monitors.
await_progress() {
  local before
  before=$(snapshot_sequence)
  soon is_past $((before + 8))
}
snapshot_sequence() { ceph osd pool ls detail -f json | query '[pool["snap_seq"] for pool in data if pool["pool_name"] == "rbd"][0]'; }
is_past() { [ "$(snapshot_sequence)" -gt "$1" ]; }
query() { /usr/bin/python3 -c "import json, sys; data = json.load(sys.stdin); print($1)"; }

# The clients change the OSD map all the time, so it is compared at a fixed epoch.
state() {
  ceph auth ls -f json | query 'json.dumps(data, sort_keys=True)' | sha256sum
  ceph config dump -f json | query 'sorted((row["section"], row.get("mask", ""), row["name"], row["value"]) for row in data)'
  ceph config-key get 'a key/with +%'
  ceph osd getmap "$1" | sha256sum
  ceph osd getcrushmap -o crush && crushtool -d crush
  ceph osd dump -f json | query 'sorted(data), [(osd["osd"], osd["up_from"]) for osd in data["osds"]]'
  ceph osd pool ls detail -f json | query 'sorted(data[0].keys() - {"read_balance"})' # mgrp does not compute this score.
  ceph osd crush dump -f json | query 'json.dumps(data, sort_keys=True)'
  ceph fs dump -f json | query 'sorted(data), sorted(data["filesystems"][0]["mdsmap"]), data["filesystems"][0]["mdsmap"]["up"]'
  ceph mgr dump -f json | query 'sorted(data), data["active_gid"]'
  ceph mon dump -f json | query 'data["min_mon_release"], [(mon["name"], mon["public_addrs"]) for mon in data["mons"]]'
  ceph osd metadata -f json | query 'json.dumps(data, sort_keys=True)'
  ceph health -f json | query '[mute["code"] for mute in data["mutes"]]'
  cat osd.?.pid mds.m.pid mgr.x.pid
} 2> /dev/null

# move import|export
move() {
  local epoch id name
  epoch=$(ceph osd stat -f json | query 'data["epoch"]')
  state "$epoch" > before
  id=$(new_global_id)

  # The leader stops last, so it has every change, and often one more that it could not commit.
  for name in c b a; do
    stop "mon.$name"
    mv "mon.$name" "mon.$name.$1"
  done
  if [ "$1" = import ]; then
    "$mgrp" mon import --from mon.a.import --data mon.a
  else
    "$mgrp" mon export --data mon.a.export --to mon.a
  fi
  for name in b c; do
    cp -a mon.a "mon.$name"
    "$mgrp" mon retire --data "mon.$name.$1" --replaced-by "mon.$name"
  done
  for name in a b c; do
    if [ "$1" = import ]; then start_mgrp_monitor "$name"; else ceph-mon -i "$name"; fi
  done

  soon says 'quorum a,b,c' ceph -s
  [ "$(new_global_id)" -gt "$id" ]
  await_progress
  state "$epoch" | diff before -
  rados -p shrinking put "after-$1" ceph.conf
  rados -p shrinking get "after-$1" - | cmp - ceph.conf
}

await_progress
soon says 'can be imported' "$mgrp" mon import --check -c ceph.conf
step "to mgrp"
move import
says mgrp_version ceph mon metadata
says 'already runs mgrp' fails "$mgrp" mon import --check -c ceph.conf
ceph osd pool create made-on-mgrp
ceph auth get-or-create client.made-on-mgrp mon 'allow r' > /dev/null
timeout 120 rados -p made-on-mgrp put object ceph.conf
soon fails says creating ceph osd pool ls detail

step "back to ceph-mon"
move export
fails says mgrp_version ceph mon metadata
ceph osd pool create made-on-ceph
timeout 120 rados -p made-on-ceph put object ceph.conf

touch stop
wait "$worker"
step "$(cat worked)"
says '"wrong": \[\]' cat worked
fails grep -m 3 'expected crc' ./osd.*.log
