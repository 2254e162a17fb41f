# shellcheck shell=bash
# What the scripts of this folder have in common: a real cluster in a folder that is gone afterwards, and managers of ours in it.
assets=$(realpath "$(dirname "$0")/..")
. "$assets/packaging/steps.sh"
mgrp=$(realpath "$1")
work=$(mktemp -d /tmp/mgrp-scene-XXXXXX)
export CEPH_CONF=$work/ceph.conf
cd "$work"

leave() {
  [ $? = 0 ] || { timeout 20 ceph health detail; tail -n 25 ./*.out ./mgr.[yz].log; } >&2 || true
  jobs -pr | xargs -r kill 2> /dev/null || true
  bash "$assets/ceph/real-cluster.sh" down "$work"
  rm -rf "$work"
}
trap leave EXIT

get() { no_proxy='*' /usr/bin/python3 -c 'import sys, urllib.request as web; print(web.urlopen(sys.argv[1]).read().decode())' "http://127.0.0.1:$1"; }

# cluster PORT OSDS [LINE...]
cluster() {
  GLOBAL_LINES=$(printf '%s\n' 'osd_class_dir = /usr/lib/x86_64-linux-gnu/rados-classes' 'osd_pool_default_pg_autoscale_mode = off' "${@:3}") \
    bash "$assets/ceph/real-cluster.sh" up "$work" "$1" "$2"
}

manager_key() {
  mkdir -p "mgr.$1"
  [ -e "mgr.$1/keyring" ] || ceph auth get-or-create "mgr.$1" mon 'profile mgr' osd 'allow *' mds 'allow *' > "mgr.$1/keyring"
}

# as_ceph_mgr NAME: whatever has that name on the PATH.
as_ceph_mgr() {
  manager_key "$1"
  ceph-mgr -i "$1" -k "$work/mgr.$1/keyring" 3>&-
}

# manager NAME [MODULES [PYTHON]]; $first_plugins come before the modules
manager() {
  manager_key "$1"
  "$mgrp" mgr run --id "$1" -c "$CEPH_CONF" -k "$work/mgr.$1/keyring" ${first_plugins:+--plugin-path "$first_plugins"} \
    --plugin-path "${2:-/usr/share/ceph/mgr}" --python "${3:-/usr/bin/python3}" >> "mgr.$1.out" 2>&1 &
  echo $! > "mgr.$1.pid"
}

# Also when its number has been given to a process of another test.
gone() { ! grep -qsF "$CEPH_CONF" "/proc/$1/environ"; }

# stop DAEMON [SIGNAL]
stop() {
  local pid
  pid=$(cat "$1.pid")
  kill "-${2:-TERM}" "$pid"
  soon gone "$pid"
  rm -f "$1.pid"
}

active() { soon says "mgr: $1\(active, since" ceph -s; }

# stand_in NAME...: from now on mgrp is started under these names of Ceph's.
stand_in() {
  mkdir -p "$work/bin"
  for name; do ln -sf "$mgrp" "$work/bin/$name"; done
  PATH=$work/bin:$PATH
}

# of ROOT PROGRAM...: with that release's /usr.
# shellcheck disable=SC2016
of() { unshare -m -- bash -c 'mount --bind "$0/usr" /usr && exec "$@"' "$@"; }
