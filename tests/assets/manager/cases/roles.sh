# shellcheck shell=bash
uri() { map ".services.$1 // empty"; }

steps() {
  soon says '200 OK.*ceph_health_status' web "$(uri prometheus)metrics"
  says '200 OK' web "$(uri prometheus)"
  says '^2$' jq '.[0].targets | length' <(ceph prometheus file_sd_config)
  soon says '200 OK' web "$(uri dashboard)"
}
check 'test_file_sd_command prometheus.test_urls dashboard.test_urls'

steps() {
  old=$(in_charge) new=$(standby) pages=$(uri dashboard)
  ceph mgr fail "$old"
  soon says "^$old$" standby
  active "$new"
  says '^2$' jq 'map(.ceph_version | strings) | length' <(ceph mgr metadata)
  soon says ':800' uri dashboard
  soon says "303 .*Location: $(uri dashboard)" web "$pages"
  ceph mgr fail "$new"
  active "$old"
}
check 'test_explicit_fail dashboard.test_standby'

steps() {
  port=9001
  [ "$(standby)" = x ] || port=9002
  soon says '200 OK.*Server: Ceph-Prometheus.*Content-Length: 0' web "http://127.0.0.1:$port/metrics"
  says '200 OK' web "http://127.0.0.1:$port/"
}
why=
! says tentacle ceph --version 2> /dev/null || why="Ceph 20.2.4 of Debian does not start a standby's prometheus"
check prometheus.test_standby "$why"

steps() {
  old=$(in_charge) new=$(standby)
  ceph config set mon mon_mgr_beacon_grace 15
  stop "mgr.$old" KILL
  active "$new"
  as_ceph_mgr "$old"
  paired
  stop "mgr.$old" KILL
  soon says "^$new 0$" map '"\(.active_name) \(.standbys | length)"'
  stop "mgr.$new" KILL
  soon says '^$' in_charge
  ceph config rm mon mon_mgr_beacon_grace
  for name in x y; do as_ceph_mgr "$name"; done
}
check 'test_timeout test_standby_timeout test_timeout_nostandby'

# Modules have a database in the cluster from 17.2 on.
if [ -e /usr/lib/x86_64-linux-gnu/libcephsqlite.so ] && grep -q 'def open_db' /usr/share/ceph/mgr/mgr_module.py; then
  database() {
    ceph device get-health-metrics disk > /dev/null &&
      map '.active_clients[] | select(.name == "libcephsqlite").addrvec[0] | "\(.addr)/\(.nonce)"'
  }
  steps() {
    ceph device set-life-expectancy disk 2099-01-01
    soon says / database
    before=$(database)
    for address in $before; do ceph osd blocklist add "$address"; done
    again() { local now; now=$(database) && [ "$now" != "$before" ]; }
    soon again
  }
  check test_maybe_reonnect
fi
