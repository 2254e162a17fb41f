#!/bin/bash
# generated-modules.sh MGRP PREFIX: the modules of 'mgrp module new' pass their tests, and run in a sandbox on the Python and Node.js
# of PREFIX, whose programs must be first on the PATH. If PREFIX has no Node.js, only Python is tested.
# shellcheck source=../packaging/steps.sh
. "$(dirname "$0")/../packaging/steps.sh"
mgrp=$(realpath "$1")
prefix=$(realpath "$2")
work=$(mktemp -d /tmp/mgrp-generated-XXXXXX)
cd "$work"

clean_up() {
  [ "$1" = 0 ] || tail -n 25 dev.log >&2 || true
  [ -z "${dev:-}" ] || dev_down || true
  rm -rf "$work"
}
trap 'clean_up $?' EXIT

unset CEPH_ARGS CEPH_CONF
ceph() { timeout 60 "$mgrp" ceph -c "$work/.mgrp/ceph.conf" "$@"; }

languages=(python) versions=$(python3 --version)
if [ -e "$prefix/bin/node" ]; then
  languages+=(javascript typescript) versions+=", Node.js $(node --version)"
fi

step "$versions"
dev_up "$mgrp" --mgrs 1

for language in "${languages[@]}"; do
  module=in_$language
  "$mgrp" module new "$module" --lang "$language" > /dev/null

  step "$module passes its tests"
  if [ "$language" = python ]; then
    says 'Ran [1-9].*OK' env -C "$module" MGRP="$mgrp" python3 -m unittest
  else
    says 'pass [1-9]' env -C "$module" MGRP="$mgrp" npm test
  fi

  step "$module runs in its sandbox, also after a reload"
  "$mgrp" module pack "$module"
  ceph module install -i "$module-0.1.0.mgrp"
  soon says 'Hello, Ada' ceph "$module" Ada
  ceph module reload "$module"
  says 'Hello, Ada' ceph "$module" Ada
  pid=$(ceph module info "$module" -f json | jq -e .pid)
  # A fallback to Jint or to another Python would prove nothing about these versions.
  says "^$prefix/bin/" readlink "/proc/$pid/exe"
  says 'Seccomp:.2' cat "/proc/$pid/status"
  says '"confined": *true' ceph module info "$module" -f json
done
step passed
