#!/bin/bash
# expressions.sh MGRP ROOT: evaluates Ceph's dashboards and alert rules, unpacked in ROOT, on the scrapes that metrics.sh takes.
monitoring=$(realpath "$2")
here=$(realpath "$(dirname "$0")")
# shellcheck source=metrics.sh
. "$here/metrics.sh" "$1"
/usr/bin/python3 "$here/expressions.py" before ours "$monitoring"
