#!/bin/bash
# Installed as bin/ceph-mgr and bin/ceph-mon. SELinux labels a file in a bin directory bin_t, which lets a service leave systemd's
# domain. With a symbolic link, the label of its target would count, and that is lib_t.
script=$(readlink -f "$0")
exec -a "$0" "${script%/bin/*}/mgrp" "$@"
