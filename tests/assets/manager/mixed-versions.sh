#!/bin/bash
# mixed-versions.sh OLD NEW [SAMPLE]: the NEW mgrp opens a dev cluster that the OLD one (0.3 or later) made, and their managers fail over
# to each other on the monitors of both. The records that OLD stored are written to the file SAMPLE. Needs jq.
# shellcheck source=../packaging/steps.sh
. "$(dirname "$0")/../packaging/steps.sh"
old=$(realpath "$1")
new=$(realpath "$2")
work=$(mktemp -d /tmp/mgrp-mixed-XXXXXX)
sample=$(realpath "${3:-$work/sample.json}")
cd "$work"

clean_up() {
  [ "$1" = 0 ] || tail -n 25 ./*.log .mgrp/mgr.x.log >&2 || true
  jobs -pr | xargs -r kill || true
  wait
  rm -rf "$work"
}
trap 'clean_up $?' EXIT

unset CEPH_CONF CEPH_ARGS
ceph() { timeout 60 "$old" ceph -c "$work/.mgrp/ceph.conf" "$@"; }

pack() {
  mkdir -p keeper
  # It has no level, because mgrp 0.7 and earlier refuse that field.
  cat > keeper/plugin.json << EOF
{"name": "keeper", "version": "$1", "language": "python", "capabilities": {"commands": ["osd pool create"]}}
EOF
  cat > keeper/module.py << EOF
from mgr_module import CLIWriteCommand, MgrModule, Option
from mgrp import every


class Module(MgrModule):
    MODULE_OPTIONS = [Option("token", secret=True)]

    @CLIWriteCommand("keeper work")
    def work(self, pool: str):
        """Create a pool, and print the version and the reversed token"""
        self.mon_command({"prefix": "osd pool create", "pool": pool})
        return 0, "$1 " + self.get_module_option("token")[::-1], ""

    @every("24h")
    def daily(self):
        pass
EOF
  "$old" module pack keeper --no-check
}

state() {
  ceph module secret ls
  ceph module schedule ls keeper
  ceph config-key get mgr/.packages/modules/keeper
}

# The bundled modules of two releases have different versions, which the active manager reports after 15 s.
module_problems() {
  local expected='^MGR_MODULE_VERSION: Module .(fsstatus|rest|webhook). is [0-9.]+ on mgr[.][a-z]+ and [0-9.]+ on'
  ceph health detail -f json | jq -r --arg expected "$expected" '
    .checks | to_entries[] | select(.key | startswith("MGR_MODULE"))
    | "\(.key): \(.value.detail[].message // "no details")" | select(test($expected) | not)'
}

is_unchanged() { state | diff expected -; }
is_active() { [ "$(ceph mgr stat | jq -r 'select(.available).active_name')" = "$1" ]; }

# The active manager stores a secret, a run, a pause and an action for the next one to read.
round=0
write_state() {
  round=$((round + 1))
  printf 'elpmas-%s' "$round" | ceph module secret set keeper token -i -
  ceph module schedule resume keeper daily
  ceph module schedule run keeper daily
  ceph module schedule pause keeper daily
  soon says "2.0.0 $round-sample" ceph keeper work "pool$round"
  soon says "pool$round" ceph config-key dump mgr/.actions/keeper
  state > expected
}

check_state() {
  local actions output
  soon says "2.0.0 $round-sample" ceph keeper work pool0
  soon is_unchanged
  actions=$(seq -s '.*' -f 'pool%g' "$round")
  says "$actions" ceph module actions keeper
  # In observe mode, no pool was created.
  output=$(ceph osd pool ls)
  fails grep -E 'pool[0-9]' <<< "$output"
  output=$(module_problems)
  fails grep . <<< "$output"
}

# fail_over FROM TO
fail_over() {
  soon says '"num_standby": *1' ceph mgr stat
  ceph mgr fail "$1"
  soon is_active "$2"
  check_state
  write_state
}

# fail_over_and_back MGRP: to a manager of that version, which must download the package.
fail_over_and_back() {
  ceph auth get-or-create mgr.other mon 'profile mgr' osd 'allow *' mds 'allow *' > keyring
  "$1" mgr run --id other -c .mgrp/ceph.conf -k keyring --state "$work/state-$round" >> other.log 2>&1 &
  local manager=$!
  fail_over x other
  fail_over other x
  kill "$manager"
  wait "$manager"
  ceph mgr fail other
}

step "the old version makes a cluster"
dev_up "$old" --mgrs 1
pack 1.0.0
ceph module install -i keeper-1.0.0.mgrp
pack 2.0.0
ceph module upgrade keeper -i keeper-2.0.0.mgrp
ceph module mode keeper observe
write_state
soon says '2\.0\.0' ceph config-key get mgr/.packages/managers/x
ceph config-key dump mgr/. | jq 'with_entries(select(.key | test("/keeper|/managers/")))' > "$sample"

step "a new manager on the old monitor"
fail_over_and_back "$new"
dev_down

step "the new version opens the cluster"
dev_up "$new" --mgrs 1
check_state
write_state

step "an old manager on the new monitor"
fail_over_and_back "$old"

step "the previous package is still stored"
ceph module rollback keeper
says "1.0.0 $round-sample" ceph keeper work pool0
dev_down
step passed
