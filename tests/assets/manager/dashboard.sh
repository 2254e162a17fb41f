#!/bin/bash
# dashboard.sh MGRP: the requests of dashboard.txt to Ceph's dashboard, in a cluster with ceph-mgr and in one with ours. Both must answer as that
# file says, and with the same keys and kinds of value.
if [ -z "${SIDE:-}" ]; then
  out=$(mktemp -d)
  trap 'rm -r "$out"' EXIT
  SIDE=ceph "$0" "$@" 3> "$out/ceph" &
  SIDE=mgrp "$0" "$@" 3> "$out/mgrp"
  failed=$?
  wait $! || failed=1
  diff -U 0 -F '^[A-Z]' "$out/ceph" "$out/mgrp" || exit
  echo "$(grep -c '^[A-Z]' "$out/mgrp") requests, $(grep -c '^ ' "$out/mgrp") places alike"
  exit "$failed"
fi

root=/ packages='ceph-mgr-dashboard radosgw'
. "$(dirname "$0")/overlay.sh"
. "$(dirname "$0")/common.sh"
[ "$SIDE" = ceph ] || stand_in ceph-mgr
NO_MGR=1 cluster 31760 3 'paxos_propose_interval = 0.05' 'mon_allow_pool_delete = true' 'mgr_stats_period = 1' 'mgr_tick_period = 1' \
  'osd_pool_default_pg_num = 4' 'mgr_initial_modules = iostat' 'rgw_frontends = beast endpoint=127.0.0.1:8000'
for option in ssl=false server_addr=127.0.0.1 x/server_port=8001 y/server_port=8002; do
  ceph config set mgr "mgr/dashboard/${option%=*}" "${option#*=}" --force
done
for module in dashboard test_orchestrator; do ceph mgr module enable "$module" --force; done
as_ceph_mgr x
active x
as_ceph_mgr y
radosgw -n client.admin --admin-socket "$work/rgw.asok"
ceph osd pool create images
rbd pool init images
rbd create --size 8 images/first

echo -n 'open sesame 4711' > password
soon ceph dashboard ac-user-create chief -i password administrator
soon ceph orch set backend test_orchestrator
echo '{"inventory": [{"name": "far", "addr": "192.0.2.1", "devices": [{"path": "/dev/sdz"}]}],
  "daemons": [{"hostname": "far", "daemon_type": "osd", "daemon_id": "7"}]}' | ceph test_orchestrator load_data -i -
soon says 'standbys: y.*rgw: 1 daemon.*pgs: +[0-9]+ active\+clean' ceph -s
soon ceph dashboard set-rgw-credentials
soon get 8001/
/usr/bin/python3 "$assets/manager/dashboard.py" 8001 chief "$(< password)" >&3
