#!/bin/bash
# orchestrated.sh MGRP: monitors are created and added as Rook and cephadm do it, in an image of Ceph 20.2.4 that is then upgraded.
# shellcheck source=tests/assets/packaging/steps.sh
. "$(dirname "$0")/steps.sh"
mgrp=$(realpath "$1")
cd "$(mktemp -d)"
declare -A daemons
stop() { kill "${daemons[$1]}"; wait "${daemons[$1]}"; unset "daemons[$1]"; }
trap 'for name in "${!daemons[@]}"; do stop "$name"; done; tail -n 15 ./*.log; rm -r "$PWD"' EXIT
for name in ceph ceph-mgr ceph-mon; do ln -s "$mgrp" $name; done
net=127.1.$((RANDOM % 250 + 1)) fsid=$(cat /proc/sys/kernel/random/uuid)
: > ceph.conf
export CEPH_CONF=$PWD/ceph.conf CEPH_ARGS="--mon-host $net.1 --keyring $PWD/keyring"
ceph-authtool --create-keyring keyring --gen-key -n mon. --cap mon 'allow *'
ceph-authtool keyring --gen-key -n client.admin --cap mon 'allow *' --cap mgr 'allow *'

# image VERSION RELEASE: the monitors read the installed version from the constants in Ceph's CLI.
image() {
  mkdir -p image
  printf 'CEPH_%s = "%s"\n' GIT_VER 7f79 GIT_NICE_VER "$1" RELEASE_NAME "$2" RELEASE_TYPE stable > image/ceph
}

# monitor NAME OPTION...: the init container and then the daemon, as at every start of a pod.
monitor() {
  local command=(env -u CEPH_ARGS "PATH=$PWD/image:$PATH" "NODE_NAME=node-$1.example.org" "POD_NAME=pod-$1" ./ceph-mon "--id=$1"
    "--fsid=$fsid" "--keyring=$PWD/keyring" "--mon-data=$PWD/mon.$1" "--run-dir=$PWD" --mon-data-avail-crit=0 --log-file= "${@:2}")
  "${command[@]}" --mkfs
  "${command[@]}" -d >> "mon.$1.log" 2>&1 &
  daemons[$1]=$!
}

address() { echo "[v2:$net.$1:3300,v1:$net.$1:6789]"; }
first=(--mon-host "$(address 1)" --mon-initial-members a --public-addr "$net.1")
second=(--mon-host "$(address 1),$(address 2)" --mon-initial-members 'a,b' --public-addr "$net.2")
third=(--mon-host "$net.1,$net.2" --public-addr "$net.3")

step "Rook's first monitor creates the cluster at the image's release"
image 20.2.4 tentacle
monitor a "${first[@]}"
soon says 'min_mon_release 20 \(tentacle\)' ./ceph mon dump
says 'require_osd_release tentacle' ./ceph osd dump
says '^ceph version 20.2.4 \(7f79\) tentacle \(stable\)$' ./ceph version
says '"hostname": "node-a.example.org".*"pod_name": "pod-a"' ./ceph mon metadata a
says '"version": "20.2.4"' ./ceph daemon "$PWD/ceph-mon.a.asok" version

step "Rook adds a monitor by name, and cephadm one that mon_host does not list"
monitor b "${second[@]}"
soon says 'quorum 0,1 a,b' ./ceph mon stat
monitor c "${third[@]}"
soon says 'quorum 0,1,2 a,b,c' ./ceph mon stat
says "v2:$net.3:3300/0,v1:$net.3:6789/0. mon.c" ./ceph mon dump

step "a manager passes Rook's variables to the tools of Ceph's modules"
mkdir -p mgr modules/tools
cat > modules/tools/module.py << 'END'
import os
import subprocess

from mgr_module import MgrModule


subprocess.run(["sleep", "3"], check=True)  # Ceph's larger modules take this long to import.


class Module(MgrModule):
    COMMANDS = [{"cmd": "tools fsid", "desc": "Run Ceph's CLI", "perm": "r"}]

    def handle_command(self, inbuf, command):
        fsid = subprocess.check_output(["/usr/bin/python3", "/usr/bin/ceph", "fsid"], text=True)
        return 0, f"{os.environ['POD_NAME']} {fsid}", ""
END
./ceph auth get-or-create mgr.x mon 'allow profile mgr' -o mgr/keyring
POD_NAME=pod-x NODE_NAME=node-x.example.org ./ceph-mgr -d -i x --keyring mgr/keyring --mgr-data "$PWD/mgr" --run-dir "$PWD" \
  --mgr-module-path "$PWD/modules" --public-addr "$net.1" > mgr.x.log 2>&1 &
daemons[x]=$!
soon says '"initialized": true' ./ceph tell mgr mgr_status
soon ./ceph mgr module enable tools
# cephadm's bootstrap uses a module's commands as soon as the manager reports the epoch that enabled it.
epoch_of() { ./ceph "$@" | grep -o 'epoch": [0-9]*' | tr -dc 0-9; }
enabled=$(epoch_of mgr stat)
has_caught_up() { [ "$(epoch_of tell mgr mgr_status)" -ge "$enabled" ]; }
soon has_caught_up
says "pod-x $fsid" ./ceph tools fsid
says '"node-x.example.org": \[[^]]*"x"' ./ceph node ls mgr
stop x

step "after a rotation of the mon. key, monitors with the old and the new file form a quorum"
cp mon.a/keyring old-keyring
stop c
soon says 'quorum 0,1 a,b' ./ceph mon stat
says 'are in the quorum' fails ./ceph auth rotate mon.
monitor c "${third[@]}"
soon says 'quorum 0,1,2 a,b,c' ./ceph mon stat
./ceph auth rotate mon. > /dev/null
./ceph auth get mon. -o mon.a/keyring
fails cmp -s old-keyring mon.a/keyring
stop a
monitor a "${first[@]}"
soon says 'quorum 0,1,2 a,b,c' ./ceph mon stat
stop b
monitor b "${second[@]}"
soon says 'quorum 0,1,2 a,b,c' ./ceph mon stat
says 'error -13' fails ./ceph -n mon. -k old-keyring status

step "a client without its key is refused, and does not retry"
says 'ermission denied|not permitted' fails timeout 20 ceph -n client.nobody status

step "min_mon_release follows an upgrade once the last monitor has restarted"
image 21.2.0 umbrella
stop a
monitor a "${first[@]}"
stop b
monitor b "${second[@]}"
soon says 'umbrella \(stable\)": 2' ./ceph mon versions
says 'min_mon_release 20 ' ./ceph mon dump
stop c
monitor c "${third[@]}"
soon says 'min_mon_release 21 \(umbrella\)' ./ceph mon dump
./ceph osd require-osd-release umbrella --yes-i-really-mean-it
