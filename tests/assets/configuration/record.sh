#!/bin/bash
# Prints values.tsv again: for the type and text in each of its rows, the value that ceph-conf reports, or ! if it rejects the text.
# Needs Ceph 16.2 on the host, and 18.2 and 20.2 in the chroots that tests/README.md describes. Run it as root.
set -euo pipefail
roots=${MGRP_CEPH_ROOTS:-/tmp}
declare -A option=(
  [bool]=mon_allow_pool_delete [int]=mon_osd_force_trim_to [uint]=mgr_client_messages [size]=mgr_client_bytes [float]=mon_subscribe_interval
  [secs]=mon_op_history_duration [millisecs]=cephsqlite_lock_renewal_interval [uuid]=fsid
)

# ceph-conf skips a rejected text without a message. So a text counts as rejected if each of two defaults shows through.
declare -A defaults=(
  [bool]='true false' [float]='111.000000 222.000000' [uuid]='11111111-1111-1111-1111-111111111111 22222222-2222-2222-2222-222222222222'
)

value() { # ROOT TYPE TEXT
  local conf default name=${option[$2]} output shown=!
  conf=$(mktemp "$1/tmp/values-XXXXXX.conf")
  printf '[global]\n%s = "%s"\n' "$name" "$3" >"$conf"
  for default in ${defaults[$2]:-111 222}; do
    # 16.2 cannot set an option in milliseconds at all, and fails at the default already.
    output=$(CEPH_ARGS="--default-$name=$default" chroot "${1:-/}" ceph-conf -c "${conf#"$1"}" -n mon.a --show-config-value "$name" \
      2>/dev/null) || break
    if [[ $output != "$default" ]]; then
      shown=$output
      break
    fi
  done
  rm "$conf"
  echo "$shown"
}

printf 'type\ttext\t16.2\t18.2\t20.2\n'
tail -n +2 "$(dirname "$0")/values.tsv" | while IFS= read -r row; do
  type=$(cut -f1 <<<"$row")
  text=$(cut -f2 <<<"$row")
  printf '%s\t%s' "$type" "$text"
  for root in '' "$roots/ceph18" "$roots/ceph20"; do
    printf '\t%s' "$(value "$root" "$type" "$text")"
  done
  echo
done
