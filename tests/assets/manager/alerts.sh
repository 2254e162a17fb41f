#!/bin/bash
# alerts.sh MGRP RULES: a real Prometheus scrapes our module for ten minutes, with Ceph's own prometheus_alerts.yml as it is.
. "$(dirname "$0")/common.sh"
MONS=3 NO_MGR=1 NO_MDS=1 cluster 31680 3 'mon_osd_down_out_interval = 0' 'osd_crush_update_on_start = false'
for osd in 0 1 2; do ceph osd crush add "osd.$osd" 1 root=default "host=host$osd"; done
for pool in full tight; do
  ceph osd pool create "$pool" 32
  ceph osd pool application enable "$pool" rgw
done
ceph config set mgr mgr/prometheus/server_addr 127.0.0.1 --force
ceph config set mgr mgr/prometheus/server_port 31690 --force
first_plugins=${mgrp%/*}/plugins manager y
active y
ceph mgr module enable prometheus
soon says 'ceph_health_status 0.*ceph_osd_op_r' get 31690/metrics

step "promtool: all of it can be read, and only Ceph's names break a convention"
get 31690/metrics | grep -E '^(# \w+ )?mgrp_' | promtool check metrics
get 31690/metrics | promtool check metrics 2> /dev/null || [ $? = 3 ]

cat > prometheus.yml << END
global: { scrape_interval: 5s, evaluation_interval: 5s }
rule_files: ['$2']
scrape_configs:
  - job_name: ceph
    honor_labels: true
    http_sd_configs: [{ url: 'http://127.0.0.1:31690/sd/prometheus/sd-config' }]
    relabel_configs: [{ source_labels: [__address__], regex: '.*:(\d+)', target_label: __address__, replacement: '127.0.0.1:\$1' }]
END
prometheus --config.file prometheus.yml --storage.tsdb.path tsdb --web.listen-address 127.0.0.1:31691 > prometheus.out 2>&1 &
query() { promtool query instant http://127.0.0.1:31691 "$1"; }
firing() { query 'count by (alertname) (ALERTS{alertstate="firing"})' | sed -n 's/.*alertname="\(.*\)".*/\1/p' | sort | xargs; }
soon says '=>' query 'count_over_time(ceph_health_status[1m]) > 2'
says '^$' firing

step "a pool at its quota, full disks, two OSDs and a monitor gone"
head -c 4M /dev/zero > object
for number in $(seq 20); do rados -p full put "$number" object; done
ceph osd pool set-quota full max_objects 10
soon says 'CephPoolFull' firing
ceph osd set-nearfull-ratio 0.001
ceph osd set-backfillfull-ratio 0.002
soon says 'CephOSDBackfillFull.*CephPoolBackfillFull' firing
ceph osd set-full-ratio 0.003
ceph osd pool set tight min_size 2
for daemon in osd.1 osd.2 mon.c; do stop "$daemon"; done
ceph osd down 1 2
for scrapes in $(seq 10 10 120); do soon says '=>' query "count_over_time(up[1h]) >= $scrapes"; done
step "$(firing)"
says '^CephHealthError CephMonDown CephMonDownQuorumAtRisk CephOSDDown CephOSDDownHigh CephOSDFull CephOSDHostDown .*CephPGsInactive' firing
says '=> 1 ' query 'min_over_time(up[1h])'

step "what is mended stops firing"
ceph-mon -i c
soon fails says CephMonDown firing
