# shellcheck shell=bash
tier() { ceph osd tier "$@"; }

steps() {
  pools slow fast other
  coded coded
  rados -p other put object ceph.conf
  soon shows '"name":"other"[^}]*"objects":1,' df -f json
  refused 39 osd tier add slow other
  refused 95 osd tier add slow coded
  ceph osd pool mksnap other whole
  refused 39 osd tier add slow other --force-nonempty
  tier add slow fast
  refused 22 osd tier add other fast
  refused 22 osd tier add fast other
  refused 22 osd pool mksnap fast whole
  for pool in slow fast; do refused 16 osd pool rm "$pool" "$pool" --yes-i-really-really-mean-it; done
  refused 1 osd tier cache-mode fast readonly
  tier cache-mode fast writeback
  soon shows CACHE_POOL_NO_HIT_SET health detail
  refused 22 osd tier cache-mode fast none
  refused 1 osd pool set fast pg_num 8
  tier set-overlay slow fast
  refused 16 osd tier rm slow fast
  tier rm-overlay slow
  tier rm slow fast
  shows incomplete_clones osd pool ls detail
}
check 'tier: add and remove'

steps() {
  pools slow fast
  refused 13 osd pool get fast hit_set_type
  tier add-cache slow fast 1000000
  shows 'target_bytes 1000000 hit_set bloom\{false_positive_probability: 0.05, target_size: 0, seed: 0\} 1200s x4' osd dump
  ceph osd pool set fast cache_target_dirty_ratio .25
  shows 'cache_target_dirty_ratio: 0.25' osd pool get fast all
  refused 34 osd pool set fast cache_target_full_ratio 1.1
  ceph osd pool set fast hit_set_type explicit_hash
  refused 22 osd pool set fast hit_set_fpp .01
  tier rm-overlay slow
  tier rm slow fast
}
check 'tier: settings'

steps() {
  pools slow fast
  tier add-cache slow fast 1000000000
  ceph osd pool set fast min_write_recency_for_promote 0
  echo before | rados -p slow put object -
  ceph osd pool mksnap slow early
  echo after | rados -p slow put object -
  says object rados -p fast ls
  ceph osd pool set fast target_max_objects 1
  tier cache-mode fast readproxy
  soon rados -p fast cache-flush-evict-all
  tier rm-overlay slow
  tier rm slow fast
  says after rados -p slow get object -
  says before rados -p slow -s early get object -
}
check 'tier: flush and evict'
