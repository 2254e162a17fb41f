#!/bin/bash
# mixed-versions.sh OLD NEW: the NEW mgrp opens a dev cluster that the OLD one (the newest release) made, and their managers fail over to
# each other on the monitors of both. Each must use the other's records, packages, transactions, API keys and CA. Needs curl and jq.
new=$(realpath "$2")
# shellcheck source=keeper.sh
. "$(dirname "$0")/keeper.sh"

is_active() { [ "$(ceph mgr stat | jq -r 'select(.available).active_name')" = "$1" ]; }

# pack_counter MGRP NAME FIELDS: the package's version is the number of the round.
pack_counter() {
  mkdir -p "$2"
  jq -n --arg name "$2" --arg version "$round.0.0" '{$name, $version, language: "python", capabilities: {store: ["*"]}} + '"$3" \
    > "$2/plugin.json"
  cat > "$2/module.py" << EOF
from mgr_module import MgrModule
from mgrp import route, transaction


class Module(MgrModule):
    @route("POST", "/count", perm="admin")
    def count(self, request):
        """Raise a number that is stored under many keys"""
        def add(store):
            number = int(store.get_store("copy/0") or 0) + 1
            for index in range(100):
                store.set_store(f"copy/{index}", str(number).rjust(1000))

        transaction(add)

    @route("GET", "/state")
    def state(self, request):
        """Show the version, the access to a file outside the sandbox, the stored numbers and the caller"""
        try:
            open("$work/outside").close()
            access = "reached"
        except PermissionError:
            access = "denied"
        numbers = [int(value) for value in self.get_store_prefix("copy/").values()]
        return f"$round.0.0 {access} {len(numbers)} of {set(numbers)} for {request.caller}"
EOF
  "$1" module pack "$2" --no-check > /dev/null
}

# pack_counters MGRP
pack_counters() {
  pack_counter "$1" confined '{}'
  pack_counter "$1" exempt '{sandbox: false}'
}

# call KEY PATH [CURL_OPTION...]: prints the response and its status. The client trusts only the CA of this round.
call() {
  local url
  url=$(ceph mgr services | jq -er .rest) || return
  curl -sS --noproxy '*' -m 20 --cacert trusted.crt -u "$1:$(< "$1.key")" -w ' %{http_code}' "${@:3}" "${url}api/v2/$2"
}

# create_key KIND [OPTION...]
create_key() { ceph auth_key_create "$1-$round" "${@:2}" > "$1-$round.key"; }

serves_new_ca() { ceph rest cert show > trusted.crt && fails cmp -s previous.crt trusted.crt && says ' 200$' call "full-$round" session; }

# write_shared MGRP: the active manager, which has that version, stores packages, keys, a CA and transactions for the next one.
write_shared() {
  local name
  pack_counters "$1"
  for name in confined exempt; do
    if [ "$round" = 1 ]; then
      ceph module install --grant -i "$name-$round.0.0.mgrp"
    else
      ceph module upgrade "$name" --grant --watch-seconds 0 -i "$name-$round.0.0.mgrp"
    fi
  done

  soon ceph rest cert show
  create_key full
  create_key reader --read-only
  create_key user --module confined
  create_key admin --admin-of confined --identity "team-$round" --expires 1d
  [ "$round" = 1 ] || ceph auth_key_delete "full-$((round - 1))"

  ceph rest cert show > previous.crt
  ceph config-key rm mgr/rest/crt
  soon serves_new_ca

  says '^ 204$' call "admin-$round" module/confined/routes/count -X POST
  says '^ 204$' call "full-$round" module/exempt/routes/count -X POST
}

# check_shared MGRP: the active manager has that version.
check_shared() {
  local name numbers="100 of \{$round\}"
  soon says "^$round.0.0 denied $numbers for team-$round 200$" call "admin-$round" module/confined/routes/state
  soon says "^$round.0.0 reached $numbers for reader-$round 200$" call "reader-$round" module/exempt/routes/state
  ceph rest cert show | cmp - trusted.crt

  says ' 200$' call "full-$round" cluster/log
  says ' 403$' call "reader-$round" cluster/log
  says ' 200$' call "user-$round" module/confined/routes/state
  says ' 403$' call "user-$round" module/confined/routes/count -X POST
  says ' 403$' call "admin-$round" module/exempt/routes/state
  [ "$round" = 1 ] || says ' 401$' call "full-$((round - 1))" session

  # Both versions pack the same source into packages that mean the same.
  pack_counters "$1"
  for name in confined exempt; do says 'installed already' ceph module upgrade "$name" --grant -i "$name-$round.0.0.mgrp"; done
}

# take_over MGRP: the active manager, which has that version, reads what its predecessor has stored, and starts the next round.
take_over() {
  check_state 2.0.0
  check_shared "$1"
  write_state
  write_shared "$1"
}

# fail_over FROM TO MGRP
fail_over() {
  soon says '"num_standby": *1' ceph mgr stat
  ceph mgr fail "$1"
  soon is_active "$2"
  take_over "$3"
}

# fail_over_and_back MGRP OWN: from the cluster's OWN version to a manager of MGRP, which must download the packages.
fail_over_and_back() {
  ceph auth get-or-create mgr.other mon 'profile mgr' osd 'allow *' mds 'allow *' > keyring
  "$1" mgr run --id other -c .mgrp/ceph.conf -k keyring --state "$work/state-$round" >> other.log 2>&1 &
  local manager=$!
  fail_over x other "$1"
  fail_over other x "$2"
  kill "$manager"
  wait "$manager"
  ceph mgr fail other
}

touch outside
make_old_cluster
write_shared "$old"

step "a new manager on the old monitor"
fail_over_and_back "$new" "$old"
dev_down

step "the new version opens the cluster"
client=$new
dev_up "$new" --mgrs 1
take_over "$new"

step "an old manager on the new monitor"
fail_over_and_back "$old" "$new"

step "the previous package is still stored"
ceph module rollback keeper --from 2.0.0
says "1.0.0 $round-sample kept" ceph keeper work pool0
dev_down
step passed
