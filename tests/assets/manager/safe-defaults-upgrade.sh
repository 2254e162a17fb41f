#!/bin/bash
# safe-defaults-upgrade.sh NEW OLD: two managers of the OLD mgrp (0.10.0) on ceph-mon are stopped after the upgrade steps of the
# changelog, and the NEW one takes their place. Every module must keep its access and its data. Needs curl, jq and openssl.
new=$(realpath "$1")
old=$(realpath "$2")
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

ceph() { timeout 90 ceph -c "$CEPH_CONF" "$@"; }
modules=(packed granted exempt writer sharer)

# module DIRECTORY FIELDS ACCESS: ACCESS is a Python expression that needs more than the default sandbox allows.
module() {
  local name=${1##*/}
  mkdir -p "$1"
  jq -n --arg name "$name" '{$name, version: "1.0.0", language: "python", capabilities: {store: ["*"]}} * '"$2" > "$1/plugin.json"
  cat > "$1/module.py" << EOF
from mgr_module import CLIWriteCommand, MgrModule, Option
from mgrp import route


class Module(MgrModule):
    MODULE_OPTIONS = [Option("color", default="none"), Option("token", secret=True)]

    def read_file(self):
        with open("$work/outside") as file:
            return file.read().strip()

    def write_object(self, text):
        with self.rados.open_ioctx("garden") as pool:
            pool.write_full("bed", text.encode())
        return "reached"

    @CLIWriteCommand("$name work")
    def work(self, text: str):
        """Store a note, and print the options and the earlier notes"""
        reached = $3
        notes = sorted(self.get_store_prefix("note/").values())
        self.set_store(f"note/{text}", text)
        return 0, " ".join([reached, self.get_module_option("color"), self.get_module_option("token")[::-1], *notes]), ""

    @route("GET", "/note")
    def note(self, request):
        """Show the first note"""
        return {"note": self.get_store("note/1")}
EOF
}

# edit DIRECTORY FILTER
edit() {
  jq "$2" "$1/plugin.json" > edited
  mv edited "$1/plugin.json"
}

# pack MGRP VERSION
pack() {
  edit packed ".version = \"$2\""
  timeout 90 "$1" module pack packed --no-check
  timeout 90 "$1" module sign "packed-$2.mgrp" --key key.pem
}

# start NAME MGRP
start() {
  mgrp=$2 manager "$1" "$work/plugins"
  soon says "$("$2" --version | cut -d ' ' -f 2)" ceph mgr metadata "$1"
}

# status KEY PATH
status() { curl -sk --noproxy '*' -m 20 -o body -w '%{http_code}' -u "$1" "https://127.0.0.1:31692/api/v2/$2"; }

has_no_problems() {
  local problems
  problems=$(ceph health detail -f json | jq -r '
    .checks | to_entries[] | select(.key | test("^MGR_MODULE|CRASH"))
    | "\(.key): \(.value.detail[].message // "no details")"') || return
  fails grep . <<< "$problems"
}

# Each round finds the notes of all earlier ones, and adds its own.
round=0
check() {
  local name notes
  notes=$(seq -s '' -f ' %g' "$round")
  round=$((round + 1))
  for name in "${modules[@]}"; do
    soon says "^reached green sample$notes( $round)?$" ceph "$name" work "$round"
  done
  says "^$round$" timeout 60 rados -c "$CEPH_CONF" -p garden get bed -
  soon says old-crash ceph crash ls
  soon says 200 status "ada:$full_key" cluster/osd
  says 200 status "red:$module_key" module/packed/routes/note
  says '"note": *"1"' cat body
  says 403 status "red:$module_key" cluster/osd
  says 401 status ada:wrong cluster/osd
  says ops ceph module trust ls
  patience=30 soon has_no_problems
}

# fail_over FROM TO
fail_over() {
  step "from mgr.$1 to mgr.$2"
  soon says "standbys: $2" ceph -s
  ceph mgr fail "$1"
  active "$2"
  check
}

step "the old version runs the modules"
NO_MGR=1 NO_MDS=1 cluster 31690 1 'osd_pool_default_size = 1'
ceph osd pool create garden 1
ceph config set mgr mgr/rest/server_port 31692 --force
echo reached > outside
module packed '{}' 'self.read_file()'
module plugins/granted '{}' 'self.read_file()'
module plugins/exempt '{}' 'self.read_file()'
module plugins/writer '{capabilities: {rados: true}}' 'self.write_object(text)'
module plugins/sharer '{isolation: "shared"}' 'self.read_file()'
start y "$old"
active y
start z "$old"

# This package has no signature, because the key is trusted only afterwards.
timeout 90 "$old" module pack /usr/share/ceph/mgr/crash --version 16.2.15 --no-check
soon ceph module install -i crash-16.2.15.mgrp
jq -n --arg time "$(date -ud '30 days ago' +%FT%T.000000Z)" '{crash_id: "old-crash", timestamp: $time, entity_name: "osd.0"}' > crash.json
soon ceph crash post -i crash.json

openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out key.pem
openssl pkey -in key.pem -pubout -out key.pub
ceph module trust add ops -i key.pub
pack "$old" 1.0.0
ceph module install -i packed-1.0.0.mgrp
for name in rest "${modules[@]}"; do soon ceph mgr module enable "$name"; done
for name in "${modules[@]}"; do
  soon ceph config set mgr "mgr/$name/color" green
  printf elpmas > secret
  soon ceph module secret set "$name" token -i secret
done
soon ceph auth_key_list
full_key=$(ceph auth_key_create ada)
module_key=$(ceph auth_key_create red --module packed)
check

step "step 1 of the changelog: level 0.9"
for directory in packed plugins/*; do edit "$directory" '.level = "0.9"'; done
pack "$old" 1.1.0
ceph module upgrade packed --grant --watch-seconds 0 -i packed-1.1.0.mgrp

step "step 3 of the changelog: the option or a grant"
ceph config set mgr mgr/exempt/sandbox off
ceph config set mgr mgr/writer/sandbox off
edit plugins/granted ".sandbox.files.read = [\"$work/outside\"]"
check

step "all managers are stopped, and the new version starts"
stop mgr.z
stop mgr.y
start y "$new"
active y
start z "$new"
check

step "a package of the new version"
edit packed '.sandbox = false'
pack "$new" 2.0.0
ceph module upgrade packed --grant --watch-seconds 0 -i packed-2.0.0.mgrp
fail_over y z
says '2\.0\.0' ceph module info packed

step "the manifests replace the option, and lose the level"
for directory in plugins/*; do edit "$directory" 'del(.level)'; done
for name in exempt writer; do
  edit "plugins/$name" '.sandbox = false'
  ceph config rm mgr "mgr/$name/sandbox"
done
says '1\.1\.0 and runs' ceph module rollback packed --from 2.0.0
fail_over z y
says 'enforced: *files' ceph module info granted -f plain
step passed
