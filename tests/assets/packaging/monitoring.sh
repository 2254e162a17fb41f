#!/bin/bash
# monitoring.sh MON_SOCKET MGR_SOCKET: collectd, Telegraf's requests, ceph-exporter's and 'ceph daemonperf' work on both admin sockets.
# shellcheck source=tests/assets/packaging/steps.sh
. "$(dirname "$0")/steps.sh"
monitor=$1 manager=$2

# ask SOCKET PREFIX: as the tools do, without a format and without looking the command up first.
ask() {
  python3 - "$1" "$2" << 'END'
import json, socket, sys
with socket.socket(socket.AF_UNIX) as connection:
    connection.connect(sys.argv[1])
    connection.sendall(json.dumps({"prefix": sys.argv[2]}).encode() + b"\0")
    reply = connection.makefile("rb")
    print(json.dumps(json.loads(reply.read(int.from_bytes(reply.read(4), "big")))))
END
}

says '"num_mon": 1' ask "$monitor" perfcounters_dump
says '"heap_bytes": \{"type": 2' ask "$manager" perfcounters_schema
says '"cluster": \[\{"labels": \{\}, "counters": \{"num_mon": 1' ask "$monitor" 'counter dump'
says '"process": \[\{"labels": \{\}, "counters": \{"cpu_time": \{"type": 1' ask "$manager" 'counter schema'
says 'sess.*sadd' ceph daemonperf "$monitor" 0.1 1
says 'rss.*heap' ceph daemonperf "$manager" 0.1 1

if [ ! -x /usr/sbin/collectd ]; then
  echo "collectd is not installed, so it was not tried"
  exit
fi

cat > collectd.conf << END
Hostname "test"
BaseDir "$PWD"
Interval 0.2
LoadPlugin csv
LoadPlugin ceph
<Plugin csv>
  DataDir "$PWD/values"
</Plugin>
<Plugin ceph>
  <Daemon "mon.a">
    SocketPath "$monitor"
  </Daemon>
  <Daemon "mgr.x">
    SocketPath "$manager"
  </Daemon>
</Plugin>
END
has_values() {
  says ',1\.0+$' sh -c 'tail -q -n 1 values/test/ceph-mon.a/ceph_bytes-Cluster.numMon-*' &&
    says ',[1-9][0-9]{6}' sh -c 'tail -q -n 1 values/test/ceph-mgr.x/ceph_bytes-Process.residentBytes-*'
}
has_finished() { grep -q "$timed_out" collectd.log || has_values; }

# collectd has a fixed timeout of 1 s, which a stall of a busy machine exceeds, and it unloads a plugin whose first request times out.
# Only that timeout starts it again. A daemon that does not respond times out every time, and any other error counts at once.
timed_out='cconn_main_loop: timed out'
trap '[ -z "${collectd:-}" ] || { kill "$collectd"; wait "$collectd"; }' EXIT
for _ in 1 2 3 4; do
  rm -rf values
  : > collectd.log
  /usr/sbin/collectd -f -C collectd.conf >> collectd.log 2>&1 &
  collectd=$!
  soon has_finished
  log=$(< collectd.log)
  kill "$collectd"
  wait "$collectd" || true
  collectd=
  [[ $log == *"$timed_out"* ]] || break
done
fails grep -i "error\|failed\|$timed_out" <<< "$log"
has_values
echo "collectd read $(find values -type f | wc -l) values"
