#!/bin/bash
# by-name.sh MGRP: a monitor and a manager are made, started, rotated and stopped with Ceph's tools and command lines.
. "$(dirname "$0")/steps.sh"
mgrp=$(realpath "$1") script=$(realpath "$0")
cd "$(mktemp -d)"
stop() { kill "$(cat "$1.pid")"; soon test ! -e "$1.pid"; }
# A daemon that has crashed leaves its pid file, and another process may have its number by now.
is_running() { grep -qsF "$PWD/ceph.conf" "/proc/$1/environ"; }
leave() {
  local file pid
  set +e # A daemon that cannot be stopped must not keep the others running.
  for file in *.pid; do
    if pid=$(cat "$file" 2> /dev/null) && is_running "$pid"; then
      kill "$pid"
      patience=30 soon fails is_running "$pid" || kill -KILL "$pid"
    fi
  done
  tail -n 15 ./*.log
  rm -r "$PWD"
}
trap leave EXIT
for name in ceph ceph-mgr ceph-mon; do ln -s "$mgrp" $name; done
ip=127.1.$((RANDOM % 250 + 1)).$((RANDOM % 250 + 1)) fsid=$(cat /proc/sys/kernel/random/uuid)
export CEPH_CONF=$PWD/ceph.conf
cat > ceph.conf << END
[global]
mon host = [v2:$ip:3300,v1:$ip:6789]
public addr = $ip
run dir = $PWD
pid file = $PWD/\$name.pid
log file = $PWD/\$name.log
mon data = $PWD/mon
mgr data = $PWD/mgr
mgr module path = $PWD/modules
mon data avail crit = 0
[client]
keyring = $PWD/keyring
END

step "options are what Ceph's daemon makes of them"
for option in keyring admin_socket log_file log_to_file ms_bind_port_max mgr_tick_period mon_host; do
  words=(-n mgr.x --no-mon-config --default-log-to-file=false --default-mgr-data=/not/this --ms_bind-port_max 7000 --show-config-value "$option")
  export CEPH_ARGS='--mgr-tick-period=7 --ms-bind-port-max=6900'
  diff <(ceph-mgr "${words[@]}") <(./ceph-mgr "${words[@]}")
  unset CEPH_ARGS
done
says "name = mgr.x.*mgr_data = $PWD/mgr" ./ceph-mgr -i x --show-config

step "a monitor"
ceph-authtool --create-keyring keyring --gen-key -n mon. --cap mon 'allow *'
ceph-authtool keyring --gen-key -n client.admin --cap mon 'allow *' --cap mgr 'allow *'
monmaptool --create --fsid "$fsid" --addv a "[v2:$ip:3300,v1:$ip:6789]" monmap
mkdir -p cephs/store.db
says 'already contains a monitor store' ./ceph-mon --mkfs -i a --monmap monmap --keyring keyring --mon-data cephs
says "a store of Ceph's own monitor" fails ./ceph-mon -i a --mon-data cephs
./ceph-mon --mkfs -i a --fsid "$fsid" --monmap monmap --keyring keyring --mon-data mon
nohup ./ceph-mon -i a --public-addr "$ip" # It inherits an ignored SIGHUP, and must still reopen its log.
says "$fsid" ceph fsid
says "$fsid" ./ceph -m "$ip:6789" fsid
says leader ./ceph daemon "$PWD/ceph-mon.a.asok" mon_status
says 'already running' fails ./ceph-mon -f -i a

step "a manager"
mkdir mgr modules
says 'mgr/keyring' fails ./ceph-mgr -i x
./ceph auth get-or-create mgr.x mon 'allow profile mgr' -o mgr/keyring
./ceph-mgr -i x
soon says "mgr.x is running without Ceph's modules balancer.*ceph-mgr-modules-core" ./ceph health detail
says "$ip:6800" ./ceph mgr dump
installed=$(ceph --version | cut -d ' ' -f 3)
for name in ceph ceph-mgr ceph-mon; do says "^ceph version $installed \([0-9a-f]+\) [a-z]+ \(stable[^)]*\) mgrp [0-9]" ./$name --version; done

step "monitoring tools read both sockets"
"$(dirname "$script")/monitoring.sh" "$PWD/ceph-mon.a.asok" "$PWD/ceph-mgr.x.asok"

step "logs are opened anew"
for daemon in mon.a mgr.x; do
  says "^ceph-${daemon%.*}$" cat "/proc/$(cat $daemon.pid)/comm"
  mv $daemon.log $daemon.log.1
  kill -HUP "$(cat $daemon.pid)"
  soon says SIGHUP cat $daemon.log
done
stop mgr.x
stop mon.a

step "the monitor moves"
./ceph-mon -i a --extract-monmap moved
monmaptool --rm a moved
monmaptool --addv a "[v2:$ip:3301,v1:$ip:6790]" moved
./ceph-mon -i a --inject-monmap moved
./ceph-mon -i a
says mgr.x ceph -m "v2:$ip:3301" auth ls
stop mon.a

step "the monitor listens on public_bind_addr and keeps its address in the map"
bound=127.2.${ip#127.1.}
./ceph-mon -i a --public-bind-addr="$bound"
says '^ceph v2' head -c 7 < "/dev/tcp/$bound/3301"
says '^ceph v027' head -c 9 < "/dev/tcp/$bound/6790"
says refused fails bash -c ": < /dev/tcp/$ip/3301"
soon says "leader.*$ip:3301" ./ceph mon_status --admin-daemon "$PWD/ceph-mon.a.asok"
