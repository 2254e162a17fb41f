#!/bin/bash
# old-stores.sh MGRP OLD: stops all three monitors of an earlier release, and starts MGRP on their stores.
# shellcheck source=three-monitors.sh
. "$(dirname "$0")/three-monitors.sh"

contents() {
  ceph fsid
  ceph osd pool ls
  ceph osd pool get pool1 size
  ceph auth get-key client.kept && echo
  ceph config get osd osd_max_backfills
  ceph config-key dump n/ | tr -d ' \n'
}

step "$("$old" --version) stores data"
ceph osd pool create pool1 1
ceph osd pool create pool2 1
ceph osd pool set pool1 size 2
ceph auth get-or-create client.kept mon 'allow r' > kept.keyring
ceph config set osd osd_max_backfills 7
for number in {1..20}; do echo "config-key set n/$number $number"; done | ceph 2> /dev/null
contents > expected
says '"n/20":"20"' cat expected
for name in a b c; do stop $name; done

step "$("$mgrp" --version) opens the stores"
for name in a b c; do run "$mgrp" $name; done
soon says 'quorum 0,1,2' ceph mon stat
contents | diff expected -
says "$fsid" ceph -n client.kept -k kept.keyring fsid

step "the stores have the current format, and accept writes"
soon says 'required: .*mgrp-format-2' ceph mon feature ls
ceph osd tier add pool1 pool2
step passed
