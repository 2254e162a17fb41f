#!/bin/bash
# sidecar.sh: the Debian package's mgrp-sidecar@ unit under a real systemd, with Ceph's usual files and with copies of the file layouts of
# Proxmox VE and MicroCeph.
# shellcheck source=inside.sh
. "$(dirname "$0")/inside.sh"
unit=mgrp-sidecar@mgrp settings=/etc/default/mgrp-sidecar-mgrp installed_key=/etc/ceph/ceph.client.mgrp.keyring

ceph() { timeout 60 mgrp ceph -c /root/ceph.conf -k /root/admin.keyring "$@"; }
sidecar() { mgrp ceph --dir /var/lib/mgrp-sidecar/mgrp "$@"; }
pid() { systemctl show --property MainPID --value $unit; }
environment() { tr '\0' '\n' < "/proc/$(pid)/environ"; }
uses_no_credentials() { [[ $(environment) != *CEPH_* ]]; }
install_key() { install -o mgrp-sidecar -m 600 mgrp.keyring "$1"; }

restart() {
  systemctl reset-failed $unit 2> /dev/null || true
  systemctl restart $unit
  says '^mgrp-sidecar$' ps -o user:20= -p "$(pid)"
  says "$fsid" sidecar status
}

step "a cluster of Debian's packages"
dpkg --install /packages/mgrp_*_"$(dpkg --print-architecture)".deb
fsid=$(systemd-id128 new --uuid)
printf '[global]\nfsid = %s\nmon_host = %s\npublic_addr = %s\n' "$fsid" "$address" "$address" | tee ceph.conf > /etc/ceph/ceph.conf
ceph-authtool --create-keyring admin.keyring --gen-key --name mon. --cap mon 'allow *'
ceph-authtool admin.keyring --gen-key --name client.admin --cap mon 'allow *' --cap mgr 'allow *'
monmaptool --create --fsid "$fsid" --addv a "[v2:$address:3300,v1:$address:6789]" monmap
ceph-mon --mkfs --id a --monmap monmap --keyring admin.keyring
chown -R ceph: /var/lib/ceph/mon
systemctl start ceph-mon@a
install -d -o ceph /var/lib/ceph/mgr/ceph-x
ceph auth get-or-create mgr.x mon 'allow profile mgr' | install -o ceph -m 600 /dev/stdin /var/lib/ceph/mgr/ceph-x/keyring
systemctl start ceph-mgr@x
soon is_active x
ceph osd pool create risky 1
ceph osd pool set risky min_size 1
ceph auth get-or-create client.mgrp mon 'allow r' mgr 'allow r' -o mgrp.keyring
says '^$' systemd-analyze verify --man=no $unit.service

step "an installation with the unit that started /usr/bin/mgrp keeps its store"
install_key $installed_key
old_unit=/run/systemd/system/$unit.service.d/old.conf
printf '[Service]\nExecStart=\nExecStart=/usr/bin/mgrp sidecar --dir /var/lib/mgrp-sidecar/%%i --id %%i\n' |
  install -D -m 644 /dev/stdin $old_unit
systemctl daemon-reload
restart
sidecar mgr module enable checkup
before=$(pid)
rm $old_unit
dpkg --install /packages/mgrp_*_"$(dpkg --print-architecture)".deb
[ "$(pid)" != "$before" ]
says /usr/lib/mgrp/bin/mgrp-sidecar systemctl show --property ExecStart $unit
soon says POOL_MIN_SIZE sidecar checkup
uses_no_credentials
says "'mgrp ceph --dir /var/lib/mgrp-sidecar/mgrp module ls'" journalctl --unit $unit

step "options, and no /etc/ceph/ceph.conf"
rm /etc/ceph/ceph.conf
echo "MGRP_SIDECAR_ARGS=--mon-host $address --log-level Debug" > $settings
restart
uses_no_credentials
rm $settings $installed_key

step "Proxmox VE: the configuration and the key are in /etc/pve"
install -d -g www-data -m 755 /etc/pve
install -d -g www-data -m 700 /etc/pve/priv
# shellcheck disable=SC2016 # Ceph expands them.
printf '[client]\nkeyring = /etc/pve/priv/$cluster.$name.keyring\n' | cat ceph.conf - |
  install -g www-data -m 640 /dev/stdin /etc/pve/ceph.conf
ln -s /etc/pve/ceph.conf /etc/ceph/ceph.conf
install -g www-data -m 600 mgrp.keyring /etc/pve/priv/ceph.client.mgrp.keyring
fails runuser -u mgrp-sidecar -- test -r /etc/ceph/ceph.conf
restart
says CEPH_CONF=/run/credentials/ environment
soon says POOL_MIN_SIZE sidecar checkup
says 'status: +enforced' sidecar module info checkup -f plain

step "Proxmox VE: the key is in /etc/ceph"
rm /etc/pve/priv/ceph.client.mgrp.keyring
install_key $installed_key
restart
rm $installed_key

step "Proxmox VE: a configuration in MGRP_SIDECAR_ARGS keeps its own keyring"
install_key /etc/ceph/own.keyring
echo 'keyring = /etc/ceph/own.keyring' | cat ceph.conf - > /etc/ceph/own.conf
echo 'MGRP_SIDECAR_ARGS=-c /etc/ceph/own.conf' > $settings
restart
uses_no_credentials
rm $settings /etc/ceph/ceph.conf

step "MicroCeph"
snap=/var/snap/microceph/current/conf
install -D -m 644 ceph.conf $snap/ceph.conf
ln -s $snap/ceph.conf /etc/ceph/ceph.conf
install_key $installed_key
restart
chmod 700 $snap
restart
says CEPH_CONF=/run/credentials/ environment
fails says 'mgrp: warning' journalctl --unit $unit 2> /dev/null
