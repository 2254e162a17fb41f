#!/bin/bash
# kernel.sh MGRP ROOT [OPTION]: a Linux kernel in a virtual machine maps an image and mounts the file system, on three monitors of ours, while
# daemons go. ROOT is an unpacked linux-image package (dpkg -x), OPTION one like ms_mode=secure.
# It needs qemu-system-x86, busybox-static, cpio and kmod, and makes a network of its own.
if [ -z "${HAS_OWN_NETWORK:-}" ]; then HAS_OWN_NETWORK=1 exec unshare --net "$0" "$@"; fi
kernel=$(realpath "$2")
. "$(dirname "$0")/../manager/common.sh"
ip link set lo up
ip tuntap add guest mode tap
ip address add 192.0.2.1/24 dev guest
ip link set guest up
stand_in ceph-mon
CLUSTER_IP=192.0.2.1 MONS=3 NO_MGR=1 cluster 6788 2 'auth_mon_ticket_ttl = 60' 'auth_service_ticket_ttl = 60' \
  'osd_fast_shutdown = false' # Or memstore saves nothing.
manager y "$work/bin"
ceph osd pool create rbd 4
rbd create --size 8 --image-feature layering,exclusive-lock disk
patience=180
soon says up:active ceph mds stat

version=$(ls "$kernel/lib/modules")
mkdir -p guest/{bin,dev,sys,proc,mnt}
cp /bin/busybox guest/bin
[ -e "$kernel/lib/modules/$version/modules.dep" ] || depmod -b "$kernel" "$version"
modprobe -d "$kernel" -S "$version" --show-depends -a e1000 aes cbc ctr ghash gcm hmac sha256 drbg rbd ceph |
  awk '$1 == "insmod" && !seen[$2]++ { print $2 }' > guest/modules
xargs cp -t guest < guest/modules
head -c 1M /dev/urandom > guest/data
# Only mon.a is named: the others are learnt from the map.
monitor=192.0.2.1${3:+:6788} options=name=admin,secret=$(ceph auth get-key client.admin)${3:+,$3}
cat > guest/init <<END
#!/bin/busybox sh
/bin/busybox --install /bin
for module in \$(cat modules); do insmod \${module##*/} 2> /dev/null; done # Some are for other processors.
trap 'echo guest ends; poweroff -f' EXIT
set -e
mount -t devtmpfs none dev; mount -t sysfs none sys; mount -t proc none proc
ifconfig eth0 192.0.2.2 netmask 255.255.255.0 up
echo "$monitor $options rbd disk" > /sys/bus/rbd/add_single_major
mount -t ceph $monitor:/ mnt -o $options
df mnt
echo guest is ready
while [ ! -e mnt/go ]; do sleep 1; done
dd if=data of=dev/rbd0 bs=64k conv=fsync
cp data mnt/copy
df mnt
umount mnt
echo 0 > /sys/bus/rbd/remove_single_major
echo guest is done
END
chmod +x guest/init
(cd guest && find . | cpio --quiet -o -H newc) > initrd
qemu-system-x86_64 -accel tcg -m 256 -display none -no-reboot -serial file:guest.out -nic tap,ifname=guest,script=no,downscript=no \
  -kernel "$kernel/boot/vmlinuz-$version" -initrd initrd -append 'console=ttyS0 panic=-1' &
reaches() { soon grep -E "guest (is $1|ends)" guest.out && grep "guest is $1" guest.out; }
files() { /usr/bin/python3 -c "import cephfs, sys; fs = cephfs.LibCephFS(conffile=''); fs.mount(); $1; fs.shutdown()"; }
reaches ready

step "its monitor dies; the other daemons come back at new addresses"
stop mon.a KILL
for daemon in osd.0 osd.1 mds.m; do
  stop "$daemon"
  "ceph-${daemon%.*}" -n "$daemon" -k "$daemon/keyring" 2>> "$daemon.out"
  soon says '2 up' ceph osd stat
done
step "its tickets run out"
outlived=$((SECONDS + 75))
soon eval '((SECONDS > outlived))'
files 'fs.mkdir("/go", 0o755)'
reaches 'done'
rbd export --no-progress disk image
cmp -n 1M image guest/data
files 'sys.stdout.buffer.write(fs.read(fs.open("/copy", "r"), 0, 1 << 21))' | cmp - guest/data
grep -E 'ceph|rbd' guest.out
fails grep -E 'ceph: .*(corrupt|bad |unknown|mismatch|error)' <(grep -v 'socket error' guest.out)
