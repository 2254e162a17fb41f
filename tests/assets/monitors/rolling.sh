#!/bin/bash
# rolling.sh MGRP OLD: upgrades three monitors one by one while a client writes, with a downgrade before the last one.
# OLD is the mgrp of an earlier release, which .ci/build-commit builds.
old=$(realpath "${2:?usage: rolling.sh MGRP OLD}")
. "$(dirname "$0")/../manager/common.sh"
old_format=2
[[ $("$old" --version) != *0.1.0* ]] || old_format=1
net=127.$((RANDOM % 250 + 1)).$((RANDOM % 250 + 1))
printf '[global]\nmon_host = %s\nkeyring = %s\n' "v2:$net.1:3300,v2:$net.2:3300,v2:$net.3:3300" "$work/keyring" > ceph.conf

# run PROGRAM NAME [OPTION...]
run() {
  [ ! -e "$2.pid" ] || stop "$2"
  "$1" mon run --id "$2" --data "$2" "${@:3}" >> "$2.out" 2>&1 &
  echo $! > "$2.pid"
}
written() { [ "$(wc -l < acknowledged)" -gt "$1" ]; }
turn() {
  step "mon.$2 to $("$1" --version)"
  run "$@"
  soon says '"state": "(leader|peon)"' timeout 5 ceph tell "mon.$2" mon_status
  soon says 'quorum 0,1,2' ceph mon stat
  ceph osd pool create "pool$((++turns))" 1
  ceph auth get-or-create "client.$turns" mon 'allow r' > /dev/null
  ceph config set osd osd_max_backfills "$turns"
  soon written $(($(wc -l < acknowledged) + 100))
}

fsid=$(< /proc/sys/kernel/random/uuid) turns=0
for name in a b c; do
  "$old" mon mkfs --id $name --data $name --fsid "$fsid" --keyring keyring --cipher aes \
    --mon "a=$net.1:3300" --mon "b=$net.2:3300" --mon "c=$net.3:3300"
  run "$old" $name
done
/usr/bin/python3 -u - > acknowledged << 'END' &
import json, os, rados, time
with rados.Rados(conffile='') as cluster:
    count = 0
    while not os.path.exists('stop'):
        answer = cluster.mon_command(json.dumps({'prefix': 'config-key set', 'key': f'n/{count}', 'val': f'{count}'}), b'')
        assert answer[0] == 0, answer
        print(count := count + 1)
        time.sleep(0.02)
    kept = json.loads(cluster.mon_command('{"prefix": "config-key dump", "key": "n/"}', b'')[1])
    assert kept == {f'n/{number}': f'{number}' for number in range(count)}
END
writer=$!
# Each store must have data of the old release before it is upgraded.
soon says 'quorum 0,1,2' ceph mon stat
soon written $(($(wc -l < acknowledged) + 10))

turn "$mgrp" a
turn "$mgrp" b
if [ $old_format = 1 ]; then
  soon says 'not available until all monitors are upgraded' fails ceph osd tier add pool1 pool2
fi
turn "$old" a
turn "$old" b
for name in c b a; do turn "$mgrp" $name; done
soon says 'required: .*mgrp-format-2' ceph mon feature ls
ceph osd tier add pool1 pool2

if [ $old_format = 1 ]; then
  step "the quorum rejects the old release"
  run "$old" c
  soon grep 'needs features that this member has not' c.out
  soon gone "$(cat c.pid)"
  rm c.pid
else
  step "the old release rejoins, because the store format is the same"
  turn "$old" c
fi
turn "$mgrp" c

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
wait "$writer"
says "^$turns$" ceph config get osd osd_max_backfills
[ "$(ceph osd pool ls | wc -l)" = "$turns" ]
step "$(tail -n 1 acknowledged) writes, none failed or lost"
