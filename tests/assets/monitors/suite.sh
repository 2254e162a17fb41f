#!/bin/bash
# suite.sh MGRP [PATTERN]: the cases of ./cases on Ceph's monitors and manager, and on ours; prints the two columns.
# They say in our words what Ceph's qa suite expects of monitors, and name its functions. Fails when a case fails that gives no reason.
here=$(realpath "$(dirname "$0")")
if [ -z "${SIDE:-}" ]; then
  out=$(mktemp -d)
  trap 'rm -r "$out"' EXIT
  for side in ceph mgrp; do SIDE=$side "$0" "$@" 3> "$out/$side" > /dev/null & done
  wait
  paste "$out/ceph" "$out/mgrp" | awk -F '\t' '
    BEGIN { print "Ceph  ours  functions" }
    $1 == "end" && $4 == "end" { whole = 1; next }
    { printf "%-5s %-5s %s%s\n", $1, $4, $2, $3 ? ": " $3 : ""
      n = split($2, _, " "); all += n; theirs += n * ($1 == "pass"); ours += n * ($4 == "pass")
      wrong += $1 != "pass" || ($4 != "pass" && !$3) }
    END { printf "%-5d %-5d of %d\n", theirs, ours, all; exit wrong || !whole }'
  exit
fi

. "$here/../manager/common.sh"
wanted=${2:-.}
[ "$SIDE" = ceph ] || stand_in ceph-mon ceph-mgr
MONS=3 cluster 31700 3 'paxos_propose_interval = 0.05' 'mon_allow_pool_delete = true' 'mgr_stats_period = 1' 'mgr_initial_modules =' \
  'osd_max_markdown_count = 100' "mon_cluster_log_file = $work/\$id.cluster.log"
active x

# refused ERRNO WORDS...
refused() {
  local code=0
  ceph "${@:2}" || code=$?
  [ "$code" = "$1" ] || { echo "ceph ${*:2} ends with $code, not $1" >&2; return 1; }
}
shows() { says "$1" ceph "${@:2}"; }
lacks() { local said; said=$(ceph "${@:2}") && ! [[ $said =~ $1 ]]; }
pools() { for pool; do ceph osd pool create "$pool" 4; done; }
coded() {
  ceph osd erasure-code-profile set small k=2 m=1 crush-failure-domain=osd
  ceph osd pool create "$1" 4 4 erasure small
}
drop() { for pool; do ceph osd pool rm "$pool" "$pool" --yes-i-really-really-mean-it; done; }

# user NAME CAPS..., and as NAME COMMAND...
user() { ceph auth get-or-create "client.$1" "${@:2}" > "$1.keyring"; }
as() { CEPH_ARGS="--id $1 --keyring $work/$1.keyring" "${@:2}"; }

# check FUNCTIONS [WHY OURS FAILS]: runs the function 'steps' that stands before it, and removes the pools that it has made.
check() {
  [[ $1 =~ $wanted ]] || return 0
  local result=pass
  steps > case.log 2>&1 3>&- &
  wait $! || { result=FAIL; [ -n "${2:-}" ] || { echo "$SIDE, $1:"; tail -n 12 case.log; } >&2; }
  printf '%s\t%s\t%s\n' "$result" "$1" "${2:-}" >&3
  for pool in $(ceph osd pool ls | sed -E '/^(fs|device_)/d'); do drop "$pool" 2> /dev/null || true; done
}

for file in "$here"/cases/*.sh; do . "$file"; done
printf 'end\t\t\n' >&3
