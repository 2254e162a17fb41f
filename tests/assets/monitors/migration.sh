# shellcheck shell=bash
# Shared by the migration scripts. With a chroot as the second argument, the script runs again with that release's /usr.
if [ -n "${2:-}" ]; then
  # The host's .NET runtime is hidden by that mount, so it gets another place first.
  runtime=$(mktemp -d /tmp/mgrp-dotnet-XXXXXX)
  status=0
  # shellcheck disable=SC2016
  DOTNET_ROOT=$runtime PATH=/usr/sbin:/usr/bin unshare -m -- bash -ec \
    'mount --bind "$0" "$DOTNET_ROOT"; mount --bind "$1/usr" /usr; exec bash "$2" "$3"' \
    "$(dirname "$(realpath "$(command -v dotnet)")")" "$2" "$0" "$1" || status=$?
  rmdir "$runtime"
  exit "$status"
fi

. "$(dirname "$0")/../manager/common.sh"
mkdir mgrp-bin
ln -s "$mgrp" mgrp-bin/ceph-mon

start_mgrp_monitor() { "$work/mgrp-bin/ceph-mon" -i "$1"; }

# ceph-mon prunes full OSD maps beyond 10,000 epochs. With these options it does so beyond 20.
# shellcheck disable=SC2034
early_pruning=('mon_min_osdmap_epochs = 5' 'mon_osdmap_full_prune_min = 15' 'mon_osdmap_full_prune_interval = 4'
  'mon_osdmap_full_prune_txsize = 8' 'paxos_propose_interval = 0.01' 'paxos_min_wait = 0.01' 'mon_tick_interval = 1')

# make_epochs COUNT
make_epochs() {
  /usr/bin/python3 - "$1" <<'PYTHON'
import json, sys, rados
with rados.Rados(conffile='') as cluster:
    for number in range(int(sys.argv[1])):
        command = {'prefix': 'osd crush add-bucket', 'name': f'rack{number}', 'type': 'rack'}
        code, _, status = cluster.mon_command(json.dumps(command), b'')
        assert code == 0, status
PYTHON
}

# The global ID that a new client gets.
new_global_id() {
  /usr/bin/python3 -c 'import rados
with rados.Rados(conffile="") as cluster: print(cluster.get_instance_id())'
}

# checksums DIR
checksums() { (cd "$1" && find . -type f -print0 | sort -z | xargs -0 sha256sum); }
