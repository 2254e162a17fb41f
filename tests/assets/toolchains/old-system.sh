#!/bin/bash
# old-system.sh MGRP PREFIX: an unprivileged user runs a dev cluster in a root directory with the glibc, libstdc++, OpenSSL and Python
# of PREFIX, an environment of conda-forge. It needs root for the namespaces.
# shellcheck source=../packaging/steps.sh
. "$(dirname "$0")/../packaging/steps.sh"
installation=$(dirname "$(realpath "$1")")
prefix=$(realpath "$2")

if [ $$ != 1 ]; then
  work=$(mktemp -d /tmp/mgrp-old-system-XXXXXX)
  trap 'rmdir "$work"' EXIT
  unshare --mount --net --pid --mount-proc --fork --kill-child "$0" "$1" "$2" "$work"
  exit
fi

step "the root directory"
umask 022
ip link set lo up
mount -t tmpfs -o mode=755 none "$3"
cd "$3"
mkdir -p root/{dev,etc,proc,usr/bin,opt/mgrp,home/user} "root$prefix"
cp -a "$prefix"/*-conda-linux-gnu/sysroot/lib64/. root/usr/lib64
cp -L "$prefix"/lib/{libssl.so.1.1,libcrypto.so.1.1,libstdc++.so.6,libgcc_s.so.1} root/usr/lib64
# mgrp starts modules through /bin/sh. This one is linked statically.
cp /bin/busybox root/usr/bin/sh
ln -s usr/{bin,lib64} root
cp -a /dev/{null,zero,random,urandom,fd,stdin,stdout,stderr} root/dev
mkdir -p root/tmp root/dev/shm
chmod 1777 root/tmp root/dev/shm
chown 1000:1000 root/home/user
echo '127.0.0.1 localhost' > root/etc/hosts
mount -t proc none root/proc
mount --bind -o ro "$prefix" "root$prefix"
mount --bind -o ro "$installation" root/opt/mgrp
install /dev/stdin mgrp <<SCRIPT
#!/bin/sh
exec env -i HOME=/home/user PATH='$prefix/bin' '$(command -v unshare)' --root='$PWD/root' --wd=/home/user --setuid=1000 --setgid=1000 \\
  /opt/mgrp/mgrp "\$@"
SCRIPT
trap '[ $? = 0 ] || tail -n 25 dev.log >&2' EXIT

step "a dev cluster runs a module of each language"
dev_up ./mgrp --mgrs 1
soon says 'fsstatus +python +running.*rest +dotnet +running.*webhook +javascript +running' ./mgrp ceph module ls
says 'release version 2\.28\.' chroot root /lib64/libc.so.6
says '/libssl\.so\.1\.1' grep -m 1 libssl "/proc/$dev/maps"

step "a generated module is packed and installed"
./mgrp module new hello --lang python > /dev/null
./mgrp module pack hello
./mgrp ceph module install -i hello-0.1.0.mgrp
soon says 'Hello, Ada' ./mgrp ceph hello Ada

step "the REST API serves the console over TLS"
[[ $(./mgrp ceph mgr services) =~ https://[^/\"]+ ]]
says '<script' curl --silent --show-error --fail --insecure --noproxy '*' --max-time 60 "${BASH_REMATCH[0]}/console/"

step "the monitor's store survives a restart"
./mgrp ceph config-key set sample kept
dev_down
dev_up ./mgrp --mgrs 1
says '^kept$' ./mgrp ceph config-key get sample
dev_down
step passed
