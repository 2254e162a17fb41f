# shellcheck shell=bash
steps() {
  pools one
  shows 'already exists' osd pool create one 4
  refused 22 osd pool create one 4 4 erasure
  refused 2 osd pool create two 4 4 replicated nosuch
  refused 34 osd pool create huge 4096
  ceph osd pool rename one two
  refused 1 osd pool rm two
  refused 22 osd pool application enable two ''
  ceph osd pool application enable two rgw
  refused 1 osd pool application enable two rbd
  ceph osd pool application set two rgw zone north
  shows '^north$' osd pool application get two rgw zone
  coded coded
  refused 22 osd pool set coded allow_ec_overwrites true # Not on BlueStore.
}
check 'pool: create, rename and applications'

steps() {
  pools one
  coded coded
  ceph osd pool set one csum_type xxhash64
  shows '^csum_type: xxhash64$' osd pool get one csum_type
  ceph osd pool set one recovery_priority -5
  for wrong in 'recovery_priority 11' 'target_size_ratio -3' 'compression_required_ratio 1.1' 'size 11'; do
    # shellcheck disable=SC2086
    refused 22 osd pool set one $wrong
  done
  ceph osd pool set one nosizechange 1
  refused 1 osd pool set one min_size 2
  refused 22 osd pool set coded min_size 1
  ceph osd pool set one noscrub 1
  soon shows 'Some pool\(s\) have the noscrub flag' -s
  shows 'Pool one has noscrub flag' report
}
check 'pool: set and get'

steps() {
  for wrong in k=1 crush-failure-domain=nosuch ruleset-failure-domain=host; do refused 22 osd erasure-code-profile set bad "$wrong"; done
  ceph osd erasure-code-profile set layered plugin=lrc mapping=DD_ 'layers=[["DDc",""]]' crush-failure-domain=osd
  refused 1 osd erasure-code-profile set layered k=3 m=1
  shows '<profile>layered</profile>' osd erasure-code-profile ls -f xml
  ceph osd pool create layered 4 4 erasure layered
  shows '^size: 3$' osd pool get layered size
  refused 16 osd erasure-code-profile rm layered
}
check 'pool: erasure code profiles'

steps() {
  pools small
  ceph osd pool set-quota small max_bytes 10K
  soon shows '10 KiB' osd pool get-quota small
  head -c 16K /dev/zero | rados -p small put first -
  soon shows '"name":"small"[^}]*"stored":16384[^}]*"objects":1,' df -f json
  soon shows full_quota osd dump
  shows '\[WRN\] POOL_FULL' health detail
  fails timeout 3 rados -p small put second ceph.conf
  ceph osd pool set-quota small max_bytes 0
  timeout 120 rados -p small put second ceph.conf
}
check 'pool: quota'

steps() {
  pools once
  ceph osd pool mksnap once whole
  ceph osd pool rmsnap once whole
  rbd --rbd_validate_pool=false create -s 8 once/image
  fails rbd snap create once/image@one
}
check 'pool: snapshot modes'

steps() {
  pools breathing
  ceph config set mgr target_max_misplaced_ratio 1
  rados -p breathing put object ceph.conf
  for groups in 5 3; do
    ceph osd pool set breathing pg_num "$groups"
    soon shows "^pg_num: $groups$" osd pool get breathing pg_num
  done
  rados -p breathing get object - | cmp - ceph.conf
}
check 'pool: PG split and merge'
