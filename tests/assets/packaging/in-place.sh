#!/bin/bash
# in-place.sh PACKAGES ROOT: on a copy of a machine that has Ceph, the packages replace ceph-mgr in a running cluster and put it back.
. "$(dirname "$0")/steps.sh"
[ "$1" = inside ] || { overlay "$2" "$1" "$1" "$0"; exit; }
trap '[ $? = 0 ] || tail -n 30 /var/log/ceph/ceph-mgr.x.log /root/stderr' EXIT
cd /root

step "a cluster of Ceph's own"
GLOBAL_LINES='osd_pool_default_pg_autoscale_mode = off' bash /assets/ceph/real-cluster.sh up /root/cluster 31500 3
install -d -o ceph -g ceph /run/ceph /var/log/ceph /var/lib/ceph/mgr/ceph-x
install -o ceph -m 600 cluster/mgr.x/keyring /var/lib/ceph/mgr/ceph-x
cp cluster/keyring /etc/ceph/ceph.client.admin.keyring
grep -E '^(\[global|fsid|mon_host|public_addr)' cluster/ceph.conf > /etc/ceph/ceph.conf
soon says 'active\+clean' ceph -s
theirs=$(ceph-mgr --version)
kill -KILL "$(cat cluster/mgr.x.pid)"

step "the packages"
dpkg -i /packages/mgrp_*_"$(dpkg --print-architecture)".deb /packages/mgrp-as-ceph-mgr_*.deb
[[ $(ceph-mgr --version) = "$theirs mgrp "* && $(ceph-mgr --no-config-file --version) = "$theirs mgrp "* ]]

# devicehealth of Debian's 20.2.4 cannot open its database under ceph-mgr either. Crashes are judged by their details, which name the module.
troubles() {
  { ceph health detail; ceph module ls; } | sed -nE '/devicehealth.*disk I.O error|module devicehealth crashed|RECENT_MGR_MODULE_CRASH/d
    /MGR_| (failed|unsupported|backoff|crashed in) /p'
}

serves() {
  step "$*"
  ceph mgr fail x
  "$@" 2> stderr &
  soon says mgrp_version ceph mgr metadata x
  soon says '"pg_ready":true' ceph pg stat -f json
  soon says 'mgr: x\(active, since.*3 up.*usage: .*active\+clean' ceph -s
  says '^ceph$' stat -c %U "/proc/$!"
  says active ceph daemon mgr.x status
  soon says 'cephfs.*active' ceph fs status
  soon says mode ceph balancer status
  soon ceph crash ls
  soon ceph fs subvolume create cephfs "volume$!"
  soon ceph osd pool autoscale-status
  says 'installed.* and runs' ceph module install pool_growth
  ceph pool growth
  soon says '^$' troubles
  kill $!
  wait $!
}
serves /usr/bin/ceph-mgr -f --cluster ceph --id x --setuser ceph --setgroup ceph
says 'process ceph-mgr' cat /var/log/ceph/ceph-mgr.x.log
rm /var/log/ceph/ceph-mgr.x.log
serves /usr/bin/ceph-mgr -n mgr.x -f --setuser ceph --setgroup ceph \
  --default-log-to-file=false --default-log-to-journald=true --default-log-to-stderr=false
[ ! -e /var/log/ceph/ceph-mgr.x.log ]

step "Ceph's is back"
ceph mgr module disable pool_growth
dpkg -r mgrp-as-ceph-mgr
[ "$(ceph-mgr --version)" = "$theirs" ]
ceph mgr fail x
ceph-mgr --id x --setuser ceph --setgroup ceph
soon says 'mgr: x\(active, since' ceph -s

step "a cluster of ours, with this release's tools"
rm /etc/ceph/ceph.conf
/assets/packaging/by-name.sh /usr/bin/mgrp
