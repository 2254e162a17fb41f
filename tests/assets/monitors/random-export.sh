#!/bin/bash
# random-export.sh MGRP [ROOT]: changes every map at random under three mgrp monitors while daemons are killed and restarted, and exports
# the store. ceph-mon must show the same maps, and must be able to change them. MGRP_CHAOS_SEED repeats the changes of a failed run.
# shellcheck source=migration.sh
. "$(dirname "$0")/migration.sh"

MONS=3 NO_MGR=1 NO_MDS=1 MGR_MODULES='crash iostat' cluster $((31000 + RANDOM % 90 * 8)) 0 'paxos_propose_interval = 0.1' \
  'mon_allow_pool_delete = true' 'mon_tick_interval = 1' 'mds_beacon_interval = 1' 'mds_beacon_grace = 600' 'mon_mgr_beacon_grace = 600' \
  'mon_client_hunt_interval_max_multiple = 1' 'ms_max_backoff = 1' 'mgr_initial_modules =' 'bluestore_block_size = 2G' \
  'osd_mclock_skip_benchmark = true' 'osd_max_markdown_count = 1000' 'osd_mon_report_interval = 1' "crash_dir = $PWD"
for name in a b c; do stop "mon.$name" KILL; done
# shellcheck disable=SC2154
/usr/bin/python3 -B -u "$assets/monitors/random_export/main.py" "$mgrp" "${MGRP_CHAOS_SEED:-$RANDOM}"
