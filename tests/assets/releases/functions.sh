# shellcheck shell=bash
# The functions that a step of a session can call. The stored session uses them, so keep their behavior.
# shellcheck source=../packaging/steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../packaging/steps.sh"
trap - ERR # It names a line in a file, which a step does not have.
patience=60
MODULES=(replay_py replay_js replay_cs)

mgrp() { "$MGRP" "$@"; }
ceph() { mgrp ceph --dir cluster "$@"; }

# batch: runs the commands on stdin with one client. As with Ceph's CLI, only stderr shows that one of them has failed.
batch() {
  ceph 2> batch.errors
  fails grep -A 5 -E '^(Error|Invalid|no valid)' batch.errors >&2
}

# each COMMAND...: runs each command for the module of each language, which replaces the @.
each() {
  local module
  for module in "${MODULES[@]}"; do printf '%s\n' "${@//@/$module}"; done | batch
}

# find_api: saves the URL of the active manager's REST API.
find_api() { ceph mgr services | jq -er .rest > api.url; }

# api PATH [CURL_OPTION...]: sends a request to the REST API.
api() { curl -sSk --noproxy '*' -u "replay:$(< api.key)" "$(< api.url)api/v2/$1" "${@:2}"; }

# send PREFIX [ARGUMENTS]: like 'ceph -f json', with less CPU time. The arguments are members of a JSON object.
send() { api cluster/command --fail-with-body --json "{\"prefix\": \"$1\", \"format\": \"json\"${2:+, $2}}" | jq -r '.stdout // .detail'; }

# route MODULE PATH [BODY]: prints the response and its status, and fails from status 400. With a body, the method is POST.
route() { api "module/$1/routes$2" --fail-with-body -w ' %{http_code}\n' ${3:+--json "$3"}; }

# routes PATH [BODY]: calls that route in each language.
routes() {
  local module
  for module in "${MODULES[@]}"; do route "$module" "$@" || return; done
}

# status MODULE PATH [BODY]: prints only the status, for a request that may be refused.
status() { api "module/$1/routes$2" -o /dev/null -w '%{http_code}\n' ${3:+--json "$3"}; }

# unpack MODULE DIRECTORY: extracts the files that the module's author has.
unpack() {
  mkdir -p "$2"
  tar -xzf "$1-1.0.0.mgrp" --no-same-owner -C "$2" "$1"
}

# jobs_are STATUS: the job of each language has that status.
jobs_are() { send 'module job ls' | jq -e --arg status "$1" 'map(select(.status == $status)) | length == 3' > /dev/null; }

# bundled_names: lists the REST API's routes, and the commands, arguments and options of the bundled modules.
bundled_names() {
  local module
  api openapi.json -f | jq -r '.paths | to_entries[] | select(.key | test("replay_") | not) | "route \(.key) \(.value | keys[])"'
  for module in $(api module -f | jq -r '.[].name | select(test("^replay_|^spool$") | not)'); do
    api "module/$module" -f
  done | jq -r '
    "option \(.name) \(.options[])",
    (.commands[].cmd | sub(" [^ ]*=.*"; "") as $prefix | "command \($prefix)", "command \($prefix) --\(scan("name=(\\w+)")[0])")'
}

# dump_store: prints the commands that give another cluster the same records. Each package fits into one chunk.
# The key of a job or schedule ends with the epoch of its manager, which must be in the past of that cluster.
dump_store() {
  ceph config-key dump mgr/ | jq -r '
    to_entries[] | select(.key | test("/replay_"))
    | .key |= sub("(?<record>^mgr/[.](jobs|schedules)/.*)/[0-9]+$"; "\(.record)/1")
    | (select(.key | startswith("mgr/.packages/modules/"))
       | "config-key set mgrp/packages/\(.value | fromjson.current.upload)/0 -i \(.key | split("/")[-1])-1.0.0.mgrp"),
      @sh "config-key set \(.key) \(.value)"'
  ceph config dump -f json | jq -r '.[] | select(.name | test("/replay_")) | @sh "config set mgr \(.name) \(.value) --force"'
}

# restore: a standby takes over the release's installed packages and their records, as it does after an upgrade.
restore() {
  local packages=(replay_*.mgrp)
  ceph auth_key_create replay > api.key
  {
    cat store.txt
    printf 'mgr module enable %s --force\n' "${packages[@]%-*}"
    echo 'mgr fail'
  } | batch
  soon find_api
}

# all_run: every restored package runs.
all_run() {
  local packages=(replay_*.mgrp)
  soon are_running ${#packages[@]} || { ceph module ls; return 1; }
}

# are_running COUNT: that many of the packages run.
are_running() {
  api module -f | jq -e --argjson count "$1" 'map(select(.state == "running" and .name[:7] == "replay_")) | length == $count'
}
