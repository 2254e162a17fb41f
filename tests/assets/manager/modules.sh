#!/bin/bash
# modules.sh MGRP: what Ceph expects of a manager and its modules, with two of ours.
. "$(dirname "$0")/common.sh"
NO_MGR=1 cluster 31620 3
code() { "$@" > /dev/null 2>&1 && echo 0 || echo $?; }
manager y
soon says '"available":true' "$mgrp" ceph mgr stat -f json

step "the first manager of a cluster lists the commands of disabled modules from the start"
says '^95$' code ceph prometheus file_sd_config
active y
manager z
soon says 'standbys: z' ceph -s

step "a command of a module that is not enabled, of none, and of one that was enabled just now"
soon says '^95$' code ceph mgr self-test run
says '^22$' code ceph osd albatross
ceph mgr module enable selftest
soon ceph mgr self-test run
says '"initialized": true' ceph tell mgr mgr_status

step "a standby's prometheus points to the active one's"
ceph config set mgr mgr/prometheus/server_addr 127.0.0.1
ceph config set mgr mgr/prometheus/y/server_port 31630
ceph config set mgr mgr/prometheus/z/server_port 31631
ceph mgr module enable prometheus
soon says ':31630/metrics' get 31631/
soon says 'ceph_mgr_metadata\{ceph_daemon="mgr.z",hostname="[^"]+",ceph_version="ceph version 16' get 31630/metrics
says ceph_daemon_health_metrics get 31630/metrics
says '"targets"' ceph prometheus file_sd_config
ceph mgr fail y
active z
soon says 'ceph_mgr_metadata\{ceph_daemon="mgr.y",hostname="[^"]' get 31631/metrics
soon says ':31631/metrics' get 31630/
ceph config set mgr mgr_standby_modules false
soon fails get 31630/

step "the modules' own tests; influx lacks its library"
for module in prometheus influx telegraf iostat devicehealth telemetry crash orchestrator; do
  ceph mgr module enable "$module" --force
  soon ceph mgr self-test module "$module"
done
soon says "MGR_MODULE_DEPENDENCY.*influx" ceph health detail
ceph mgr module disable telegraf
soon ceph mgr self-test remote
ceph mgr module disable influx

step "options, health and the cluster log"
ceph config set mgr mgr/selftest/testkey one
ceph config set mgr mgr/selftest/z/testkey two
soon says '^one$' ceph mgr self-test config get testkey
soon says '^two$' ceph mgr self-test config get_localized testkey
ceph mgr self-test cluster-log audit warning 'a line for the audit'
soon says 'WRN. a line for the audit' ceph log last 50 info audit
ceph mgr module enable insights
soon ceph mgr self-test health set '{"MADE_UP": {"severity": "warning", "summary": "made up", "detail": ["so"]}}'
soon says MADE_UP ceph insights
ceph mgr self-test health clear

step "an orchestrator, and progress"
ceph mgr module enable test_orchestrator
soon ceph orch set backend test_orchestrator
soon says localhost ceph orch host ls
ceph osd out 2
soon says 'osd.2 marked out' ceph progress json

step "an exception in serve is a crash report and a line for who follows the log, and the module comes back"
"$mgrp" ceph module logs selftest --follow > followed &
soon test -s followed
ceph mgr self-test background start throw_exception || true
soon grep 'Synthetic exception' followed
soon says 'mgr\.z' ceph crash ls
says 'Synthetic exception.*"mgr_module": "selftest".*RuntimeError' ceph crash ls -f json-pretty
soon says "selftest.*Synthetic exception" ceph health
soon ceph mgr self-test run

step "while it is away, which is longer after each failure, its commands are EIO"
answer() { "$@" 2>&1 || true; }
soon says 'EIO.*Synthetic exception' answer ceph mgr self-test background start throw_exception
