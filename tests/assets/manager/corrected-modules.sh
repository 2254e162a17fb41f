#!/bin/bash
# corrected-modules.sh MGRP ROOT: on the Ceph 20.2 in ROOT, packages replace Ceph's prometheus and volumes, and another one uses self.db.
if [ "${2:-/}" != / ]; then
  # shellcheck disable=SC2016
  exec unshare --mount bash -ec '
    mount --bind "$(dirname "$(realpath "$(command -v dotnet)")")" /mnt
    mount --bind "$2/usr" /usr
    DOTNET_ROOT=/mnt PATH=/mnt:/usr/sbin:/usr/bin exec "$0" "$1"' "$0" "$@"
fi
. "$(dirname "$0")/common.sh"
stand_in mgrp

# manual N: runs that shell block of the manual's section.
manual() {
  eval "$(awk -v wanted="$1" '
    /^## / { inside = /Replace one of/ }
    /^```$/ { shown = 0 }
    shown
    inside && /^```sh$/ { shown = ++count == wanted }' "$assets/../../docs/module-authors/porting.md")"
}
# runs_from MODULE SOURCE
runs_from() { soon says "\"source\": ?\"$2\".*\"state\": ?\"running\"" ceph module info "$1" -f json; }
# files write|compare PATH
files() {
  /usr/bin/python3 - "$@" <<'X'
import sys, cephfs
action, folder = sys.argv[1:]
with cephfs.LibCephFS(conffile="") as fs:
    for number in range(400):
        content = b"%d," % number * 100
        file = fs.open("%s/%d" % (folder, number), "w" if action == "write" else "r", 0o644)
        if action == "write":
            fs.write(file, content, 0)
        elif fs.read(file, 0, 4096) != content:
            sys.exit("the file %d differs" % number)
        fs.close(file)
    fs.sync_fs()
X
}

# A resumed clone waits for a tick of the MDS for each file that it copies again.
NO_MGR=1 cluster 31870 2 'mgr_stats_period = 1' 'mds_tick_interval = 0.2' 'mon_mgr_beacon_grace = 120' 'mds_beacon_grace = 120'
for option in server_addr=127.0.0.1 y/server_port=31880 z/server_port=31881 scrape_interval=2 exclude_perf_counters=false; do
  ceph config set mgr "mgr/prometheus/${option%=*}" "${option#*=}" --force
done
ceph mgr module enable prometheus --force
# Later, the OSDs' replies to the modules' clients are delayed, so that a clone takes minutes without using the CPU.
ceph config set mgr ms_inject_delay_type osd
ceph config set mgr ms_inject_delay_max 1
mkdir modules
ln -s /usr/share/ceph/mgr/{*.py,devicehealth,orchestrator,progress,prometheus,volumes} modules
manager y "$work/modules"
active y
gid=$(ceph mgr dump | grep '"active_gid"')

step "a corrected prometheus replaces Ceph's, and is removed again"
soon says 'HELP ceph_health_status Cluster health status.*ceph_osd_op_w\{' get 31880/metrics
correct() { sed -i 's/Cluster health status/Corrected help text/' "$1"; }
EDITOR=correct manual 1
soon says 'HELP ceph_health_status Corrected help text.*ceph_osd_op_w\{' get 31880/metrics
manual 2
soon says 'HELP ceph_health_status Cluster health status.*ceph_osd_op_w\{' get 31880/metrics
says "$gid" ceph mgr dump

step "a package of another module keeps its data in self.db"
mkdir ledger
echo 'from .module import Module' > ledger/__init__.py
cat > ledger/module.py <<'X'
from mgr_module import CLIRequiresDB, CLIWriteCommand, MgrModule
class Module(MgrModule):
    SCHEMA = ["CREATE TABLE Entry (name TEXT PRIMARY KEY);"]
    SCHEMA_VERSIONED = [SCHEMA]

    @CLIWriteCommand("ledger add")
    @CLIRequiresDB
    def add(self, entry: str):
        """Add an entry"""
        with self._db_lock, self.db:
            self.db.execute("INSERT OR IGNORE INTO Entry VALUES (?);", (entry,))
            return 0, "%d entries" % self.db.execute("SELECT COUNT(*) FROM Entry;").fetchone()[0], ""
X
mgrp module pack ledger --version 1.0.0
ceph module install -i ledger-1.0.0.mgrp --grant
soon says '^1 entries' ceph ledger add first

step "a clone is running"
manager z "$work/modules"
cp -rL /usr/share/ceph/mgr/volumes .
mgrp module pack volumes --version 1.0.0
soon ceph fs subvolume create cephfs source
files write "$(ceph fs subvolume getpath cephfs source)"
ceph fs subvolume snapshot create cephfs source snap
soon says 'standbys: z' ceph -s
ceph config set mgr ms_inject_delay_probability 1
ceph fs subvolume snapshot clone cephfs source snap copy
soon says in-progress ceph fs clone status cephfs copy

# still_cloning SOURCE
still_cloning() {
  runs_from volumes "$1"
  soon ceph fs clone status cephfs copy
  says in-progress ceph fs clone status cephfs copy
}
step "it continues through the installation of volumes"
ceph module install -i volumes-1.0.0.mgrp --grant
still_cloning package
step "through a reload"
ceph module reload volumes
still_cloning package
step "through a failover"
ceph mgr fail y
active z
still_cloning package
step "and through the removal"
ceph module remove volumes
still_cloning directory

step "it completes with all files"
ceph config set mgr ms_inject_delay_probability 0
patience=600 soon says '"complete"' ceph fs clone status cephfs copy
files compare "$(ceph fs subvolume getpath cephfs copy)"

step "the database has survived the failover"
soon says '^2 entries' ceph ledger add second
