#!/bin/bash
# yielding.sh MGRP ceph|mgrp: under that monitor, a manager that cannot unpack a package yields once to a standby that can. Needs root.
. "$(dirname "$0")/disk.sh"
. "$(dirname "$0")/common.sh"

host() { timeout 60 "$mgrp" ceph -c "$CEPH_CONF" "$@"; }
active_gid() { host mgr dump | grep -m 1 active_gid; }

# stays_active SECONDS: no failover happens in that time.
stays_active() {
  local before
  before=$(active_gid)
  sleep "$1"
  [ "$(active_gid)" = "$before" ]
}

[ "$2" = ceph ] || stand_in ceph-mon
NO_MGR=1 NO_MDS=1 cluster 31840 1 'osd_pool_default_min_size = 1'
cp -r "$assets/modules/greeter_py" .
echo '{"name": "greeter_py", "version": "1.0.0", "language": "python"}' > greeter_py/plugin.json
"$mgrp" module pack greeter_py
manager z
active z
soon host module install -i greeter_py-1.0.0.mgrp --grant
soon says hello host greet py

step "a manager with a read-only disk becomes active"
new_disk mgr.y
manager_key y
break_disk mgr.y read-only
manager y
soon says 'standbys: y' host -s
host mgr fail z
soon says '"active_name": *"y"' host mgr dump

step "it yields to the standby"
patience=180 active z
soon says hello host greet py

step "the healthy manager stays active"
stays_active 90
says 'standbys: y' host -s
