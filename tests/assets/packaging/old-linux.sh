#!/bin/bash
# old-linux.sh PACKAGES: an unprivileged user runs the archive on Debian 11, which has glibc 2.31, OpenSSL 1.1 and Python 3.9.
# It exits with 77 and prints the reason if it cannot run here. The root file system is kept in $MGRP_CEPH_ROOTS (/tmp).
# shellcheck source=steps.sh
. "$(dirname "$0")/steps.sh"
export PATH=$PATH:/bin:/sbin

unable() { echo "$*"; exit 77; }

outside() {
  local root=${MGRP_CEPH_ROOTS:-/tmp}/mgrp-debian11 package
  [ "$(id -u)" = 0 ] || unable "a chroot needs root"
  command -v ip > /dev/null || unable "iproute2 is not installed"
  unshare --mount --pid --net --fork true || unable "this machine does not allow new namespaces"
  package=$(echo "$1"/mgrp_*_"$(dpkg --print-architecture)".deb)
  if [[ $(dpkg-deb --field "$package" Depends) != *'libc6 (>= 2.28)'* ]]; then
    command -v micromamba > /dev/null || unable "the packages need a newer glibc, because micromamba is not installed"
  fi
  "$(dirname "$0")/debian-root.sh" bullseye "$(dpkg --print-architecture)" "$root" libssl1.1 tar gzip
  unshare --net "$0" isolated "$root" "$1"
}

isolated() {
  ip link set lo up
  overlay "$1" "$2" "$2" "$0"
}

inside() {
  echo 'nameserver 127.0.0.1' > /etc/resolv.conf
  echo 'hosts: files' > /etc/nsswitch.conf
  # As on Enterprise Linux 8, where python3 is 3.6. It fails every module that is started with it.
  rm /usr/bin/python3
  printf '#!/bin/sh\necho /usr/bin/python3; echo 3.6.8\n' | install /dev/stdin /usr/bin/python3
  python3.9 /assets/packaging/srv_server.py /home/user/port &
  chroot --userspec=1000:1000 / env HOME=/home/user "$0" as_user
}

as_user() {
  cd
  trap '[ $? = 0 ] || tail -n 25 ./*.log >&2' EXIT
  says '^1000$' id -u
  says '^glibc 2.31$' python3.9 -c 'import os; print(os.confstr("CS_GNU_LIBC_VERSION"))'
  local architecture=x64
  [ "$(uname -m)" = x86_64 ] || architecture=arm64
  tar -xf /packages/mgrp-*-"linux-$architecture".tar.gz
  PATH=$(echo "$PWD"/mgrp-*):$PATH

  step "mgrp dev runs a module of each language"
  dev_up mgrp --mgrs 1
  soon says 'fsstatus +python +running.*rest +dotnet +running.*webhook +javascript +running' mgrp ceph module ls
  mgrp ceph config-key set sample kept

  step "the monitor's store survives a restart"
  dev_down
  dev_up mgrp --mgrs 1
  says '^kept$' mgrp ceph config-key get sample

  step "mgrp run"
  mgrp ceph auth get-or-create client.mgrp mon 'allow r' mgr 'allow r' -o mgrp.keyring
  mgrp ceph osd pool create risky 8
  mgrp ceph osd pool set risky min_size 1
  soon says 'POOL_MIN_SIZE.*risky' mgrp run --id mgrp -k mgrp.keyring checkup
  says 'USABLE NOW' mgrp run --id mgrp -k mgrp.keyring rebalance plan
  says 'POOL_MIN_SIZE' mgrp-host run --id mgrp -k mgrp.keyring checkup

  step "a sidecar"
  mgrp sidecar --dir sidecar --id mgrp -k mgrp.keyring > sidecar.log 2>&1 &
  local sidecar=$!
  soon says READY cat sidecar.log
  mgrp ceph --dir sidecar mgr module enable checkup
  soon says 'POOL_MIN_SIZE' mgrp ceph --dir sidecar checkup
  kill "$sidecar"
  wait "$sidecar"

  step "the monitor is found through DNS"
  [[ $(mgrp ceph mon dump) =~ v2:127.0.0.1:([0-9]+) ]]
  echo "${BASH_REMATCH[1]}" > port
  says 'quorum a' mgrp ceph -c /dev/null --id mgrp -k mgrp.keyring status
  dev_down
  step passed
}

case ${1:?usage: old-linux.sh PACKAGES} in
  isolated | inside | as_user) "$@" ;;
  *) outside "$1" ;;
esac
