# shellcheck shell=bash
steps() {
  soon says '^None$' selftest config get testkey
  ceph config set mgr mgr/selftest/testkey one
  soon says '^one$' selftest config get_localized testkey
  ceph config set mgr "mgr/selftest/$(in_charge)/testkey" two
  soon says '^two$' selftest config get_localized testkey
  says '^one$' selftest config get testkey
}
check test_selftest_config_update

steps() {
  soon selftest run
  soon shows '"initialized": true' tell mgr mgr_status
  for module in prometheus iostat devicehealth crash orchestrator; do selftest module "$module"; done
}
check 'test_selftest_run test_prometheus test_iostat test_devicehealth test_crash test_orchestrator'

steps() {
  modules=(influx telegraf telemetry)
  [ ! -d /usr/share/ceph/mgr/zabbix ] || modules+=(zabbix)
  for module in "${modules[@]}"; do ceph mgr module enable "$module" --force; done
  for module in "${modules[@]}"; do soon selftest module "$module"; done
  soon shows 'MGR_MODULE_DEPENDENCY.*influx' health detail # It lacks its library, and runs all the same.
  ceph mgr module disable telegraf
  soon selftest remote
  for module in influx zabbix; do ceph mgr module disable "$module"; done
  soon lacks influx health detail
}
check 'test_influx test_telegraf test_telemetry test_zabbix test_module_remote'

steps() {
  for channel in cluster audit; do
    for level in info:INF security:SEC warning:WRN error:ERR; do
      soon selftest cluster-log "$channel" "${level%:*}" "$level for $channel"
    done
    soon shows "INF. info:INF for $channel.*SEC. security.*WRN. warning.*ERR. error" log last 200 debug "$channel"
  done
  fails selftest cluster-log cluster loud 'no such level'
}
check 'test_selftest_cluster_log test_selftest_cluster_log_unknown_channel'

steps() {
  managers=$(map '.active_gid, .standbys[].gid') epoch=$(ceph osd stat -f json | jq .epoch)
  selftest background start command_spam
  answers() { says '200 OK' web "$(uri dashboard)" && ceph osd df; }
  soon answers
  for _ in {1..10}; do answers; done
  selftest background stop
  says true jq ".epoch > $epoch + 10" <(ceph osd stat -f json)
  says "^$managers$" map '.active_gid, .standbys[].gid'
  for osd in 0 1 2 3; do ceph osd reweight "$osd" 1; done
}
check test_selftest_command_spam

steps() {
  ceph mgr module disable selftest
  soon refused 95 mgr self-test run
  refused 22 osd no such words
  ceph mgr module enable selftest
  soon selftest config get testkey
  # Ours starts it again, after a pause that doubles: a slow tool needs another try to see it failed.
  failed() {
    selftest background start throw_exception || true
    refused 5 mgr self-test run
  }
  soon failed
  soon shows "Module 'selftest' has failed: Synthetic exception in serve" health
  ceph mgr module disable selftest
  soon lacks "Module 'selftest'" health
}
check test_module_commands
