# shellcheck shell=bash
# What rolling.sh and old-stores.sh share: the monitors a, b and c of the earlier mgrp in $2, which .ci/build-commit builds.
old=$(realpath "${2:?usage: ${0##*/} MGRP OLD}")
# shellcheck source=../manager/common.sh
. "$(dirname "$0")/../manager/common.sh"
net=127.$((RANDOM % 250 + 1)).$((RANDOM % 250 + 1))
printf '[global]\nmon_host = %s\nkeyring = %s\n' "v2:$net.1:3300,v2:$net.2:3300,v2:$net.3:3300" "$work/keyring" > ceph.conf

# run PROGRAM NAME [OPTION...]: starts or restarts a monitor.
run() {
  [ ! -e "$2.pid" ] || stop "$2"
  "$1" mon run --id "$2" --data "$2" "${@:3}" >> "$2.out" 2>&1 &
  echo $! > "$2.pid"
}

fsid=$(< /proc/sys/kernel/random/uuid)
for name in a b c; do
  "$old" mon mkfs --id $name --data $name --fsid "$fsid" --keyring keyring --cipher aes \
    --mon "a=$net.1:3300" --mon "b=$net.2:3300" --mon "c=$net.3:3300"
  run "$old" $name
done
soon says 'quorum 0,1,2' ceph mon stat
