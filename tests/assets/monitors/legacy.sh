#!/bin/bash
# legacy.sh MGRP: Ceph's tool over messenger v1, at the usual ports; and a key that is replaced without a pause.
. "$(dirname "$0")/../manager/common.sh"
host=127.$((RANDOM % 250 + 1)).$((RANDOM % 250 + 1)).1
printf '[global]\nmon_host = v1:%s:6789\nms_bind_msgr2 = false\nkeyring = %s\n' "$host" "$work/keyring" > ceph.conf
"$mgrp" mon mkfs --id a --data a --keyring keyring --cipher aes --mon "a=$host"
"$mgrp" mon run --id a --data a > a.out 2>&1 &
echo $! > a.pid
soon grep READY a.out
says "<== mon.0 v1:$host:6789/0 .*mon_map.*quorum a" ceph -s --debug-ms 1

first=$(ceph auth get-or-create-key client.ada mon 'allow r')
second=$(ceph auth get-or-create-pending client.ada | sed -n 's/.*pending key = //p')
ada() { rados --id ada --keyring /dev/null --key "$1" lspools; }
ada "$first"
ada "$second"
soon fails ada "$first"
[ "$(ceph auth get-key client.ada)" = "$second" ]
soon grep get-or-create-pending a/audit.log
fails grep -F "$second" a/*.log a.out
