#!/bin/bash
# rpm.sh PACKAGES: the RPMs have what Enterprise Linux 9 expects, and their payload runs a dev cluster. Nothing is installed.
# shellcheck source=steps.sh
. "$(dirname "$0")/steps.sh"
main=$(realpath "$1"/mgrp-[0-9]*."$(uname -m)".rpm) drop_in=$(realpath "$1"/mgrp-as-ceph-mgr-*.noarch.rpm)
check=$(realpath "$(dirname "$0")/../../../packaging/check_symbols.py")
cd "$(mktemp -d)"
trap '[ -z "${dev:-}" ] || dev_down; rm -r "$PWD"' EXIT
query() { rpm --dbpath "$PWD/db" --query --package "$@"; }

step "headers"
fails says 'lttng|\.so' query --requires --provides "$main" 2> /dev/null
says '^root:root$' sort -u <(query --queryformat '[%{FILEUSERNAME}:%{FILEGROUPNAME}\n]' "$main" "$drop_in")
says '^/etc/logrotate.d/mgrp$' query --configfiles "$main"

step "payload"
for package in "$main" "$drop_in"; do rpm2archive - < "$package" | tar -xz; done
has_notices usr/share/licenses/mgrp/NOTICE
symbols=$("$check" usr/lib/mgrp)
says "glibc >= ${symbols##* }" query --requires "$main"
says '^u ceph 167 ' grep ^u usr/lib/sysusers.d/mgrp.conf
says 'ExecStart=.ExecStart=/usr/lib/mgrp/bin/ceph-mgr ' cat usr/lib/systemd/system/ceph-mgr@.service.d/mgrp.conf
for daemon in usr/lib/mgrp/bin/ceph-{mgr,mon}; do
  [ ! -L "$daemon" ] # SELinux would use the label of the link's target.
  says '^ceph version ' "$daemon" --version
done
mgrp=$PWD/usr/bin/mgrp
dev_up "$mgrp"
says 'fsstatus +python +running.*rest +dotnet +running.*webhook +javascript +running' "$mgrp" ceph module ls

step "the examples install from the bundled index"
for module in maintenance_window osd_flaps pool_growth; do
  [ -e usr/lib/mgrp/examples/$module/plugin.json ]
  says 'and runs' "$mgrp" ceph module install $module
done
"$mgrp" ceph maintenance ls
"$mgrp" ceph osd flaps
"$mgrp" ceph pool growth
