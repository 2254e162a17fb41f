#!/bin/bash
# published.sh MGRP: runs three monitors, two managers, the CLI and a module of each language on a published mgrp.
# shellcheck source=steps.sh
. "$(dirname "$0")/steps.sh"
mgrp=$(realpath "$1")
work=$(mktemp -d /tmp/mgrp-published-XXXXXX)
cd "$work"

clean_up() {
  [ "$1" = 0 ] || tail -n 25 ./*.log >&2 || true
  jobs -pr | xargs -r kill || true
  wait
  rm -rf "$work"
}
trap 'clean_up $?' EXIT

unset CEPH_ARGS
ceph() { timeout 60 "$mgrp" ceph -c "$work/ceph.conf" "$@"; }

step "three monitors form a quorum"
fsid=$(cat /proc/sys/kernel/random/uuid)
read -r a b c < <(python3 -c '
import socket
servers = [socket.create_server(("127.0.0.1", 0)) for _ in range(3)]
print(*("%s:%d" % server.getsockname() for server in servers))')
printf '%s\n' '[global]' "fsid = $fsid" "mon_host = v2:$a,v2:$b,v2:$c" "keyring = $work/keyring" "run_dir = $work" > ceph.conf
declare -A monitors
for id in a b c; do
  "$mgrp" mon mkfs --id "$id" --data "mon.$id" --keyring keyring --fsid "$fsid" --mon "a=$a" --mon "b=$b" --mon "c=$c"
  "$mgrp" mon run --id "$id" --data "mon.$id" --no-v1 > "mon.$id.log" 2>&1 &
  monitors[$id]=$!
done
soon says 'quorum a,b,c' ceph -s
if [ -e "$mgrp-native" ]; then
  says '/mgrp-native$' readlink "/proc/${monitors[a]}/exe"
  says '^mgrp-mon$' cat "/proc/${monitors[a]}/comm"
fi

# start_manager PROGRAM ID
start_manager() {
  ceph auth get-or-create "mgr.$2" mon 'profile mgr' osd 'allow *' mds 'allow *' > "mgr.$2.keyring"
  "$1" mgr run --id "$2" -c ceph.conf -k "mgr.$2.keyring" --state "$work/mgr.$2" > "mgr.$2.log" 2>&1 &
}

step "a manager becomes active"
start_manager "$mgrp" x
soon says 'mgr: x\(active, since' ceph -s
jit=$mgrp host_pid=null
if [ -e "$mgrp-native" ]; then
  says '/mgrp-native$' readlink "/proc/$!/exe"
  jit=$mgrp-host host_pid='[0-9]'
fi

for language in python javascript typescript dotnet; do
  "$mgrp" module new "in_$language" --lang "$language" > /dev/null
done
"$mgrp" module new in_jint --lang javascript > /dev/null
sed -i 's/"language"/"engine": "jint", &/' in_jint/plugin.json
for language in javascript dotnet; do
  "$mgrp" module new "in_host_$language" --lang "$language" > /dev/null
  sed -i 's/"language"/"isolation": "host", &/' "in_host_$language/plugin.json"
done
modules=(in_*)
for module in "${modules[@]}"; do
  step "$module is checked, packed, run and installed"
  "$mgrp" module check "$module"
  "$mgrp" module pack "$module"
  says 'Hello, Ada' "$mgrp" run -c ceph.conf --module "$module-0.1.0.mgrp" "$module" Ada
  ceph module install -i "$module-0.1.0.mgrp" --grant
  soon says 'Hello, Ada' ceph "$module" Ada
done
says '"engine": *"jint"' ceph module info in_jint -f json
says '"engine": *"node' ceph module info in_javascript -f json

step "templates are rendered"
says "^$fsid" ceph -f 'scriban={{ fsid }}' status
says '^rendered' "$mgrp" run -c ceph.conf -f scriban=rendered osd status

step "Scriban has the same functions in every executable"
cat > all.sbn <<'END'
{{ for group in [array, @date, html, math, object, regex, string, timespan]; (@group) | object.keys | array.sort; end }}
{{ day = date.parse "2020-01-02"; span = timespan.from_days 2 }}
{{ [day, day.year, span, span.total_hours, 1.5m, true, null, string.slice "abc" 1, string.slice "abc" 1 1] | object.to_json }}
{{ object.has_key data "epoch"; object.has_value data "epoch"; string.index_of "abc" "c"; timespan.zero; 1..3 | array.reverse }}
END
for program in "$jit" "$mgrp" "${jit/%-host/-native}"; do
  "$program" ceph -c ceph.conf osd dump -f scriban=@all.sbn > "${program##*/}.txt"
  diff "${jit##*/}.txt" "${program##*/}.txt"
done

# host_modules_reload PID: they work before and after a reload, and their PID matches that pattern.
host_modules_reload() {
  for module in in_host_{javascript,dotnet}; do
    soon says 'Hello, Ada' ceph "$module" Ada
    ceph module reload "$module"
    says 'Hello, Ada' ceph "$module" Ada
    says "\(in host\).*\"pid\": *$1" ceph module info "$module" -f json
  done
}

# fail_over FROM TO
fail_over() {
  soon says "standbys: $2" ceph -s
  ceph mgr fail "$1"
  soon says "mgr: $2\(active, since" ceph -s
}

step "modules with host isolation reload, and fail over to the JIT manager and back"
host_modules_reload "$host_pid"
start_manager "$jit" y
fail_over x y
host_modules_reload null
fail_over y x
host_modules_reload "$host_pid"

step "the cluster survives the loss of its leader"
ceph config-key set sample kept
kill -KILL "${monitors[a]}"
soon says 'quorum b,c' ceph -s
says kept ceph config-key get sample
for module in "${modules[@]}"; do
  ceph config set mgr "mgr/$module/greeting" Welcome
  soon says 'Welcome, Ada' ceph "$module" Ada
done
step passed
