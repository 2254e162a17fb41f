# shellcheck shell=bash
# What the scripts of this folder have in common.
set -Eeuo pipefail
trap 'echo "${BASH_SOURCE[0]}:$LINENO failed: $BASH_COMMAND" >&2' ERR

step() { echo "== $SECONDS s: $*"; }

# says PATTERN COMMAND...: it succeeds, and prints that.
says() {
  local said
  said=$("${@:2}" 2>&1) && [[ $said =~ $1 ]] && return 0
  printf '%s does not say /%s/ but:\n%s\n' "${*:2}" "$1" "$said" >&2
  return 1
}

fails() { ! "$@"; }

# has_notices FILE: the file has the license texts of an installed mgrp's NuGet and npm packages.
has_notices() {
  says 'Sebastien Ros.*Redistribution and use' grep -A 8 '^Jint [0-9]' "$1" &&
    says 'Jason Miller.*Permission is hereby granted' grep -A 8 '^preact [0-9]' "$1"
}

# soon COMMAND...: it succeeds within two minutes, or $patience seconds.
soon() {
  local end=$((SECONDS + ${patience:-120})) began tenths
  while [ $SECONDS -lt $end ]; do
    began=${EPOCHREALTIME//[.,]/}
    "$@" > /dev/null 2>&1 && return 0
    # Twice as long as the command took, from 0.1 to 2 s: what an expensive command waits for needs the CPU too.
    tenths=$(((${EPOCHREALTIME//[.,]/} - began) / 50000))
    tenths=$((tenths < 1 ? 1 : tenths > 20 ? 20 : tenths))
    sleep "$((tenths / 10)).$((tenths % 10))"
  done
  "$@"
}

# dev_up MGRP [OPTION...], dev_down: a dev cluster in the working directory. It must report HEALTH_OK, or $dev_health.
dev_up() {
  : > dev.log
  "$1" dev "${@:2}" < /dev/null >> dev.log 2>&1 &
  dev=$!
  soon is_ready_or_gone || true
  says READY cat dev.log || return
  soon says "${dev_health:-HEALTH_OK}.*3 up.*active\+clean" "$1" ceph -s
}
is_ready_or_gone() { grep -q READY dev.log || ! kill -0 "$dev"; }
dev_down() { kill "$dev"; wait "$dev"; dev=; }

# overlay ROOT PACKAGES SHARED SCRIPT: runs 'SCRIPT inside' in a copy of ROOT that is gone afterwards, with all its processes.
overlay() {
  # shellcheck disable=SC2016
  unshare --mount --pid --fork --kill-child bash -ec '
    mount -t tmpfs none /mnt
    mkdir /mnt/{upper,work,root}
    mount -t overlay -o "lowerdir=$1,upperdir=/mnt/upper,workdir=/mnt/work" none /mnt/root
    cd /mnt/root
    mkdir packages shared assets
    mount --bind -o ro "$2" packages
    mount --bind -o ro "$3" shared
    mount --bind -o ro "${4%/*/*}" assets
    mount -t proc none proc
    mount -t tmpfs none dev
    cp -a /dev/{null,zero,random,urandom,fd,stdin,stdout,stderr} dev
    mkdir -m 1777 dev/shm
    exec env -i HOME=/root PATH=/usr/sbin:/usr/bin chroot . "/assets/packaging/${4##*/}" inside' \
    - "$1" "$(realpath "$2")" "$(realpath "$3")" "$(realpath "$4")"
}
