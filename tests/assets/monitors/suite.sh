#!/bin/bash
# suite.sh MGRP [PATTERN]: the cases of ./cases on Ceph's monitors and manager, and on ours; prints the two columns.
# The cases are short checks on the topics of Ceph's qa suite. They are not that suite: a pass does not mean that its scripts pass.
# PATTERN selects cases by their description. The last line counts the cases that ran.
here=$(realpath "$(dirname "$0")")
. "$here/../ceph/columns.sh"
. "$here/../manager/common.sh"
[ "$SIDE" = ceph ] || stand_in ceph-mon ceph-mgr
MONS=3 cluster 31700 3 'paxos_propose_interval = 0.05' 'mon_allow_pool_delete = true' 'mgr_stats_period = 1' 'mgr_initial_modules =' \
  'osd_max_markdown_count = 100' "mon_cluster_log_file = $work/\$id.cluster.log"
active x

pools() { for pool; do ceph osd pool create "$pool" 4; done; }
coded() {
  ceph osd erasure-code-profile set small k=2 m=1 crush-failure-domain=osd
  ceph osd pool create "$1" 4 4 erasure small
}
drop() { for pool; do ceph osd pool rm "$pool" "$pool" --yes-i-really-really-mean-it; done; }

# user NAME CAPS..., and as NAME COMMAND...
user() { ceph auth get-or-create "client.$1" "${@:2}" > "$1.keyring"; }
as() { CEPH_ARGS="--id $1 --keyring $work/$1.keyring" "${@:2}"; }

tidy() { for pool in $(ceph osd pool ls | sed -E '/^(fs|device_)/d'); do drop "$pool" 2> /dev/null || true; done; }

cases "$here/cases"
