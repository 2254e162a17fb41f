# shellcheck shell=bash
# What mixed-versions.sh and old-records.sh share: a dev cluster of the mgrp in $1, with a module that has a record of each kind.
# shellcheck source=../packaging/steps.sh
. "$(dirname "$0")/../packaging/steps.sh"
old=$(realpath "$1")
work=$(mktemp -d /tmp/mgrp-keeper-XXXXXX)
cd "$work"

clean_up() {
  [ "$1" = 0 ] || tail -n 25 ./*.log .mgrp/mgr.x.log >&2 || true
  jobs -pr | xargs -r kill || true
  wait
  rm -rf "$work"
}
trap 'clean_up $?' EXIT

unset CEPH_CONF CEPH_ARGS
client=$old
ceph() { timeout 60 "$client" ceph -c "$work/.mgrp/ceph.conf" "$@"; }

# manifest_fields MGRP: what that version needs in the manifest.
manifest_fields() {
  case $("$1" --version) in
    # mgrp 0.7 and earlier refuse a level. Without one, 0.8 and 0.9 record an outdated level in the package.
    *' '0.[0-9].*) echo '{}' ;;
    *' '0.10.*) echo '{"level": "0.9"}' ;;
    # The module works in observe mode. In the packages of the releases above, the missing field must keep this meaning.
    *) echo '{"held_changes": "succeed"}' ;;
  esac
}

# pack MGRP VERSION
pack() {
  mkdir -p keeper
  manifest_fields "$1" | jq --arg version "$2" '
    {name: "keeper", $version, language: "python", capabilities: {commands: ["osd pool create"], store: ["*"]}} + .' > keeper/plugin.json
  cat > keeper/module.py << EOF
from mgr_module import CLIWriteCommand, MgrModule, Option
from mgrp import every


class Module(MgrModule):
    MODULE_OPTIONS = [Option("token", secret=True)]

    @CLIWriteCommand("keeper work")
    def work(self, pool: str):
        """Create a pool, and print the version, the reversed token and a stored value"""
        self.mon_command({"prefix": "osd pool create", "pool": pool})
        return 0, f"$2 {self.get_module_option('token')[::-1]} {self.get_store('note')}", ""

    @CLIWriteCommand("keeper note")
    def note(self, text: str):
        """Store a value"""
        self.set_store("note", text)
        return 0, "", ""

    @every("24h")
    def daily(self):
        pass
EOF
  "$1" module pack keeper --no-check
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

# The active manager stores a secret, a run, a pause and an action for the next one to read.
round=0
write_state() {
  round=$((round + 1))
  printf 'elpmas-%s' "$round" | ceph module secret set keeper token -i -
  ceph module schedule resume keeper daily
  ceph module schedule run keeper daily
  ceph module schedule pause keeper daily
  soon says "$round-sample kept" ceph keeper work "pool$round"
  soon says "pool$round" ceph config-key dump mgr/.actions/keeper
  state > expected
}

# check_state VERSION
check_state() {
  local actions output
  soon says "$1 $round-sample kept" ceph keeper work pool0
  soon is_unchanged
  actions=$(seq -s '.*' -f 'pool%g' "$round")
  says "$actions" ceph module actions keeper
  # In observe mode, no pool was created.
  output=$(ceph osd pool ls)
  fails grep -E 'pool[0-9]' <<< "$output"
  output=$(module_problems)
  fails grep . <<< "$output"
}

# The old version installs and upgrades the module, and stores its records.
make_old_cluster() {
  step "the old version makes a cluster"
  dev_up "$old" --mgrs 1
  pack "$old" 1.0.0
  ceph module install -i keeper-1.0.0.mgrp
  pack "$old" 2.0.0
  ceph module upgrade keeper -i keeper-2.0.0.mgrp
  ceph keeper note kept
  ceph module mode keeper observe
  write_state
  soon says '2\.0\.0' ceph config-key get mgr/.packages/managers/x
}
