# shellcheck shell=bash
# crash HOURS: posts one of so long ago, and prints its id.
crash() {
  local time
  time=$(date -u -d "$1 hours ago" +%FT%T.%6NZ)
  jq -n --arg time "$time" '{crash_id: "\($time)_1", timestamp: $time, entity_name: "osd.0"}' | ceph crash post -i -
  echo "${time}_1"
}
insights() { ceph insights | jq -c "$1"; }

steps() {
  young=$(crash 0) middle=$(crash 50) old=$(crash 200)
  shows "$old.*$middle.*$young" crash ls
  shows '"timestamp"' crash info "$middle"
  shows '^3 crashes.*2 older than 1 days.*1 older than 7 days' crash stat
  ceph crash prune 5
  ceph crash rm "$young"
  says "^$middle$" jq -r '.[].crash_id' <(ceph crash ls -f json)
  ceph crash rm "$middle"
}
check 'test_info test_ls test_rm test_stat test_prune'

steps() {
  for key in config crashes crush_map df errors fs_map health manager_map mon_map mon_status osd_dump osd_metadata osd_tree pg_summary \
    service_map version; do
    says "\"$key\"" echo "${keys:=$(insights keys)}"
  done
  says '^\[0,0\]$' insights '[.crashes.summary, .errors | length]'
  id=$(crash 1)
  says '^\[1,0\]$' insights '[.crashes.summary, .errors | length]'
  ceph crash rm "$id"
}
check 'test_schema test_crash_history'

steps() {
  for hours in -7 0; do
    selftest insights_set_now_offset -- "$hours"
    selftest health set "{\"AT$hours\": {\"severity\": \"warning\", \"summary\": \"made up\", \"detail\": [\"so\"]}}"
    soon says "AT$hours" insights .health.history.checks
    selftest health clear
    soon fails says "AT$hours" insights .health.current.checks
  done
  says 'AT-7.*AT0' insights '.health.history.checks | keys'
  ceph insights prune-health 0
  fails says AT- insights .health.history.checks
}
check test_health_history

steps() {
  soon ceph orch set backend test_orchestrator
  shows 'Backend: test_orchestrator' orch status
  says '^localhost$' jq -r '.[].hostname' <(ceph orch host ls -f json)
  jq -n '{inventory: [{name: ("one", "two"), devices: [{path: "/dev/sdz", available: true, rejected_reasons: [], sys_api: {}}]}],
    daemons: [{hostname: "two", daemon_type: "osd", daemon_id: "7"}]}' | ceph test_orchestrator load_data -i -
  shows 'one.*two' orch device ls --refresh
  says '^two$' jq -r '.[].name' <(ceph orch device ls two -f json)
  shows 'osd.7 +two' orch ps
  says '^0$' jq length <(ceph orch ps one -f json)
  echo '{"inventory": ' | refused 22 test_orchestrator load_data -i -
  echo '{"inventory": [{"devices": []}]}' | refused 22 test_orchestrator load_data -i -
}
check "test_status test_host_ls test_device_ls test_device_ls_refresh test_device_ls_hoshs test_device_ls_json test_service_ls \
test_service_ls_json test_load_data"

steps() {
  soon ceph orch set backend test_orchestrator
  echo '{}' | ceph test_orchestrator load_data -i -
  shows '^done$' orch restart mds.home
  shows '^done$' orch daemon stop mds.home.a
  disks() { jq -n --arg host "$1" '{service_type: "osd", service_id: "a", placement: {host_pattern: $host}, data_devices: {all: true}}'; }
  disks '*' | ceph orch apply -i -
  disks nowhere | fails ceph orch apply -i -
  for kind in mds rgw nfs; do
    shows "$kind.home" orch daemon add "$kind" home
    shows '^done$' orch rm "$kind.home"
  done
  shows '^done$' orch daemon rm osd.0 --force
  ceph orch host add three
  shows mon orch apply mon '2 one:192.0.2.0/24 two:192.0.2.2'
  shows mgr orch apply mgr 3
  shows nfs.home orch apply nfs home 2
}
check "test_service_action test_service_instance_action test_osd_create test_mds_add test_rgw_add test_nfs_add test_mds_rm test_rgw_rm \
test_nfs_rm test_osd_rm test_host_add test_mon_update test_mgr_update test_nfs_update"

steps() {
  soon ceph orch set backend test_orchestrator
  for error in validation_error error bug; do refused 22 orch host add "raise_$error"; done
  for error in not_implemented no_orchestrator import_error; do refused 2 orch host add "raise_$error"; done
}
check test_error

event() { ceph progress json | jq -r ".$1[].message"; }

# An OSD is out, and its groups cannot move yet.
stalled() {
  ceph osd pool create moving 16
  rados -p moving bench 60 write -b 4096 --max-objects 200 --no-cleanup
  soon shows '^[0-9]+ pgs: [0-9]+ active\+clean;' pg stat
  ceph progress clear
  for flag in norecover nobackfill; do ceph osd set "$flag"; done
  ceph osd out "$1"
  soon says "after osd.$1 marked out" event events
}
released() {
  for flag in norecover nobackfill; do ceph osd unset "$flag"; done
  soon says "after osd.$1 marked out" event completed
  soon says '^$' event events
  ceph osd in "$1"
  ceph osd pool rm moving moving --yes-i-really-really-mean-it
}

steps() {
  stalled 0
  released 0
}
check test_osd_healthy_recovery

steps() {
  stalled 1
  ceph osd in 1
  soon says 'after osd.1 marked out' event completed
  released 1
}
check test_osd_came_back

steps() {
  stalled 2
  ceph osd pool rm moving moving --yes-i-really-really-mean-it
  released 2
}
check test_pool_removal
