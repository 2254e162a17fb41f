#!/bin/bash
# arm64.sh PACKAGES: boots Debian 12 for arm64 under qemu, and runs arm64-guest.sh in it against this machine's Ceph.
# It exits with 77 and prints the reason if it cannot run here. The root file system is kept in $MGRP_CEPH_ROOTS (/tmp).
here=$(realpath "$(dirname "$0")")
# shellcheck source=steps.sh
. "$here/steps.sh"
root=${MGRP_CEPH_ROOTS:-/tmp}/mgrp-arm64

unable() { echo "$*"; exit 77; }

outside() {
  local archives=("$(realpath "$1")"/mgrp-*-linux-arm64.tar.gz)
  [ "$(id -u)" = 0 ] || unable "a network namespace needs root"
  for program in qemu-system-aarch64 cpio mke2fs ip ceph-mon ceph-osd; do
    command -v $program > /dev/null || unable "$program is not installed"
  done
  [ -c /dev/net/tun ] || unable "there is no /dev/net/tun"
  unshare --mount --pid --net --fork true || unable "this machine does not allow new namespaces"
  [ -e "${archives[0]}" ] || unable "there is no archive for arm64; its build needs gcc-aarch64-linux-gnu"
  "$here/debian-root.sh" bookworm arm64 "$root" libssl3 busybox-static linux-image-cloud-arm64
  # Bytecode does not depend on the architecture, and compiling it under emulation takes minutes.
  /usr/bin/python3 -m compileall -q -s "$root" -p / "$root"/usr/lib/python3.*/

  work=$(mktemp -d "$root.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  # The daemons and the guest have no route out, and are killed when the namespace's first process exits.
  unshare --mount --pid --net --fork --kill-child --mount-proc "$0" isolated "$work" "${archives[0]}"
}

start_ceph() {
  ip link set lo up
  ip tuntap add guest mode tap
  ip address add 192.0.2.1/24 dev guest
  ip link set guest up
  # The guest's clock runs much slower than this machine's. With a grace above the uptime, ceph-mon fails every manager.
  local grace
  grace=$(cut -d . -f 1 /proc/uptime)
  CLUSTER_IP=192.0.2.1 NO_MGR=1 NO_MDS=1 GLOBAL_LINES="mon_mgr_beacon_grace = $grace"$'\nmon_session_timeout = 3600' \
    "$here/../ceph/real-cluster.sh" up cluster 3300 2
  ceph osd pool create risky 8
  ceph osd pool set risky min_size 1
}

ceph() { command ceph -c cluster/ceph.conf "$@"; }

# make_disk ARCHIVE
make_disk() {
  cp -al "$root" disk
  rm -r disk/{boot,lib/modules}
  mkdir -p disk/{opt/mgrp,assets,etc/ceph}
  tar -xf "$1" -C disk/opt/mgrp --strip-components=1
  /usr/bin/python3 -m compileall -q -s disk -p / disk/opt/mgrp/sdk/python
  cp -r "$here" disk/assets
  grep -E '^(\[global]|fsid|mon_host)' cluster/ceph.conf > disk/etc/ceph/ceph.conf
  install -o 1000 -m 600 cluster/keyring disk/etc/ceph/keyring
  mke2fs -q -t ext4 -d disk disk.img 2G
}

make_initramfs() {
  mkdir -p initramfs/{bin,dev,root}
  cp "$root/bin/busybox" initramfs/bin
  (cd "$root" && find lib/modules -regextype egrep -regex '.*/(virtio.*|.*failover)\.ko' -print0) |
    (cd "$root" && xargs -0 cp --parents -t "$OLDPWD/initramfs")
  install /dev/stdin initramfs/init << 'END'
#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t devtmpfs none /dev
depmod
for module in virtio_mmio virtio_blk virtio_net; do modprobe $module; done
mount -t ext4 /dev/vda /root
mount -t proc none /root/proc
mount -t sysfs none /root/sys
mount --move /dev /root/dev
mkdir -m 1777 /root/dev/shm
ln -s /proc/self/fd /root/dev/fd
ip link set lo up
ip address add 192.0.2.2/24 dev eth0
ip link set eth0 up
exec switch_root /root /bin/bash -c 'PATH=/usr/sbin:/usr/bin:/bin HOME=/home/user \
  chroot --userspec=1000:1000 / /assets/packaging/arm64-guest.sh; /bin/busybox poweroff -f'
END
  (cd initramfs && find . | cpio --quiet -o -H newc) > initramfs.cpio
}

# isolated WORK ARCHIVE
isolated() {
  cd "$1"
  step "a Ceph cluster without a manager"
  start_ceph
  step "the guest's disk"
  make_disk "$2"
  make_initramfs
  step "the guest boots"
  # With -icount, the guest's clock counts instructions, so slow emulation does not trigger timeouts.
  timeout 35m qemu-system-aarch64 -machine virt -cpu cortex-a72 -m 3G -icount shift=0 -no-reboot \
    -nodefaults -display none -serial stdio \
    -kernel "$root"/boot/vmlinuz-* -initrd initramfs.cpio -append 'console=ttyAMA0 quiet panic=-1' \
    -drive file=disk.img,format=raw,if=none,id=disk,cache=unsafe -device virtio-blk-device,drive=disk \
    -netdev tap,id=net,ifname=guest,script=no,downscript=no -device virtio-net-device,netdev=net < /dev/null | tee console
  grep -q '^== .*: passed' console
  says '"arch": "aarch64"' ceph mgr metadata y
}

case ${1:?usage: arm64.sh PACKAGES} in
  isolated) "$@" ;;
  *) outside "$1" ;;
esac
