# shellcheck shell=sh
# Functions for the maintainer scripts of the Debian packages and the RPMs. package.sh copies them into each script.
# rpmbuild would expand a percent sign, so this file must not have one. A service that fails never fails the package manager.

has_systemd() { [ -d /run/systemd/system ]; }

reload_units() { ! has_systemd || systemctl daemon-reload || true; }

# units_in STATES TEMPLATE: prints the template's instances that are in one of these states.
units_in() { ! has_systemd || systemctl list-units --state="$1" --plain --no-legend "$2@*.service" | cut -d ' ' -f 1; }

runs_mgrp() { readlink "/proc/$(systemctl show --property MainPID --value "$1")/exe" | grep -q '^/usr/lib/mgrp/'; }

# On Debian, this obeys the administrator's policy-rc.d.
control() {
  if command -v deb-systemd-invoke > /dev/null; then deb-systemd-invoke "$@" || true; else systemctl "$@" || true; fi
}

# systemd refuses to start a unit that has reached its start limit, also in the middle of a restart.
clear_start_limit() { systemctl reset-failed "$1" 2> /dev/null || true; }

start_ceph_mgr() {
  clear_start_limit "$1"
  if systemctl start "$1"; then
    echo "$1 now runs Ceph's manager."
  else
    echo "Warning: $1 did not start, so this host may have no manager. See 'journalctl -u $1'." >&2
  fi
}

# The daemons cannot write there, and would compile the Python SDK at each start.
compile_sdk() {
  for python in /usr/bin/python3.9 /usr/bin/python3.[1-9][0-9]; do
    [ ! -x "$python" ] ||
      (umask 022 && "$python" -I -m compileall -q --invalidation-mode checked-hash -x conformance /usr/lib/mgrp/sdk/python) || true
  done
}

# The package manager does not know these files, and would leave their directories behind.
remove_bytecode() { rm -rf /usr/lib/mgrp/sdk/python/__pycache__ /usr/lib/mgrp/sdk/python/*/__pycache__; }

# After mgrp is installed or upgraded.
configure_mgrp() {
  compile_sdk
  if command -v systemd-sysusers > /dev/null; then
    systemd-sysusers mgrp.conf
    systemd-tmpfiles --create mgrp.conf || true
  fi
  reload_units
  # An instance that 0.2 enabled is not wanted by ceph.target, which would stop it and not start it again.
  for link in /etc/systemd/system/multi-user.target.wants/mgrp-m??@*.service; do
    if [ -L "$link" ]; then systemctl --quiet enable "${link##*/}" || true; fi
  done
  # A daemon loads parts of its code on demand, and the files of its version are gone.
  for unit in $(units_in active mgrp-mon) $(units_in active mgrp-mgr) $(units_in active mgrp-sidecar) $(units_in active ceph-mgr); do
    if runs_mgrp "$unit"; then
      clear_start_limit "$unit"
      control try-restart "$unit"
    fi
  done
}

# After mgrp-as-ceph-mgr is removed: each ceph-mgr@ that ran mgrp, or failed to, starts Ceph's manager.
restore_ceph_mgr() {
  stopped=
  for unit in $(units_in active,activating,failed ceph-mgr); do
    if systemctl --quiet is-active "$unit" && ! runs_mgrp "$unit"; then continue; fi
    if systemctl --quiet is-failed "$unit" && ! systemctl --quiet is-enabled "$unit"; then continue; fi
    # Until the reload, the removed drop-in applies, so modules shut down in order. The warning about that is noise.
    control stop "$unit" 2>&1 | grep -v "changed on disk" >&2 || true
    systemctl --quiet is-active "$unit" || stopped="$stopped $unit"
  done
  reload_units
  for unit in $stopped; do start_ceph_mgr "$unit"; done
}

# Before mgrp is removed: Ceph's manager takes the place of each mgrp-mgr@, whose ID, key and directory it shares.
stop_mgrp() {
  for unit in $(units_in active,activating mgrp-sidecar); do control stop "$unit"; done
  for unit in $(units_in active,activating mgrp-mgr); do
    successor=ceph-mgr@${unit#*@}
    control stop "$unit"
    if systemctl --quiet is-active "$unit"; then continue; fi
    if ! systemctl cat "$successor" > /dev/null 2>&1; then
      echo "Warning: $unit is stopped and ceph-mgr is not installed, so this host has no manager." >&2
      continue
    fi
    if systemctl --quiet is-enabled "$unit"; then
      systemctl --quiet enable "$successor" || true
      systemctl --quiet disable "$unit" || true
    fi
    start_ceph_mgr "$successor"
  done
  for unit in $(units_in active,activating mgrp-mon); do
    control stop "$unit"
    echo "Warning: $unit is stopped. Its store is kept, but Ceph's monitor cannot open it." >&2
  done
}

disable_mgrp() { rm -f /etc/systemd/system/*.target.wants/mgrp-m??@*.service /etc/systemd/system/*.target.wants/mgrp-sidecar@*; }
