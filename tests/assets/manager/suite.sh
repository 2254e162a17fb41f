#!/bin/bash
# suite.sh MGRP [PATTERN [ROOT]]: the cases of ./cases under two ceph-mgr, and under two of ours; prints the two columns.
# They say in our words what qa/tasks/mgr of Ceph expects, and name its functions. What it asks of the dashboard's API is in dashboard.sh.
here=$(realpath "$(dirname "$0")")
. "$here/../ceph/columns.sh"
root=${3:-/} packages='ceph-mgr-dashboard curl jq'
. "$here/overlay.sh"
. "$here/common.sh"
[ "$SIDE" = ceph ] || stand_in ceph-mgr
NO_MGR=1 NO_MDS=1 cluster 31740 4 'paxos_propose_interval = 0.05' 'mon_allow_pool_delete = true' 'mgr_stats_period = 1' \
  'mgr_tick_period = 1' 'mon_tick_interval = 1' 'mon_warn_on_pool_no_app = false' 'osd_op_queue = wpq' 'mgr_initial_modules = iostat'

map() { ceph mgr dump | jq -r "$1"; }
in_charge() { map .active_name; }
standby() { map '.standbys[0].name'; }
paired() { soon says '^true 1$' map '"\(.available) \(.standbys | length)"'; }
web() { curl -sik --noproxy '*' "$@"; }
selftest() { ceph mgr self-test "$@"; }
tidy() { paired; }

for option in prometheus/{server_addr=127.0.0.1,x/server_port=9001,y/server_port=9002} \
  dashboard/{ssl=false,server_addr=127.0.0.1,x/server_port=8001,y/server_port=8002} telegraf/address=udp://127.0.0.1:8094 \
  zabbix/{zabbix_host=127.0.0.1,identifier=here} progress/allow_pg_recovery_event=true; do
  ceph config set mgr "mgr/${option%%=*}" "${option#*=}" --force
done
# All at once, for ceph-mgr starts anew for each.
for module in selftest insights test_orchestrator prometheus dashboard; do ceph mgr module enable "$module" --force; done
for name in x y; do as_ceph_mgr "$name"; done
paired
soon selftest python-version

cases "$here/cases"
