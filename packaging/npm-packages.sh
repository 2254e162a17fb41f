# shellcheck shell=bash
# Decides whether a part of mgrp that needs Node.js and npm is built. The scripts of the console and of TypeScript support source this.
# These parts are optional, so a missing tool skips them. With MGRP_CONSOLE=required, as in CI and for a release, it is an error.

# skip PART REASON: exits. The MSBuild targets show a line that starts with "Skipping" as a warning.
skip() {
  if [ "${MGRP_CONSOLE:-}" = required ]; then
    echo "Cannot build $1, which MGRP_CONSOLE=required demands: $2" >&2
    exit 1
  fi
  echo "Skipping $1: $2"
  exit 0
}

# install_or_skip PART PROBE...: installs the packages of the working directory, and locks it until the script exits.
# The command PROBE must load the native code of the packages, because npm reports success even if it could not download that code.
install_or_skip() {
  local part=$1 oldest=26
  local remedy="Install npm and Node.js $oldest or later, and build again."
  local node wanted stamp=node_modules/.installed-for
  node=$(node -p 'process.version + " on " + process.arch' 2> /dev/null) || skip "$part" "Node.js was not found. $remedy"
  [[ $node =~ ^v([0-9]+) && ${BASH_REMATCH[1]} -ge $oldest ]] || skip "$part" "Node.js $node is too old. $remedy"

  exec 9< package.json
  flock 9 # Two builds may run at once.
  # Which packages npm selects depends on the version of Node.js.
  wanted="$node $(cksum < package-lock.json)"
  [ "$(cat $stamp 2> /dev/null)" != "$wanted" ] || return 0

  command -v npm > /dev/null || skip "$part" "npm was not found. $remedy"
  # The stamp is written last, so that the next build repeats an interrupted installation.
  rm -f $stamp
  # By default, npm waits more than a minute for an unreachable registry, and every build would repeat that.
  local limit=240 retries=(--fetch-retries=1 --fetch-retry-mintimeout=1000 --fetch-timeout=30000)
  [ "${MGRP_CONSOLE:-}" != required ] || limit=540 retries=()
  remedy="Check that npm can reach its registry, and build again."
  timeout --foreground --kill-after=5 $limit npm ci --include=dev --include=optional --ignore-scripts --no-audit --no-fund \
    --no-update-notifier "${retries[@]}" || skip "$part" "'npm ci' failed in $PWD, or took more than $limit s. $remedy"
  "${@:2}" > /dev/null || skip "$part" "the packages that npm has installed in $PWD do not load. $remedy"
  echo "$wanted" > $stamp
}
