#!/bin/bash
# rehearsal.sh MGRP [ROOT]: follows "Rehearse on a copy" in docs/monitors/migration.md. The copy must show the cluster's state, and neither
# the import nor a change to the copy may affect the cluster.
. "$(dirname "$0")/migration.sh"

# The order of JSON members does not matter.
sorted() { "$@" -f json | /usr/bin/python3 -c 'import json, sys; print(json.dumps(json.load(sys.stdin), sort_keys=True))'; }
state() {
  ceph osd getmap "$epoch" | sha256sum
  ceph fs ls
  sorted ceph auth ls | sha256sum
  sorted ceph config dump
}

MONS=3 NO_MGR=1 cluster $((32600 + RANDOM % 20 * 6)) 1
# The import refuses a store while the PGs of the new pools are being created.
soon says 'can be imported' "$mgrp" mon import --check -c ceph.conf
ceph config set osd osd_max_backfills 3
epoch=$(ceph osd dump | sed -n 's/^epoch //p')
state > cluster.state
address=$(ceph mon dump | sed -n 's/^.*\(v2:[0-9.:]*\).* mon\.c$/\1/p')

step "copy and import"
stop mon.c
cp -a mon.c rehearsal.old
ceph-mon -i c
"$mgrp" mon import --from rehearsal.old --data rehearsal
"$mgrp" mon map --data rehearsal --keep c

step "run the copy in its own network namespace"
export -f sorted state
export mgrp epoch CEPH_ARGS="-m $address"
# shellcheck disable=SC2016
timeout 180 unshare --net bash -ec '
  ip link set lo up
  "$mgrp" mon run --id c --data rehearsal > rehearsal.out 2>&1 &
  trap "kill $!; wait" EXIT
  state > rehearsal.state
  ceph config-key set rehearsed yes'
unset CEPH_ARGS
diff cluster.state rehearsal.state

step "the cluster is unchanged"
soon says 'quorum a,b,c' ceph -s
fails ceph config-key exists rehearsed
fails says mgrp_version ceph mon metadata
