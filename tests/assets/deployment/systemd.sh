#!/bin/bash
# systemd.sh deb|rpm: the packages under a real systemd, with Debian's ceph-mgr@ unit and with mgrp's own units.
# shellcheck source=inside.sh
. "$(dirname "$0")/inside.sh"

case $1 in
  deb)
    add() { dpkg --install /packages/mgrp_*_"$(dpkg --print-architecture)".deb /packages/mgrp-as-ceph-mgr_*.deb; }
    remove() { dpkg --purge "$@"; } ;;
  rpm)
    # The dependencies are installed, but in dpkg's database.
    add() { rpm --upgrade --replacepkgs --nodeps /packages/mgrp-[0-9]*."$(uname -m)".rpm /packages/mgrp-as-ceph-mgr-*.rpm; }
    remove() { rpm --erase "$@"; } ;;
esac

pid_of() { systemctl show --property MainPID --value "$1"; }
has_new_pid() { systemctl --quiet is-active "$1" && [ "$(pid_of "$1")" != "$2" ]; }
has_new_module_pid() { local now; now=$(ceph witness pid) && [ "$now" != "$1" ]; }

add_manager() {
  install -d -o ceph -m 700 "/var/lib/ceph/mgr/ceph-$1"
  ceph auth get-or-create "mgr.$1" mon 'allow profile mgr' osd 'allow *' mds 'allow *' -o "/var/lib/ceph/mgr/ceph-$1/keyring"
  chown ceph "/var/lib/ceph/mgr/ceph-$1/keyring"
}

# survives_a_module UNIT ID
survives_a_module() {
  local manager module
  soon ceph witness pid
  manager=$(pid_of "$1") module=$(ceph witness pid)
  kill -KILL "$module"
  soon has_new_module_pid "$module"
  says "^$manager$" pid_of "$1"
  # This host has no memory controller, so the kernel cannot be made to kill the module.
  says '^continue$' systemctl show --property OOMPolicy --value "$1"
  rm -f "/var/log/ceph/witness-shutdown.$2"
  systemctl stop "$1"
  [ -e "/var/log/ceph/witness-shutdown.$2" ]
  says '^success$' systemctl show --property Result --value "$1"
}

# watchdog_restarts UNIT
watchdog_restarts() {
  local hung settings=/run/systemd/system/$1.service.d
  printf '[Service]\nWatchdogSec=20\nRestartSec=0\n' | install -D -m 644 /dev/stdin "$settings/quick.conf"
  systemctl daemon-reload
  systemctl restart "$1"
  hung=$(pid_of "$1")
  rm -r "$settings"
  kill -STOP "$hung"
  soon has_new_pid "$1" "$hung"
  says "Watchdog timeout.*Killing process $hung .* with signal SIGKILL" journalctl --unit "$1"
  fails says 'timed out' journalctl --unit "$1" 2> /dev/null
  systemctl daemon-reload
  systemctl restart "$1"
}

step "a cluster of Debian's packages"
fsid=$(systemd-id128 new --uuid)
printf '[global]\nfsid = %s\nmon_host = %s\npublic_addr = %s\n' "$fsid" "$address" "$address" > /etc/ceph/ceph.conf
keyring=/etc/ceph/ceph.client.admin.keyring
ceph-authtool --create-keyring $keyring --gen-key --name mon. --cap mon 'allow *'
ceph-authtool $keyring --gen-key --name client.admin --cap mon 'allow *' --cap mgr 'allow *'
monmaptool --create --fsid "$fsid" --addv a "[v2:$address:3300,v1:$address:6789]" monmap
ceph-mon --mkfs --id a --monmap monmap --keyring $keyring
chown -R ceph: /var/lib/ceph/mon
systemctl start ceph-mon@a
add_manager x
systemctl enable --now ceph-mgr@x
soon is_active x

step "installing the packages restarts nothing"
before=$(pid_of ceph-mgr@x)
add
says "^$before$" pid_of ceph-mgr@x
says '^$' systemd-analyze verify --man=no ceph-mgr@x.service mgrp-mgr@y.service mgrp-mon@a.service

step "ceph-mgr@ runs mgrp"
systemctl restart ceph-mgr@x
soon manager_runs x mgrp
soon is_active x
says '^ceph$' stat -c %U "/proc/$(pid_of ceph-mgr@x)"
soon says mode ceph balancer status
mgrp module pack /assets/deployment/witness --out .
says 'installed and runs' ceph module install -i witness-0.1.0.mgrp --grant
survives_a_module ceph-mgr@x x

step "mgrp-mgr@, with a ceph.conf that its user cannot read, as on Proxmox VE"
chmod 640 /etc/ceph/ceph.conf
add_manager y
systemctl enable --now mgrp-mgr@y
soon is_active y
soon says '^active, [0-9]+ modules' systemctl show --property StatusText --value mgrp-mgr@y
says '^ceph$' stat -c %U "/proc/$(pid_of mgrp-mgr@y)"
survives_a_module mgrp-mgr@y y
watchdog_restarts mgrp-mgr@y

step "an upgrade restarts the daemons that run mgrp"
systemctl start ceph-mgr@x
soon manager_runs x mgrp
x=$(pid_of ceph-mgr@x) y=$(pid_of mgrp-mgr@y) a=$(pid_of ceph-mon@a)
add
has_new_pid ceph-mgr@x "$x"
has_new_pid mgrp-mgr@y "$y"
says "^$a$" pid_of ceph-mon@a

step "removing mgrp-as-ceph-mgr starts Ceph's manager, also beyond the start limit of Ceph's unit"
soon ceph mgr module disable witness
for _ in 1 2 3 4; do systemctl restart ceph-mgr@x; done
soon says /usr/lib/mgrp readlink "/proc/$(pid_of ceph-mgr@x)/exe"
says "ceph-mgr@x.service now runs Ceph's manager" remove mgrp-as-ceph-mgr
systemctl is-active ceph-mgr@x
soon manager_runs x ceph
says '^control-group$' systemctl show --property KillMode --value ceph-mgr@x

step "mgrp-mon@ takes the place of ceph-mon@"
systemctl stop ceph-mon@a
cp -a /var/lib/ceph/mon/ceph-a cephs-store
rm -r /var/lib/ceph/mon/ceph-a
mgrp mon mkfs --id a --data /var/lib/ceph/mon/ceph-a --monmap monmap --keyring $keyring --cipher aes
chown -R ceph: /var/lib/ceph/mon
for id in x y; do cat /var/lib/ceph/mgr/ceph-$id/keyring; printf 'caps mon = "allow profile mgr"\n'; done > managers
systemctl stop ceph-mgr@x mgrp-mgr@y
systemctl enable --now mgrp-mon@a
says 'ceph-mon@a.service' systemctl show --property Conflicts --value mgrp-mon@a
ceph auth import -i managers
soon says leader systemctl show --property StatusText --value mgrp-mon@a
watchdog_restarts mgrp-mon@a

step "ceph.target stops and starts both units"
systemctl start ceph.target
soon is_active y
systemctl stop ceph.target
soon says '^inactive.inactive$' fails systemctl is-active mgrp-mon@a mgrp-mgr@y
systemctl start ceph.target
says '^active.active$' systemctl is-active mgrp-mon@a mgrp-mgr@y

step "removing mgrp hands mgr.y to Ceph's manager"
systemctl disable --now mgrp-mon@a
mv /var/lib/ceph/mon/ceph-a mgrps-store
mv cephs-store /var/lib/ceph/mon/ceph-a
systemctl start ceph-mon@a
says "ceph-mgr@y.service now runs Ceph's manager" remove mgrp
systemctl is-enabled ceph-mgr@y
soon manager_runs y ceph
fails pgrep --full /usr/lib/mgrp
says '^$' find /etc /usr -name '*mgrp*'
