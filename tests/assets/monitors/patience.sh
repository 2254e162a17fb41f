#!/bin/bash
# patience.sh MGRP: three monitors that start beside 30 endless loops keep their first whole quorum for 90 s, while they are written to.
. "$(dirname "$0")/../manager/common.sh"
net=127.$((RANDOM % 250 + 1)).$((RANDOM % 250 + 1))
fsid=$(< /proc/sys/kernel/random/uuid)
printf '[global]\nmon_host = %s\nkeyring = %s\n' "$net.1,$net.2,$net.3" "$work/keyring" > ceph.conf
for name in a b c; do
  "$mgrp" mon mkfs --id $name --data $name --fsid "$fsid" --keyring keyring --cipher aes --mon "a=$net.1" --mon "b=$net.2" --mon "c=$net.3"
done
for _ in $(seq 30); do while :; do :; done & done
for name in a b c; do "$mgrp" mon run --id $name --data $name > $name.out 2>&1 & done
soon says 'quorum 0,1,2' ceph mon stat
# How many elections lead to that quorum depends on the order in which the monitors start, so only later ones count.
won=$(cat ./?.out | grep -c 'leader, epoch')
until=$((SECONDS + 90))
while [ $SECONDS -lt $until ]; do ceph osd pool create "pool$SECONDS" 1; done
grep -h epoch a.out
[ "$(cat ./?.out | grep -c 'leader, epoch')" = "$won" ]
