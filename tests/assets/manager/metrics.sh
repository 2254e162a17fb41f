#!/bin/bash
# metrics.sh MGRP [ROOT]: our prometheus beside Ceph's under ceph-mgr, sample by sample; with this machine's Ceph, or a chroot's.
if [ "${2:-/}" != / ]; then
  # shellcheck disable=SC2016
  exec unshare --mount bash -ec '
    mount --bind "$(dirname "$(realpath "$(command -v dotnet)")")" /mnt
    mount --bind "$2/usr" /usr
    DOTNET_ROOT=/mnt PATH=/mnt:/usr/sbin:/usr/bin exec "$0" "$1"' "$0" "$@"
fi
. "$(dirname "$0")/common.sh"
cluster 31660 3 'mgr_stats_period = 1' 'mon_osd_down_out_interval = 0'
active x
ceph balancer off
ceph osd set noscrub
ceph osd set nodeep-scrub
ceph osd pool create rbd 8
rbd pool init
rbd namespace create rbd/inner
rbd create --size 16 outer
rbd create --size 16 rbd/inner/image
ceph osd erasure-code-profile set small k=2 m=1 crush-failure-domain=osd
ceph osd pool create coded 4 4 erasure small
ceph osd pool application enable coded rgw
ceph osd pool set-quota rbd max_objects 1000
ceph osd blocklist add 192.0.2.1
for option in server_addr=127.0.0.1 x/server_port=31670 y/server_port=31671 cache=false exclude_perf_counters=false rbd_stats_pools=rbd; do
  ceph config set mgr "mgr/prometheus/${option%=*}" "${option#*=}" --force
done
ceph mgr module enable prometheus
soon says 'pgs: +[0-9]+ active\+clean' ceph -s
stop osd.2
ceph osd down 2
first_plugins=${mgrp%/*}/plugins manager y

# scrape MANAGER PORT: once it is active, and has heard from all.
scrape() {
  soon says 'standbys: [xy]' ceph -s
  says "mgr: $1\(" ceph -s 2> /dev/null || ceph mgr fail
  active "$1"
  soon says 'standbys: [xy]' ceph -s
  soon whole "$2"
  cat page
}

# A daemon sends its health metrics once a tick, and either manager forgets them at the next report that comes without.
whole() {
  get "$1/metrics" > page || return
  for sign in 'ceph_pg_undersized[^ ]* [1-9]' 'PG_DEGRADED[^ ]* 1' 'image="outer"' 'ceph_mds_request{' 'ceph_mon_num_sessions{' \
    'mgr.'{x,y}'",hostname="[^"]' 'ceph_osd_op{ceph_daemon="osd.'{0,1} 'ceph_daemon_health_metrics{.*"'{mon.a,osd.0,osd.1} $modules; do
    grep -q "$sign" page || { echo "nothing like $sign" >&2; return 1; }
  done
}

modules=
scrape y 31671 > /dev/null # So that neither has ever heard from the OSD that is down.
scrape x 31670 > before
modules=$(grep -o '^ceph_mgr_module_status{[^ ]*' before)
ceph prometheus file_sd_config > their-targets
scrape y 31671 > ours
says 'prometheus +[^ ]* *dotnet' ceph module ls
ceph prometheus file_sd_config > our-targets
scrape x 31670 > after
/usr/bin/python3 "$assets/manager/compare_metrics.py" before ours after
diff <(grep -o '"[^"]*"' their-targets | sort) <(grep -o '"[^"]*"' our-targets | sort)
