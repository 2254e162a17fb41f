#!/bin/bash
# leaks.sh MGRP MINUTES FAILOVERS: the search for leaks of monitors/life.sh, in a small cluster without its workloads and faults.
# The failovers are in the first half of the time.
. "$(dirname "$0")/common.sh"
# shellcheck source=../leaks/steps.sh
. "$assets/leaks/steps.sh"
NO_MGR=1 cluster 31750 3
ceph osd pool create rbd 8
probed_managers
timeout 120 rbd create --size 8M image
look_for_leaks $((30 * $2)) "$3"
look_for_leaks $((30 * $2)) 0
