#!/bin/bash
# record-ceph-mon.sh MGRP [ROOT]: writes ceph-mon-RELEASE.dump.gz, the store of a throwaway cluster as ceph-kvstore-tool prints it.
# The store has pruned maps. Its config-key values test/keyring and test/global-id hold what Ceph itself reported.
# With FROM_NAUTILUS=1 on 16.2, it writes ceph-mon-nautilus.dump.gz, whose older OSD maps have the encoding of 14.2.
here=$(realpath "$(dirname "$0")")
. "$(dirname "$0")/../monitors/migration.sh"

read -r _ _ _ _ release _ < <(ceph-mon --version)
options=("${early_pruning[@]}")
if [ -n "${FROM_NAUTILUS:-}" ]; then
  release=nautilus
  options+=('mon_debug_no_require_pacific = true' 'mon_debug_no_require_octopus = true')
fi

# The fsid is that of TestQuorum in the unit tests.
CLUSTER_FSID=3f6b1b7e-5b3d-4d55-a3f8-0c6a1ac1d001 NO_MGR=1 NO_MDS=1 cluster 32790 0 "${options[@]}"
[ "$release" != nautilus ] || ceph osd create
make_epochs 30
if [ "$release" = nautilus ]; then
  for next in octopus pacific; do ceph osd require-osd-release "$next" --yes-i-really-mean-it; done
fi
ceph config set osd/class:ssd osd_max_backfills 3
ceph auth get-or-create client.removed mon 'allow r'
ceph auth get-or-create client.reader mon 'allow r' osd 'allow r pool=data'
ceph auth rm client.removed
ceph auth export -o exported
ceph config-key set test/keyring -i exported
head -c 1000 /dev/zero > zeros
ceph config-key set 'test/zeros +%' -i zeros
ceph config-key set test/empty
ceph config-key set test/global-id "$(new_global_id)"
soon says osdmap_manifest ceph report
stop mon.a

# The values of paxos and logm are most of the bytes, and only their counters are converted.
ceph-kvstore-tool rocksdb mon.a/store.db dump | sed -E '/^(paxos|logm)\t[^_]*[0-9]$/,/^$/d; /^logm\tfull_/,/^$/d' |
  gzip -9n > "$here/ceph-mon-$release.dump.gz"
