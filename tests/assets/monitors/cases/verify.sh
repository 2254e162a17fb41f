# shellcheck shell=bash
# This file is read last, so its case also covers the epochs of all other cases.

has_newest_map() { shows "\"newest_map\": $(ceph osd dump | awk '$1 == "epoch" { print $2 }')," tell "osd.$1" status; }

# Waits until an OSD has applied the newest map and its log entries up to then have arrived.
caught_up() {
  soon has_newest_map "$1"
  ceph tell "osd.$1" cluster_log error "osd.$1 has caught up"
  soon grep "osd.$1 has caught up" a.cluster.log
}

steps() {
  for seconds in 3600 7200; do
    ceph osd blocklist add 192.0.2.1:0/1000 "$seconds"
    ceph osd blocklist range add 192.0.2.0/24 "$seconds"
  done
  ceph osd blocklist clear
  pools slow fast
  ceph osd tier add slow fast
  for kind in explicit_hash explicit_object bloom; do ceph osd pool set fast hit_set_type "$kind"; done
  ceph osd tier rm slow fast
  ceph osd crush class create flagged
  ceph osd set-group noout flagged
  ceph osd crush class rm flagged
  ceph osd primary-affinity 0 0.5
  ceph osd primary-affinity 0 1
  for id in 0 1 2; do caught_up "$id"; done
  fails grep 'failed to encode map' a.cluster.log
}
check 'osdmap: no OSD rejects the CRC of any epoch'
