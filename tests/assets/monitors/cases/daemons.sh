# shellcheck shell=bash
steps() {
  ceph tell osd.0 injectargs -- --osd_op_history_duration 123
  shows 123 tell osd.0 config get osd_op_history_duration
  ceph tell mon.a injectargs -- --mon_pg_warn_min_objects 3K --mon-data-size-warn=20Gi
  shows '"3000"' daemon mon.a config get mon_pg_warn_min_objects
  shows '"21474836480"' daemon mon.a config get mon_data_size_warn
  shows '"10000"' daemon mon.b config get mon_pg_warn_min_objects
  refused 22 tell mon.a injectargs -- --mon_data_size_warn 10F
}
check 'test_mon_injectargs test_mon_injectargs_SI test_mon_injectargs_IEC'

steps() {
  shows version daemon mon.a version
  shows '"success"' daemon mon.a config set debug_ms 0/1
  shows '"debug_ms": "0/1"' daemon mon.a config show
  shows '"override": "0/1"' daemon mon.a config diff
  ceph daemon mon.a config unset debug_ms
  shows '"num_sessions"' daemon mon.a perf dump
  shows '"num_ops"' daemon mon.a ops
}
check test_daemon_sh

steps() {
  pools kept
  ceph tell 'mon.*' injectargs -- --no-mon-allow-pool-delete --mon_debug_deprecated_as_obsolete
  refused 1 osd pool rm kept kept --yes-i-really-really-mean-it
  refused 95 config-key list
  ceph tell 'mon.*' injectargs -- --mon-allow-pool-delete --no-mon-debug-deprecated-as-obsolete
  drop kept
}
check 'TEST_no_pool_delete test_mon_deprecated_commands'

steps() {
  ceph tell mon.b sessions
  soon shows "DBG.*cmd='sessions'" log last 500 debug audit
  ceph osd out 0
  ceph osd in 0
  soon grep 'client.admin marked osd.0 out, while it was still marked up' a.cluster.log
}
check 'test_mon_tell TEST_cluster_log'

steps() { shows 'config diff get.*sync_force' tell mon.a help; }
check test_mon_tell_help_command

steps() {
  shows mon_status ping mon.c
  fails ceph ping mon.nobody
  ceph daemon mon.c quorum exit
  soon shows MON_DOWN health detail
  ceph daemon mon.c quorum enter
  soon shows 'quorum a,b,c' -s
}
check 'test_mon_ping test_ping_py'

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
check test_mon_mon

steps() {
  shows 'required: \[kraken,luminous' mon feature ls
  ceph mon set-weight b 7
  shows '"weight":7' mon dump -f json
  ceph mon set-weight b 0
}
check 'TEST_mon_features test_mon_priority_and_weight'

steps() {
  shows '<stats><stats><total_bytes>' df -f xml
  soon shows '<df><nodes><item><id>0' osd df -f xml
  shows '"osdmap".*"crushmap".*"num_pg_by_state"' report
  shows '"mon"' node ls
  shows 'OSD +HOST +NETWORK' osd numa-status
  soon shows '^[1-9]' osd last-stat-seq 0
  lacks 'osd\.1' osd df tree osd.0
}
check 'test_mon_misc TEST_osd_df'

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
check "test_osd_tell_help_command test_mds_tell_help_command test_mgr_tell test_osd_bench test_osd_compact test_admin_heap_profiler \
test_osd_negative_filestore_merge_threshold test_mds_tell test_mgr_devices"

steps() {
  ceph config set osd osd_max_backfills 2
  version=$(ceph config log 1 | awk 'NR == 1 { print $2 }')
  ceph config set osd.1 osd_max_backfills 3
  soon shows '^3$' config show osd.1 osd_max_backfills
  shows '^2$' config get osd.0 osd_max_backfills
  refused 22 config set osd osd_max_backfills many
  ceph config reset "$version"
  shows '^2$' config get osd.1 osd_max_backfills
  shows 'Maximum: 10' config help osd_pool_default_size
  soon shows 'Balancer mode' config help mgr/balancer/mode
  shows mgr/balancer/mode config ls
}
check 'test_config_sh TEST_config_history'

steps() {
  ceph osd set noin
  soon shows OSDMAP_FLAGS health detail
  ceph health mute OSDMAP_FLAGS
  shows 'muted: OSDMAP_FLAGS' health
  ceph osd unset noin
  soon lacks OSDMAP_FLAGS health
}
check TEST_mute

steps() {
  now=$(date -u +%FT%T.000000Z)
  printf '{"crash_id": "%s_1", "timestamp": "%s", "entity_name": "osd.0"}' "$now" "$now" > crash
  soon ceph crash post -i crash
  shows osd.0 crash ls-new
  ceph crash archive-all
  lacks osd.0 crash ls-new
}
check TEST_crash
