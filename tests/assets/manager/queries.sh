#!/bin/bash
# queries.sh MGRP: what rests on performance queries, under ceph-mgr and then under ours, with one load.
. "$(dirname "$0")/common.sh"
cluster 31600 2 'rbd_cache = false' 'rbd_io_scheduler = none'
active x
manager y
ceph osd pool create rbd 8
rbd pool init
for image in busy calm idle; do rbd create --size 16 "$image"; done
/usr/bin/python3 "$assets/manager/load.py" &

# The median of five readings, as "image operations bytes" a second.
rates() {
  soon says calm rbd perf image iostat --format json
  for _ in 1 2 3 4 5; do rbd perf image iostat --format json; sleep 5; done | /usr/bin/python3 -c '
import json, statistics, sys
rows = [row for line in sys.stdin for row in json.loads(line)]
for image in sorted({row["image"] for row in rows}):
    print(image, *(statistics.median(row[key] for row in rows if row["image"] == image) for key in ("write_ops", "write_bytes")))'
}

step "rbd perf image iostat"
rates > theirs
stop mgr.x
ceph mgr fail x
active y
rates > ours
paste theirs ours
paste theirs ours | awk '
  function far(a, b) { return a > 1.1 * b || b > 1.1 * a }
  $1 != $4 || far($2, $5) || far($3, $6) { wrong = 1 }
  END { exit wrong || NR != 2 }'

step "fs perf stats"
ceph mgr module enable stats
soon says 'global_metrics": \{"cephfs": \{"client\.[0-9]+": \[\[' ceph fs perf stats

step "rbd_stats_pools"
ceph config set mgr mgr/prometheus/server_addr 127.0.0.1 --force
ceph config set mgr mgr/prometheus/server_port 31610 --force
ceph config set mgr mgr/prometheus/rbd_stats_pools rbd --force
ceph mgr module enable prometheus
soon says 'ceph_rbd_write_ops\{pool="rbd",namespace="",image="busy"\} [1-9]' curl -s --noproxy '*' http://127.0.0.1:31610/metrics
