#!/bin/bash
# rolling.sh MGRP OLD: upgrades three monitors and then two managers one by one, with downgrades of monitors in between. One client
# writes to the monitors throughout, and two write to a module's store, one of them in transactions. OLD is the newest release.
# shellcheck source=three-monitors.sh
. "$(dirname "$0")/three-monitors.sh"
# shellcheck source=rolling-jobs.sh
. "$assets/monitors/rolling-jobs.sh"

writers=(monitors plain transactions)
written() { [ "$(wc -l < "$1.acknowledged")" -gt "$2" ]; }
# all_write COUNT: each client gets that many more acknowledgments.
all_write() {
  local writer
  for writer in "${writers[@]}"; do soon written "$writer" $(($(wc -l < "$writer.acknowledged") + $1)); done
}
turn() {
  step "mon.$2 to $("$1" --version)"
  run "$@"
  soon says '"state": "(leader|peon)"' timeout 5 ceph tell "mon.$2" mon_status
  soon says 'quorum 0,1,2' ceph mon stat
  ceph osd pool create "pool$((++turns))" 1
  ceph auth get-or-create "client.$turns" mon 'allow r' > /dev/null
  ceph config set osd osd_max_backfills "$turns"
  all_write 100
}
# run_manager PROGRAM NAME: starts a manager.
run_manager() {
  manager_key "$2"
  "$1" mgr run --id "$2" -c "$CEPH_CONF" -k "mgr.$2/keyring" --state "$work/mgr.$2/state" >> "mgr.$2.out" 2>&1 &
  echo $! > "mgr.$2.pid"
}
# fail_back: the upgraded manager z stores jobs, and y of the old release takes over again.
fail_back() {
  step "1,000 jobs and a failed one, through a failover to the old release"
  ceph mgr fail y
  active z
  fill_queue
  soon says 'standbys: y' ceph -s
  ceph mgr fail z
  active y
  kept_queue 3
  soon says 'standbys: z' ceph -s
}

turns=0
run_manager "$old" y
active y
run_manager "$old" z
mkdir ledger
echo '{"name": "ledger", "version": "1.0.0", "language": "python", "capabilities": {"store": ["*"]}}' > ledger/plugin.json
cat > ledger/module.py << 'END'
import json

from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule
from mgrp import transaction


class Module(MgrModule):
    @CLIWriteCommand("ledger set")
    def write(self, key: str, val: str):
        """Store a value, and in a transaction also a copy"""
        if key.startswith("transactions/"):
            transaction(lambda store: [store.set_store(name, val) for name in (key, f"copy/{key}")])
        else:
            self.set_store(key, val)
        return 0, "", ""

    @CLIReadCommand("ledger dump")
    def dump(self, key: str):
        """Print the values below a prefix"""
        return 0, json.dumps(self.get_store_prefix(key)), ""
END
"$old" module pack ledger --no-check
ceph module install -i ledger-1.0.0.mgrp
install_jobs "$old"

pids=()
for writer in "${writers[@]}"; do
  /usr/bin/python3 -u "$assets/monitors/writer.py" "$writer" > "$writer.acknowledged" &
  pids+=($!)
done
# Each store must have data of the old release before it is upgraded.
all_write 10

turn "$mgrp" a
turn "$mgrp" b
turn "$old" a
turn "$old" b
for name in c b a; do turn "$mgrp" $name; done
soon says 'required: .*mgrp-format-2' ceph mon feature ls
ceph osd tier add pool1 pool2

step "the old release rejoins, because the store format is the same"
turn "$old" c
turn "$mgrp" c

# The standby is first. It must take over before the other one starts again, which would otherwise stay active.
version=$("$mgrp" --version | cut -d ' ' -f 2)
active y
for name in z y; do
  step "mgr.$name to $version"
  stop mgr.$name
  [ $name = z ] || active z
  run_manager "$mgrp" $name
  soon says "\"mgrp_version\": \"$version" ceph mgr metadata $name
  soon says "standbys: $name" ceph -s
  all_write 100
  [ $name = y ] || fail_back
done
active z
kept_queue 4
says 'work/bad +failed [^/]* no such image' ceph module job ls batch

step "a port for kernel clients"
ceph mon set-addrs c "[v2:$net.3:3300,v1:$net.3:6789]"
soon gone "$(cat c.pid)"
rm c.pid
elections=$(grep -c electing b.out)
turn "$mgrp" c
says "$fsid" ceph -m "v1:$net.3:6789" fsid
turn "$mgrp" a --mon-host "$net.3:3300"
[ "$(grep -c electing b.out)" -le $((elections + 8)) ]
turn "$mgrp" c --no-v1
fails bash -c ": < /dev/tcp/$net.3/6789"

touch stop
for pid in "${pids[@]}"; do wait "$pid"; done
ceph ledger dump transactions/ > originals.json
ceph ledger dump copy/ | sed 's|"copy/|"|g' | cmp - originals.json
says "^$turns$" ceph config get osd osd_max_backfills
[ "$(ceph osd pool ls | wc -l)" = "$turns" ]
step "no write was lost: $(wc -l < monitors.acknowledged) to the monitors, $(cat {plain,transactions}.acknowledged | wc -l) to the module"
