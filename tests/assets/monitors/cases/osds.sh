# shellcheck shell=bash
steps() {
  shows '^osd.1 up +in' osd info 1
  refused 22 osd info 99
  refused 22 osd tree up down
  refused 16 osd rm 0
  refused 16 osd setmaxosd 1
  refused 22 osd reweight 0 1.5
  refused 2 osd map nowhere object
  ceph osd pause
  shows pauserd,pausewr osd dump
  ceph osd unpause
}
check 'osd: info and invalid arguments'

steps() {
  ceph osd add-noout default
  ceph osd set-group noin,nodown all
  soon shows 'osd.2 has flags nodown,noin.*default has flags noout' health detail
  ceph osd unset-group noin,nodown all
  ceph osd rm-noout default
  refused 22 osd rm-noup 1234567
  soon lacks OSD_FLAGS health detail
}
check 'osd: group flags'

steps() {
  uuid=$(< /proc/sys/kernel/random/uuid)
  for file in first second; do printf '{"cephx_secret": "%s"}' "$(ceph-authtool --gen-print-key)" > "$file"; done
  refused 22 osd create "$uuid" 0
  shows '^3$' osd new "$uuid" -i first
  shows '^3$' osd create "$uuid"
  shows '^3$' osd create "$uuid" 3
  refused 17 osd create "$uuid" 0
  refused 17 osd create "$uuid" 7
  refused 17 osd new "$uuid" -i second
  ceph osd destroy 3 --yes-i-really-mean-it
  refused 2 auth get osd.3
  ceph osd new "$uuid" 3 -i second
  ceph osd purge-new 3 --yes-i-really-mean-it
  lacks 3 osd ls
}
check 'osd: create, destroy and purge'

steps() {
  ceph osd set-nearfull-ratio 0.93
  soon shows OSD_OUT_OF_ORDER_FULL health detail
  ceph osd set-nearfull-ratio 0.85
  refused 22 osd pg-temp 2.0 0 1 2
  refused 2 pg repeer 99.0
  soon shows 'pgs: +[0-9]+ active\+clean;' pg stat
  since=$(ceph pg 2.0 query | grep -m 1 -o '"same_interval_since": [0-9]*,' || true)
  ceph pg repeer 2.0
  soon lacks "$since" pg 2.0 query
  refused 1 osd force-create-pg 2.0
}
check 'pg: ratios and repeer'

steps() {
  soon shows hostname mds metadata 0
  pools meta data
  coded coded
  refused 22 fs add_data_pool cephfs coded
  refused 1 fs set cephfs inline_data true
  refused 22 fs new cephfs meta data
  refused 16 osd tier add data fsdata
  ceph fs required_client_features cephfs add reply_encoding
  shows '9=reply_encoding' fs get cephfs
  ceph fs required_client_features cephfs rm 9
  refused 16 fs compat cephfs add_incompat 63 later
  ceph fs new second meta data
  ceph fs compat second add_incompat 63 later
  shows '63=later' fs get second
  refused 22 fs mirror peer_add second one client.far@away copy
  ceph fs mirror enable second
  ceph fs mirror peer_add second one client.far@away copy
  shows '"cluster_name":"away"' fs get second -f json
  ceph fs mirror peer_remove second one
  lacks away fs get second -f json
  ceph fs rm second --yes-i-really-mean-it
}
check 'fs: pools, features and mirroring'

steps() {
  ceph fs set cephfs max_mds 2
  ceph fs set cephfs down false
  kept=$(ceph fs get cephfs -f json)
  ceph fs set cephfs max_mds 1
  [[ $kept == *'"max_mds":2,'* ]]
}
check 'fs: down false on a file system that is up' 'Ceph 16.2 resets max_mds, 20.2 does not'
