#!/bin/bash
# large-store.sh MGRP [MIB]: a manager with the heap limit of a 1 GiB container imports a store of MIB (128), replaces it with another
# one, and exports both, while the module is enabled. It prints the manager's peak memory after each step.
# shellcheck source=../packaging/steps.sh
. "$(dirname "$0")/../packaging/steps.sh"
mgrp=$(realpath "$1")
mib=${2:-128}
work=$(mktemp -d /tmp/mgrp-large-XXXXXX)
cd "$work"
umask 022

clean_up() {
  [ "$1" = 0 ] || tail -n 25 ./*.log >&2 || true
  jobs -pr | xargs -r kill || true
  wait
  rm -rf "$work"
}
trap 'clean_up $?' EXIT

unset CEPH_CONF CEPH_ARGS
ceph() { timeout 900 "$mgrp" ceph -c "$work/.mgrp/ceph.conf" "$@"; }
peak() { step "$1; the manager's peak is $(awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/$manager/status") MiB"; }

# generate NAME: writes an export with random text, which gzip shrinks by only a quarter.
generate() {
  python3 - "$1" "$mib" << 'EOF'
import base64, json, random, sys
source = random.Random(sys.argv[1])
count = int(sys.argv[2]) * 64
values = {f'{key:08}': base64.b64encode(source.randbytes(12282)).decode() for key in range(count)}
export = {'format': 1, 'encoding_check': '\u00fc\u20ac\u0416', 'module': 'large', 'store_version': 1, 'values': values}
with open(sys.argv[1], 'w', encoding='utf-8') as file:
    print(json.dumps(export, indent=2, ensure_ascii=False), file=file)
EOF
}

# import FILE: the input of a command has at most 127 MiB.
import() {
  if [ "$mib" -gt 126 ]; then gzip -1 < "$1" > input; else cp "$1" input; fi
  says 'were imported' ceph module import large -i input
  ceph module wait large --seconds 0
}

exports() {
  ceph module export large -o exported "${@:2}"
  cmp "$1" exported
}

mkdir -p plugins/large
echo '{"name": "large", "version": "1.0.0", "language": "python", "capabilities": {"store": ["*"]}}' \
  > plugins/large/plugin.json
printf 'from mgr_module import MgrModule\n\n\nclass Module(MgrModule):\n    pass\n' > plugins/large/module.py
generate first
generate second

# The dev cluster's own manager shares a heap with the monitor, so another one replaces it.
mkfifo console
"$mgrp" dev --mgrs 1 --osds 0 <> console > dev.log 2>&1 &
soon says READY cat dev.log
echo 'stop mgr.x' > console
soon fails test -e .mgrp/mgr.x.asok
# .NET limits its heap to 75% of a container's memory.
DOTNET_GCHeapHardLimit=0x30000000 "$mgrp" mgr run --id x -c .mgrp/ceph.conf --state "$work/state" --plugin-path plugins 2> mgr.log &
manager=$!
soon ceph mgr module enable large
ceph module wait large --seconds 0
peak 'started'

import first
peak "imported $mib MiB"
import second
peak 'imported other values over them'
exports second
peak 'exported the store'
exports first --copy 1
peak 'exported the copy'
fails grep OutOfMemory mgr.log
