#!/bin/bash
# newer-sdk.sh OLD NEW: a manager of the OLD mgrp (the newest release) refuses a C# package that the NEW one has built. It runs the
# previous package instead, or yields to a standby. Needs the .NET SDK and jq.
# shellcheck source=../packaging/steps.sh
. "$(dirname "$0")/../packaging/steps.sh"
old=$(realpath "$1")
new=$(realpath "$2")
work=$(mktemp -d /tmp/mgrp-sdk-XXXXXX)
cd "$work"

clean_up() {
  [ "$1" = 0 ] || tail -n 25 ./*.log .mgrp/mgr.x.log >&2 || true
  jobs -pr | xargs -r kill || true
  wait
  rm -rf "$work"
}
trap 'clean_up $?' EXIT

unset CEPH_CONF CEPH_ARGS
ceph() { timeout 120 "$new" ceph -c "$work/.mgrp/ceph.conf" "$@"; }
is_active() { [ "$(ceph mgr stat | jq -r 'select(.available).active_name')" = "$1" ]; }
runs() { [ "$(ceph module info hello -f json | jq -r '"\(.state) \(.version)"')" = "running $1" ]; }

# fail_over FROM TO
fail_over() {
  soon says '"num_standby": *1' ceph mgr stat
  ceph mgr fail "$1"
  soon is_active "$2"
}

step "both versions pack a project of the old one"
mkdir author
(cd author && "$old" module new hello --lang dotnet > /dev/null)
"$old" module pack author/hello --no-check
sed -i 's/"0.1.0"/"0.2.0"/' author/hello/plugin.json
"$new" module pack author/hello --no-check

step "the old standby reports the new package"
dev_up "$new" --mgrs 1
ceph auth get-or-create mgr.old mon 'profile mgr' osd 'allow *' mds 'allow *' > keyring
"$old" mgr run --id old -c .mgrp/ceph.conf -k keyring --state "$work/state" >> old.log 2>&1 &
soon says '"num_standby": *1' ceph mgr stat
ceph module install -i hello-0.1.0.mgrp
says 'standby mgr.old reports a problem.*sdk_version' ceph module upgrade hello --watch-seconds 20 -i hello-0.2.0.mgrp
soon says "MGR_MODULE_VERSION.*'hello' is 0.2.0 on mgr.x.*sdk_version" ceph health detail

step "after a failover, it runs the previous package"
fail_over x old
soon runs 0.1.0
fail_over old x
soon runs 0.2.0

step "without a previous package, it yields"
ceph module remove hello
ceph module install -i hello-0.2.0.mgrp
fail_over x old
soon is_active x
soon runs 0.2.0
says 'mgr.old fails over to a standby, because .*sdk_version' ceph log last 200
step passed
