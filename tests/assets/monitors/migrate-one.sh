#!/bin/bash
# migrate-one.sh MGRP [ROOT]: refusals, an interrupted import, a store with pruned maps, backup, restore and export, on one monitor.
. "$(dirname "$0")/migration.sh"
NO_MGR=1 NO_MDS=1 cluster $((32600 + RANDOM % 80 * 2)) 0 "${early_pruning[@]}"
make_epochs 40
soon says osdmap_manifest ceph report
id=$(new_global_id)
says 'can be imported' "$mgrp" mon import --check -c ceph.conf

# refused REASON DIR
refused() {
  checksums "$2" > sums
  says "$1" fails "$mgrp" mon import --from "$2" --data new
  checksums "$2" | cmp - sums
  [ ! -e new ]
}

step "refusals"
says 'in use; stop the monitor' fails "$mgrp" mon import --from mon.a --data new
[ ! -e new ]
stop mon.a
mv mon.a old
cp -a old later
echo 21 > later/min_mon_release
refused 'min_mon_release is Ceph 21' later
cp -a old damaged
ceph-kvstore-tool rocksdb damaged/store.db compact > /dev/null
table=$(find damaged -name '*.sst' -printf '%s %p\n' | sort -n | tail -n 1 | cut -d ' ' -f 2)
dd if=/dev/zero of="$table" bs=1 seek=$(($(stat -c %s "$table") / 2)) count=4096 conv=notrunc status=none
refused 'the store is damaged' damaged

step "an interrupted import"
checksums old/store.db > original
mkdir killing
# shellcheck disable=SC2016
printf '#!/bin/sh\n[ "$4" != osdmap ] || kill -KILL $PPID\nexec ceph-kvstore-tool "$@"\n' > killing/ceph-kvstore-tool
chmod +x killing/ceph-kvstore-tool
"$mgrp" mon import --from old --data mon.a --ceph-bin killing || killed=$?
[ "$killed" = 137 ]
says 'there is no store' fails "$mgrp" mon run --id a --data mon.a

step "import"
says 'last committed change.*can be imported' "$mgrp" mon import --check --from old
"$mgrp" mon import --from old --data mon.a
checksums old/store.db.retired | cmp - original
says 'keyring.store.db$' ls -A mon.a
fails timeout 60 ceph-mon -f -i a --mon-data old 2> /dev/null
says 'is out of date' fails "$mgrp" mon import --from old --data new
start_mgrp_monitor a
[ "$(new_global_id)" -gt "$id" ]

step "a new OSD reads every epoch"
uuid=$(< /proc/sys/kernel/random/uuid)
ceph osd new "$uuid"
mkdir osd.0
ceph auth get-or-create osd.0 mon 'profile osd' mgr 'profile osd' osd 'allow *' > osd.0/keyring
ceph-osd -i 0 --mkfs --osd-uuid "$uuid" -k osd.0/keyring 2> osd.out
ceph-osd -i 0 -k osd.0/keyring 2>> osd.out
soon says '1 up' ceph osd stat
says '"oldest_map": "?1[",]|"maps": "\[1~' ceph daemon osd.0 status
fails grep -m 3 'expected crc' osd.0.log
stop osd.0 KILL

step "backup and restore"
ceph config-key set moment before
"$mgrp" mon backup --data mon.a -o backup.tar.gz
ceph config-key set moment after
stop mon.a
start_mgrp_monitor a # A new start takes IDs beyond the limit that the backup has.
id=$(new_global_id)
stop mon.a
mv mon.a lost
"$mgrp" mon restore --from backup.tar.gz --data mon.a --id a
start_mgrp_monitor a
says before ceph config-key get moment
[ "$(new_global_id)" -gt "$id" ]

step "export"
says 'in use; stop the monitor' fails "$mgrp" mon export --data mon.a --to new
id=$(new_global_id)
stop mon.a
mv mon.a mgrp
says 'is mgrp itself|requires Ceph' fails "$mgrp" mon export --data mgrp --to mon.a --ceph-bin mgrp-bin
"$mgrp" mon export --data mgrp --to mon.a
says 'is out of date' fails "$mgrp" mon run --id a --data mgrp
ceph-mon -i a
says before ceph config-key get moment
[ "$(new_global_id)" -gt "$id" ]
