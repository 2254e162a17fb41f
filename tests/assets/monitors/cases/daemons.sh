# shellcheck shell=bash
steps() {
  [ "$(ceph tell mon.a injectargs -- --mon_data_avail_warn 1)" = '{}' ]
  ceph tell osd.0 injectargs -- --osd_op_history_duration 123
  shows 123 tell osd.0 config get osd_op_history_duration
  ceph tell mon.a injectargs -- --mon_pg_warn_min_objects 3K --mon-data-size-warn=20Gi
  shows '"3000"' daemon mon.a config get mon_pg_warn_min_objects
  shows '"21474836480"' daemon mon.a config get mon_data_size_warn
  shows '"10000"' daemon mon.b config get mon_pg_warn_min_objects
  refused 22 tell mon.a injectargs -- --mon_data_size_warn 10F
}
check 'daemon: injectargs'

steps() {
  shows version daemon mon.a version
  shows '"success"' daemon mon.a config set debug_ms 13
  shows '"13/13"' daemon mon.a config get debug_ms
  shows '"success"' daemon mon.a config set debug_ms 0/1
  shows '"debug_ms": "0/1"' daemon mon.a config show
  shows '"override": "0/1"' daemon mon.a config diff
  ceph daemon mon.a config unset debug_ms
  shows '"num_sessions"' daemon mon.a perf dump
  shows '"num_ops"' daemon mon.a ops
}
check 'daemon: admin socket'

steps() {
  pools kept
  ceph tell 'mon.*' injectargs -- --no-mon-allow-pool-delete --mon_debug_deprecated_as_obsolete
  refused 1 osd pool rm kept kept --yes-i-really-really-mean-it
  refused 95 config-key list
  ceph tell 'mon.*' injectargs -- --mon-allow-pool-delete --no-mon-debug-deprecated-as-obsolete
  drop kept
}
check 'daemon: pool deletion and deprecated commands'

steps() {
  ceph tell mon.b sessions
  soon shows "\\[DBG\\] [^[:cntrl:]]*cmd='sessions' args=\\[\\]: dispatch" log last 500 debug audit
  ceph osd out 0
  ceph osd in 0
  soon grep 'client.admin marked osd.0 out, while it was still marked up' a.cluster.log
}
check 'daemon: audit and cluster log'

steps() { shows 'config diff get.*sync_force' tell mon.a help; }
check 'daemon: tell help'

steps() {
  fails ceph ping mon.nobody
  for id in a c; do # The leader and a peon.
    soon shows mon_status ping "mon.$id" # The ping of librados 16.2.15 can crash or hang, with ceph-mon too.
    ceph daemon "mon.$id" quorum exit
    lacks "\"quorum_names\":\\[[^]]*\"$id\"" quorum_status -f json # The first reply, without a retry.
    soon shows MON_DOWN health detail
    ceph daemon "mon.$id" quorum enter
    soon shows 'quorum a,b,c' -s
  done
}
check 'daemon: ping and quorum exit'

steps() {
  ceph mon feature set kraken --yes-i-really-mean-it
  fails ceph mon feature set nothing --yes-i-really-mean-it
  refused 22 mon add disallowed_leader a
  ceph mon set election_strategy disallow
  ceph mon add disallowed_leader a
  soon shows 'leader 1 b' mon stat
  ceph mon set election_strategy connectivity
  ceph mon rm disallowed_leader a
  ceph mon set election_strategy classic
}
check 'mon: election strategies'

steps() {
  shows 'required: \[kraken,luminous' mon feature ls
  ceph mon set-weight b 7
  shows '"weight":7' mon dump -f json
  ceph mon set-weight b 0
}
check 'mon: features and weights'

steps() {
  shows '<stats><stats><total_bytes>' df -f xml
  soon shows '<df><nodes><item><id>0' osd df -f xml
  shows '"osdmap".*"crushmap".*"num_pg_by_state"' report
  shows '"cluster_fingerprint".*"commit".*"osdmap_clean_epochs".*"osd_sum_by_class".*"paxos"' report
  shows '"device_ids".*"device_paths".*"devices"' mon metadata a
  shows '"mon"' node ls
  shows 'OSD +HOST +NETWORK' osd numa-status
  soon shows '^[1-9]' osd last-stat-seq 0
  lacks 'osd\.1' osd df tree osd.0
}
check 'mon: xml output and report'

steps() {
  for daemon in osd.0 mds.m mgr; do soon shows 'config show' tell "$daemon" help; done
  shows bytes_written tell osd.0 bench 4096 4096
  refused 22 tell osd.0 bench 1 2000000000
  shows elapsed tell osd.0 compact
  ceph tell osd.0 heap stats || refused 95 tell osd.0 heap stats # Without tcmalloc.
  ceph tell osd.0 config set filestore_merge_threshold -- -1
  ceph tell mds.m session ls
  refused 2 device info none
}
check 'daemon: tell osd, mds and mgr'

steps() {
  ceph config set osd osd_max_backfills 2
  version=$(ceph config log 1 | awk 'NR == 1 { print $2 }')
  ceph config set osd.1 osd_max_backfills 3
  soon shows '^3$' config show osd.1 osd_max_backfills
  shows '^2$' config get osd.0 osd_max_backfills
  refused 22 config set osd osd_max_backfills many
  ceph config reset "$version"
  shows '^2$' config get osd.1 osd_max_backfills
  ceph config set osd.2 debug_asok 4
  shows 'debug_asok +4/4' config dump
  ceph config rm osd.2 debug_asok
  shows 'Maximum: 10' config help osd_pool_default_size
  soon shows 'Balancer mode' config help mgr/balancer/mode
  shows mgr/balancer/mode config ls
}
check 'config: set, history and help'

steps() {
  ceph osd set noin
  soon shows OSDMAP_FLAGS health detail
  ceph health mute OSDMAP_FLAGS
  shows 'muted: OSDMAP_FLAGS' health
  ceph osd unset noin
  soon lacks OSDMAP_FLAGS health
}
check 'health: mute'

steps() {
  now=$(date -u +%FT%T.000000Z)
  printf '{"crash_id": "%s_1", "timestamp": "%s", "entity_name": "osd.0"}' "$now" "$now" > crash
  soon ceph crash post -i crash
  shows osd.0 crash ls-new
  ceph crash archive-all
  lacks osd.0 crash ls-new
}
check 'mgr: crash'

steps() {
  ceph config set 'osd.0 ' osd_max_scrubs 4
  shows '^4$' config get osd.0 osd_max_scrubs
  ceph config rm 'osd.0 ' osd_max_scrubs
  lacks osd_max_scrubs config dump
}
check 'config: blanks around a target' 'Ceph 16.2 keeps them, 20.2 does not'
