#!/bin/bash
# mixed-versions.sh OLD NEW: the NEW mgrp opens a dev cluster that the OLD one (0.10 or later) made, and their managers fail over to each
# other on the monitors of both. Needs jq.
new=$(realpath "$2")
# shellcheck source=keeper.sh
. "$(dirname "$0")/keeper.sh"

is_active() { [ "$(ceph mgr stat | jq -r 'select(.available).active_name')" = "$1" ]; }

# fail_over FROM TO
fail_over() {
  soon says '"num_standby": *1' ceph mgr stat
  ceph mgr fail "$1"
  soon is_active "$2"
  check_state 2.0.0
  write_state
}

# fail_over_and_back MGRP: to a manager of that version, which must download the package.
fail_over_and_back() {
  ceph auth get-or-create mgr.other mon 'profile mgr' osd 'allow *' mds 'allow *' > keyring
  "$1" mgr run --id other -c .mgrp/ceph.conf -k keyring --state "$work/state-$round" >> other.log 2>&1 &
  local manager=$!
  fail_over x other
  fail_over other x
  kill "$manager"
  wait "$manager"
  ceph mgr fail other
}

make_old_cluster 0.9

step "a new manager on the old monitor"
fail_over_and_back "$new"
dev_down

step "the new version opens the cluster"
dev_up "$new" --mgrs 1
check_state 2.0.0
write_state

step "an old manager on the new monitor"
fail_over_and_back "$old"

step "the previous package is still stored"
ceph module rollback keeper
says "1.0.0 $round-sample kept" ceph keeper work pool0
dev_down
step passed
