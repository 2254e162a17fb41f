#!/bin/bash
# nuget-packages.sh MGRP: uses the newest versions of popular NuGet packages in an installed, sandboxed module, and under --debug.
set -euo pipefail
umask 022
mgrp=$(realpath "$1")
assets=$(realpath "$(dirname "$0")")
work=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2> /dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
cp -r "$assets/nuget" "$assets/newer-assembly" .
export DOTNET_CLI_TELEMETRY_OPTOUT=1

# start NAME SUBCOMMAND...
start() {
  "$mgrp" "${@:2}" --dir "$work/$1" --hold > "$1.log" 2>&1 < /dev/null &
  pids+=($!)
  grep -m 1 '^READY' <(timeout 300 tail --pid $! -n +1 -F "$1.log")
}

"$mgrp" module pack nuget
start installed dev
"$mgrp" ceph --dir installed module install -i nuget-1.0.0.mgrp
"$mgrp" ceph --dir installed nuget | grep -C 10 '^System.Formats.Tar 99'

start debugged module dev nuget --debug
"$mgrp" ceph --dir debugged module reload nuget
"$mgrp" ceph --dir debugged nuget | grep -C 10 '^System.Formats.Tar 99'

cp -r "$assets/nuget" "$assets/newer-assembly" "$(mktemp -d -p . shared.XXXX)"
sed -i 's/"sandbox": {}/"isolation": "shared"/' shared.*/nuget/plugin.json
for subcommand in check pack; do
  if "$mgrp" module "$subcommand" shared.*/nuget > refusal 2>&1; then
    echo "module $subcommand accepts newer framework assemblies in the shared process" >&2
    exit 1
  fi
  grep 'Use version 11.0.x' refusal
done
