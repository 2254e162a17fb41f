#!/bin/bash
# upgrade.sh MGRP ROOT...: from this machine's Ceph to that of each chroot in turn, managers first; two of ours are in charge throughout.
. "$(dirname "$0")/common.sh"
NO_MGR=1 cluster 31640 2 'osd_fast_shutdown = false' # memstore writes its objects down only at a slow end.

running() { of "$old" ceph module ls | awk '/ running / && $1 != "restful" && $1 != "nvmeof" { print $1 }'; } # 20.2 has no restful.
ran() { [ -z "$(running | comm -13 - modules)" ]; }

# With the tools of the release that is being left.
check() {
  step "$1"
  soon says 'mgr: [yz]\(active, since.*1/1 daemons up.*2 up.*usage: .*pgs: +[0-9]+ active\+clean' of "$old" ceph -s
  soon ran
  soon says 'cephfs.*active' of "$old" ceph fs status
  soon says fsdata of "$old" ceph osd pool autoscale-status
  soon says kept of "$old" ceph fs subvolume ls cephfs
  soon says mode of "$old" ceph balancer status
  says '^precious$' of "$old" rados -p fsdata get object -
  fails says 'MGR_MODULE|CRASH' of "$old" ceph health detail 2> /dev/null
}

old=/
manager y
active y
manager z
soon ceph fs subvolume create cephfs kept
echo precious | rados -p fsdata put object -
soon fails says starting ceph module ls
running > modules
check "$(ceph --version)"

for new in "${@:2}"; do
  read -r _ _ version _ release _ < <(of "$new" ceph --version)
  # shellcheck disable=SC2016
  printf '#!/bin/bash\nexec bash %q python %q "$0" "$@"\n' "$assets/ceph/other-release.sh" "$new" > "python-$release"
  chmod 700 "python-$release"
  for name in z y; do
    stop "mgr.$name"
    of "$old" ceph mgr fail "$name" || true
    manager "$name" "$new/usr/share/ceph/mgr" "$work/python-$release"
    soon says "$version" of "$old" ceph mgr metadata "$name"
    check "mgr.$name of $version"
  done
  stop mon.a
  of "$new" ceph-mon -i a
  check "the monitor of $version"
  for daemon in osd.0 osd.1 mds.m; do
    stop "$daemon"
    of "$new" "ceph-${daemon%.*}" -i "${daemon#*.}" -k "$work/$daemon/keyring" 2>> "$daemon.out"
    soon says "$version" of "$old" ceph "${daemon%.*}" metadata "${daemon#*.}"
    check "$daemon of $version"
  done
  of "$new" ceph osd require-osd-release "$release"
  check "require-osd-release $release"
  old=$new
done

[ "$release" = tentacle ] || exit 0
step "the balancer scores primaries as the monitors do, and evens them out"
soon of "$new" ceph osd set-require-min-compat-client reef
of "$new" ceph osd pool create reads 32
of "$new" ceph balancer off
of "$new" ceph balancer mode read
score() { of "$new" ceph osd pool ls detail | sed -n "s/.*'reads'.*read_balance_score //p"; }
soon says '^[0-9]+ pgs: [0-9]+ active\+clean;' of "$new" ceph pg stat
says '^1\.[0-9]?[1-9]' score
soon says "read_balance_scores [^}]*'reads': $(score | sed 's/0$//')[,}]" of "$new" ceph balancer eval reads
soon of "$new" ceph balancer optimize even reads
of "$new" ceph balancer execute even
says '^1.00$' score

step "an MSR rule, which locks older clients out: our tool gets in, and modules see its groups where they are"
soon of "$new" ceph osd set-require-min-compat-client squid --yes-i-really-mean-it
of "$new" ceph osd erasure-code-profile set wide k=2 m=1 crush-num-failure-domains=1 crush-osds-per-failure-domain=3
of "$new" ceph osd pool create wide 8 erasure wide
says choosemsr timeout 60 "$mgrp" ceph osd crush rule dump wide
says "$version" timeout 60 "$mgrp" ceph tell osd.0 version
soon says "'wide': \{'pgs': \{0: 8, 1: 8\}" "$mgrp" ceph balancer eval-verbose wide
