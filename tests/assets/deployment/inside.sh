# shellcheck shell=bash
# Shared by the scripts that run in the host of host.sh.
# shellcheck source=../packaging/steps.sh
. /assets/packaging/steps.sh
[ "$(systemd-detect-virt --container)" = systemd-nspawn ] || { echo "this script changes its host; start it with host.sh" >&2; exit 2; }
patience=240
address=192.0.2.1

finish() {
  if [ $? = 0 ]; then
    step "passed"
    touch /results/passed
  else
    journalctl --no-pager --lines 60 | cut -c 1-300
  fi
}
trap finish EXIT

if [ ! -e /sys/class/net/eth0 ]; then
  ip link add eth0 type veth peer name peer0
  ip address add "$address/24" dev eth0
  ip link set eth0 up
  ip link set peer0 up
  printf '127.0.0.1 localhost\n%s node1\n' "$address" > /etc/hosts
fi

# build_images MONITOR: localhost/ceph:20, and localhost/mgrp:20 on top of it.
build_images() {
  step "the images"
  podman image exists localhost/ceph:20 || podman import --quiet /images/ceph.tar localhost/ceph:20
  build_image --build-arg BASE=localhost/ceph:20 --build-arg "MONITOR=$1" --tag localhost/mgrp:20
}

# Chroot isolation needs no cgroups.
build_image() { podman build --isolation chroot --network host --pull=never "$@" /packages; }

# manager_runs NAME mgrp|ceph: the manager is in the MgrMap, and is that implementation.
manager_runs() {
  ceph mgr dump -f json | jq -e --arg name "$1" '[.active_name, .standbys[].name] | index($name)' > /dev/null &&
    [ "$(ceph mgr metadata "$1" -f json | jq -r 'if has("mgrp_version") then "mgrp" else "ceph" end')" = "$2" ]
}

is_active() { ceph mgr stat -f json | jq -e --arg name "$1" '.available and .active_name == $name' > /dev/null; }
