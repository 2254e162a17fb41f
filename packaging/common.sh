# shellcheck shell=bash
# Shared by the packaging scripts, which run in the root of the repository.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH
# Makes every restore and build import RuntimeVersion.targets.
export MGRP_PACKAGING=true

# shellcheck disable=SC2034 # The scripts that include this file use it.
declare -A rid=([amd64]=linux-x64 [arm64]=linux-arm64)

say() { echo "== $*"; }
stop() { echo "${0##*/}: $*" >&2; exit 1; }
quietly() { "$@" > "$work/log" 2>&1 || { tail -n 30 "$work/log" >&2; stop "failed: $*"; }; }

sysroot() { echo "$PWD/artifacts/packaging/sysroot/$1"; }

# for_each_part PART...: calls the script's own functions 'machine ARCH', 'tool' and 'sdks'.
for_each_part() {
  local part
  for part; do
    case $part in
      amd64 | arm64) machine "$part" ;;
      tool | sdks) "$part" ;;
      *) stop "there is no part '$part'; there are amd64, arm64, tool and sdks" ;;
    esac
  done
}
