#!/bin/bash
# application.sh MGRP: runs the same probes as a console program and as a module: installed, with mgrp run and under --debug.
set -euo pipefail
umask 022
mgrp=$(realpath "$1")
assets=$(realpath "$(dirname "$0")")
work=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2> /dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
cp -r "$assets/application" "$assets/newer-assembly" .
cp -r "$assets/application" console
export DOTNET_CLI_TELEMETRY_OPTOUT=1

# start NAME SUBCOMMAND...
start() {
  "$mgrp" "${@:2}" --dir "$work/$1" --hold > "$1.log" 2>&1 < /dev/null &
  pids+=($!)
  grep -m 1 '^READY' <(timeout 300 tail --pid $! -n +1 -F "$1.log")
}

# compare WHAT EXPECTED COMMAND...
compare() {
  echo "== $1"
  printf '%s\n' "$("${@:3}" application probes)" | head -n "$(wc -l < "$2")" | diff "$2" -
}

dotnet publish console -p:OutputType=Exe -v q -o program
(cd program && dotnet application.dll) | tee expected
[ "$(grep -c FAILED expected)" = 0 ]
[ "$(wc -l < expected)" -ge 25 ]

"$mgrp" module pack application
start installed dev --mgrs 2
ceph=("$mgrp" ceph --dir installed)
"${ceph[@]}" module install -i application-1.0.0.mgrp
compare installed expected "${ceph[@]}"
{ "${ceph[@]}" application write 2>&1 || true; } | grep 'the sandbox does not allow the module to'

"${ceph[@]}" mgr fail
compare 'after a failover' expected "${ceph[@]}"
compare 'with mgrp run' expected "$mgrp" run -c installed/ceph.conf --module application-1.0.0.mgrp

start debugged module dev application --debug
"$mgrp" ceph --dir debugged module reload application
grep -v '^process:' expected > expected.debugged
compare 'under --debug' expected.debugged "$mgrp" ceph --dir debugged
