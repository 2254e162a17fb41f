#!/bin/bash
# clean-machine.sh PACKAGES: the .deb and the archive on a Debian 13 without .NET, from the upgrade of the first release to the purge.
# It needs root, debootstrap, lintian, mypy and python3-venv, and keeps the chroot and the first release in $MGRP_CEPH_ROOTS (/tmp).
. "$(dirname "$0")/steps.sh"
arch=$(dpkg --print-architecture)

if [ "$1" != inside ]; then
  here=$(realpath "$(dirname "$0")") root=${MGRP_CEPH_ROOTS:-/tmp}/mgrp-clean shared=${MGRP_CEPH_ROOTS:-/tmp}/mgrp-clean-shared
  lintian --fail-on error "$1"/*_{"$arch",all}.deb
  mkdir -p "$shared"
  if [ ! -e "$root/complete" ]; then
    step "a clean Debian"
    # shellcheck disable=SC2016
    debootstrap --variant=minbase trixie "$root" "$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sort -u | head -n 1)"
    cp /etc/apt/apt.conf.d/*prox* "$root/etc/apt/apt.conf.d" 2> /dev/null || true
    chroot "$root" sh -c 'apt-get update -q && apt-get install -qy --download-only --no-install-recommends python3 nodejs systemd logrotate'
    touch "$root/complete"
  fi
  if [ ! -e "$shared/first.deb" ]; then
    step "the first release, which had no package: as its docs published it, in one"
    first=$(mktemp -d)
    git -C "$here/../../.." archive e35ee3b | tar -x -C "$first"
    rm "$first/global.json" # Today's .NET builds and runs it.
    dotnet publish -v q -r "linux-${arch/amd/x}" "$first/src/MgrPlatform.Cli" -p:MgrpNative=false -p:RunAnalyzers=false \
      -p:TreatWarningsAsErrors=false -p:NuGetAudit=false -p:RollForward=Major -o "$first/deb/usr/lib/mgrp" --disable-build-servers
    printf 'Package: mgrp\nVersion: 0.1.0\nArchitecture: %s\nMaintainer: none\nDescription: the first release\n' "$arch" |
      install -D /dev/stdin "$first/deb/DEBIAN/control"
    dpkg-deb -Zgzip --build "$first/deb" "$shared/first.deb"
    rm -rf "$first"
  fi
  "$here/authors.sh" "$1" "$shared"
  overlay "$root" "$1" "$shared" "$0"
  exit
fi

step "the archive, with no interpreter at all"
fails command -v dotnet python3 node
tar -xf /packages/mgrp-*-"linux-${arch/amd/x}".tar.gz -C /opt
has_notices /opt/mgrp-*/NOTICE
cd "$(mktemp -d)"
mkdir plugins
dev_up /opt/mgrp-*/mgrp --plugin-path plugins
says 'fsstatus +python +unsupported.*rest +dotnet +running.*webhook +javascript +running' /opt/mgrp-*/mgrp ceph module ls
PATH=$(echo /opt/mgrp-*):$PATH /assets/packaging/without-node.sh
dev_down

step "the first release makes a cluster"
DEBIAN_FRONTEND=noninteractive apt-get install -qqy --no-download --no-install-recommends python3 nodejs systemd logrotate > /dev/null
dpkg -i /shared/first.deb
DOTNET_ROOT=$(echo /opt/mgrp-*/runtime)
export DOTNET_ROOT
# On a busy machine, that release's simulated OSDs can report objects in a pool before 'fs new' has taken it.
for attempt in 1 2 3; do
  cd "$(mktemp -d)"
  if dev_up /usr/lib/mgrp/mgrp; then break; fi
  says "pool 'fsmeta' already contains some objects" cat dev.log
  [ $attempt -lt 3 ]
done
/usr/lib/mgrp/mgrp ceph config-key set mgr/webhook/kept 'since the first release'
dev_down
unset DOTNET_ROOT

step "the upgrade goes on with it"
apt-get install -qy --no-install-recommends /packages/mgrp_*_"$arch".deb
has_notices /usr/lib/mgrp/NOTICE
says 'routes.cpython-3' ls /usr/lib/mgrp/sdk/python/mgrp_runtime/__pycache__
dev_up mgrp
says 'since the first release' mgrp ceph config-key get mgr/webhook/kept
says 'fsstatus +python +running.*rest +dotnet +running.*webhook +javascript +running' mgrp ceph module ls
says '^$' systemd-analyze verify --man=no mgrp-mgr@x.service mgrp-mon@a.service
logrotate --debug /etc/logrotate.d/mgrp 2> /dev/null

step "modules with dependencies, and those of the index"
for package in /shared/*.mgrp; do says 'and runs' mgrp ceph module install -i "$package"; done
for module in osd_flaps fsstatus rest webhook; do says 'and runs' mgrp ceph module install $module; done
mgrp ceph mgr fail
soon says '"available": true' mgrp ceph mgr stat
says '^it-works$' mgrp ceph with pip
says '^1m$' mgrp ceph with npm
says '^1.2.0$' mgrp ceph with nuget
mgrp ceph osd flaps
for module in with_{pip,npm,nuget} osd_flaps fsstatus rest webhook; do mgrp ceph module remove "$module"; done
dev_down

step "downgrade, removal, purge"
dpkg -i /shared/first.deb
DOTNET_ROOT=$(echo /opt/mgrp-*/runtime) dev_up /usr/lib/mgrp/mgrp
dev_down
dpkg -i /packages/mgrp_*_"$arch".deb
install -D /dev/null /var/lib/ceph/mon/ceph-a/store.db
dpkg -r mgrp
says '^/etc/logrotate.d/mgrp$' find /etc /usr -name '*mgrp*'
dpkg -P mgrp
says '^$' find /etc /usr /var/log -name '*mgrp*'
[ -e /var/lib/ceph/mon/ceph-a/store.db ]
