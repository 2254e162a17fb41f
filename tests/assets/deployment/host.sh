#!/bin/bash
# host.sh PACKAGES SCRIPT [ARGUMENT...]: boots a disposable Debian 12 with systemd, podman and Ceph 16.2, and runs SCRIPT of this directory
# in it. The host has its own namespaces and no route out. It sees PACKAGES as /packages, and Ceph 20.2's files as /images/ceph.tar.
# It also sees packaging/kubernetes as /manifests, and the kubelet on the PATH if there is one.
# host.sh check [SCRIPT]: exits with 77 and prints the reason if this machine cannot boot such a host, or lacks a tool for SCRIPT.
# host.sh prepare: creates the two root file systems, which are kept in $MGRP_CEPH_ROOTS (/tmp). This needs the Debian mirror.
# With MGRP_KEEP_HOST=1 the host keeps running after the script, for nsenter; 'systemctl poweroff' in it cleans up.
here=$(realpath "$(dirname "$0")")
# shellcheck source=../packaging/steps.sh
. "$here/../packaging/steps.sh"
roots=${MGRP_CEPH_ROOTS:-/tmp}
cache=$roots/mgrp-host
# Raise this number when the root file systems change, so that older ones are created again.
complete=$cache/complete-2
kubelet=$(command -v kubelet || true)
groups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET || true)

unable() { echo "$*"; exit 77; }

check() {
  [ "${1:-}" != kubernetes.sh ] || [ -n "$kubelet" ] || unable "kubelet is not on the PATH; conda-forge has it in kubernetes-node"
  [ "$(id -u)" = 0 ] || unable "booting systemd in a container needs root"
  [ -e "$complete" ] || command -v debootstrap > /dev/null || unable "debootstrap is not installed"
  [ -e "$roots/ceph20/usr/bin/ceph-mgr" ] || unable "there is no Ceph 20.2 in $roots/ceph20"
  unshare --mount --pid --net --uts --ipc --cgroup --fork true || unable "this machine does not allow new namespaces"
  grep -qw overlay /proc/filesystems || unable "the kernel has no overlay file system"
  [ -n "$groups" ] || unable "no cgroup2 file system is mounted"
  mkdir "$groups/mgrp-check-$$" || unable "$groups is not writable"
  rmdir "$groups/mgrp-check-$$"
}

# Runs a function of this script in mount and PID namespaces that end with it.
isolated() { unshare --mount --pid --fork --kill-child --mount-proc "$0" "$@"; }

# install_in ROOT PACKAGE...
install_in() {
  mount -t proc proc "$1/proc"
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$1/usr/sbin/policy-rc.d"
  cp /etc/apt/apt.conf.d/* "$1/etc/apt/apt.conf.d"
  chroot "$1" apt-get update -qq
  chroot "$1" env DEBIAN_FRONTEND=noninteractive apt-get install -qqy --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "${@:2}"
}

make_host() {
  local root=$cache/root
  # shellcheck disable=SC2016 # apt expands it.
  debootstrap --variant=minbase bookworm "$root" "$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sort -u | head -n 1)"
  install_in "$root" systemd systemd-sysv systemd-container dbus iproute2 nftables procps jq rpm logrotate ceph-mon ceph-mgr \
    ceph-mgr-modules-core podman buildah crun catatonit openssh-server lvm2 chrony containerd runc python3-yaml \
    containernetworking-plugins selinux-policy-default setools
  chroot "$root" python3 -m compileall -q /usr/share/ceph/mgr
  rm "$root"/usr/sbin/policy-rc.d "$root"/etc/{hostname,resolv.conf}
  # Only what a test starts may run: no timers, and nothing that looks for disks.
  rm -f "$root"/etc/systemd/system/{default,multi-user,sysinit,timers,ceph}.target.wants/*
  # cephadm requires a time service. This one has no servers, and -x keeps it from setting the clock.
  : > "$root/etc/chrony/chrony.conf"
  echo 'DAEMON_OPTS="-x"' > "$root/etc/default/chrony"
  printf '[Unit]\nConditionCapability=\n' | install -D -m 644 /dev/stdin "$root/etc/systemd/system/chrony.service.d/container.conf"
  # podman's setting for running inside a container. Its own cgroups would need CAP_SYS_RESOURCE, which CI machines may lack.
  printf '[containers]\ncgroups = "disabled"\n' > "$root/etc/containers/containers.conf"
}

# No registry is needed: the Ceph image is the 20.2 chroot plus cephadm and the dashboard, on an overlay that leaves the chroot unchanged.
make_image() {
  local root=$cache/scratch/root
  mkdir -p "$cache"/scratch/{upper,work,root} "$cache/images"
  mount -t overlay -o "lowerdir=$roots/ceph20,upperdir=$cache/scratch/upper,workdir=$cache/scratch/work" none "$root"
  # This script fails without a running systemd, and would fail the installation too.
  rm -f "$root/var/lib/dpkg/info/ceph-mon.postinst"
  install_in "$root" ceph-mgr-cephadm ceph-mgr-dashboard python3-asyncssh openssh-client
  chroot "$root" dpkg --configure -a
  # With Python 3.14's new default, forkserver, Ceph's own manager often fails to load cephadm. Ceph's images have an older Python.
  sed -i "/_default_context = /s/'forkserver'/'fork'/" "$root"/usr/lib/python3.*/multiprocessing/context.py
  chroot "$root" python3 -m compileall -q /usr/share/ceph/mgr
  cp "$root/usr/sbin/cephadm" "$cache/images"
  # Without apt, dpkg and tar, the image proves that the Containerfile needs none of them.
  tar -C "$root" --one-file-system --anchored --exclude='./'{dev,root,run,tmp,var/cache,var/lib/apt,usr/share/doc,etc/apt}'/*' \
    --exclude='./usr/bin/'{'apt*','dpkg*',tar} -cf "$cache/images/ceph.tar" .
}

prepare() {
  exec 9> "$cache.lock"
  flock 9
  if [ ! -e "$complete" ]; then
    rm -rf --one-file-system "$cache"
    step "a Debian host and a Ceph image"
    { isolated make_host && isolated make_image; } > "$cache.log" 2>&1 || { tail -n 30 "$cache.log"; exit 1; }
    rm -rf --one-file-system "$cache/scratch"
    touch "$complete"
  fi
  exec 9>&-
}

# boot WORK GROUP PACKAGES: the exit status is that of the test's service.
boot() {
  local libraries loader
  libraries=$(echo "$cache"/root/usr/lib/*-linux-gnu)
  loader=$(echo "$libraries"/ld-linux-*.so.?)
  echo 0 > "$2/cgroup.procs"
  mount -t tmpfs none /run
  mount -t cgroup2 none /sys/fs/cgroup
  mount -t overlay -o "lowerdir=$cache/root,upperdir=$1/upper,workdir=$1/work" none "$1/root"
  # The host's own systemd-nspawn, so that this machine needs none. podman's overlays cannot be stored on an overlay.
  "$loader" --library-path "$libraries:$libraries/systemd" "$cache/root/usr/bin/systemd-nspawn" \
    --directory="$1/root" --machine=node1 --boot --register=no --keep-unit --private-network --console=pipe \
    --resolv-conf=off --timezone=off --link-journal=no --system-call-filter='add_key keyctl bpf' \
    --system-call-filter='landlock_create_ruleset landlock_add_rule landlock_restrict_self' \
    --bind="$1/containers:/var/lib/containers" --bind="$1/results:/results" \
    --bind-ro="$3:/packages" --bind-ro="$cache/images:/images" --bind-ro="${here%/*}:/assets" \
    --bind-ro="${here%/tests/*}/packaging/kubernetes:/manifests" ${kubelet:+--bind-ro="$kubelet:/usr/local/bin/kubelet"} < /dev/null
}

clean_up() {
  soon grep -q 'populated 0' "$group/cgroup.events"
  find "$group" -depth -type d -delete
  rm -rf --one-file-system "$work"
}

run() {
  local status=0 action=exit-force
  [ -z "${MGRP_KEEP_HOST:-}" ] || action=none
  work=$(mktemp -d "$cache/run.XXXXXX") group=$groups/mgrp-host-$$
  mkdir -p "$group" "$work"/{upper/etc/systemd/system/multi-user.target.wants,work,root,containers,results}
  trap clean_up EXIT
  cat > "$work/upper/etc/systemd/system/test.service" << END
[Unit]
SuccessAction=$action
FailureAction=$action
[Service]
Environment=HOME=/root
WorkingDirectory=/root
ExecStart=/assets/deployment/${*:2}
StandardOutput=append:/results/output
RuntimeMaxSec=30min
KillMode=process
END
  ln -s ../test.service "$work/upper/etc/systemd/system/multi-user.target.wants"
  isolated boot "$work" "$group" "$(realpath "$1")" > "$work/results/console" 2>&1 || status=$?
  cat "$work/results/output" || tail -n 30 "$work/results/console"
  # A host that stops for another reason also exits with 0.
  [ $status = 0 ] && [ -e "$work/results/passed" ]
}

case ${1:?usage: host.sh PACKAGES SCRIPT [ARGUMENT...]} in
  check | prepare | make_host | make_image | boot) "$@" ;;
  *) check "${2:-}"; prepare; run "$@" ;;
esac
