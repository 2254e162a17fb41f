# shellcheck shell=bash
# For a suite of cases: runs the script that reads this twice, with SIDE=ceph and SIDE=mgrp, and prints the two columns.
# Fails when a case fails that gives no reason. The script's second argument is a pattern for the cases to run.
if [ -z "${SIDE:-}" ]; then
  out=$(mktemp -d)
  trap 'rm -r "$out"' EXIT
  for side in ceph mgrp; do SIDE=$side "$0" "$@" 3> "$out/$side" > /dev/null & done
  wait
  paste "$out/ceph" "$out/mgrp" | awk -F '\t' '
    BEGIN { print "Ceph  mgrp  case" }
    $1 == "end" && $4 == "end" { whole = 1; next }
    { printf "%-5s %-5s %s%s\n", $1, $4, $2, $3 ? ": " $3 : ""
      all++; theirs += ($1 == "pass"); ours += ($4 == "pass")
      excused = $3 ~ /^Ceph/ ? 1 : $3 ? 4 : 0
      wrong += ($1 != "pass" && excused != 1) || ($4 != "pass" && excused != 4) }
    END { printf "%-5d %-5d of %d cases\n", theirs, ours, all; exit wrong || !whole }'
  exit
fi

wanted=${2:-.}

# refused ERRNO WORDS...
refused() {
  local code=0
  ceph "${@:2}" || code=$?
  [ "$code" = "$1" ] || { echo "ceph ${*:2} ends with $code, not $1" >&2; return 1; }
}
shows() { says "$1" ceph "${@:2}"; }
lacks() { local said; said=$(ceph "${@:2}") && ! [[ $said =~ $1 ]]; }

# check LABEL [WHY IT FAILS]: runs the function 'steps' that stands before it, and then the suite's 'tidy'.
# A reason that begins with "Ceph" excuses that column, any other ours.
check() {
  [[ $1 =~ $wanted ]] || return 0
  local result=pass
  steps > case.log 2>&1 3>&- &
  wait $! || { result=FAIL; { echo "$SIDE, $1:"; tail -n 12 case.log; } >&2; }
  printf '%s\t%s\t%s\n' "$result" "$1" "${2:-}" >&3
  tidy
}

# cases FOLDER
cases() {
  for file in "$1"/*.sh; do . "$file"; done
  printf 'end\t\t\n' >&3
}
