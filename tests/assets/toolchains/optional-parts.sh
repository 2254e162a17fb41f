#!/bin/bash
# optional-parts.sh PREFIX: in a copy of the checkout, the console and TypeScript support are skipped while their tools do not work,
# and built as soon as they do. PREFIX has a Node.js that is too old, and the PATH has a supported one.
# shellcheck source=../packaging/steps.sh
. "$(dirname "$0")/../packaging/steps.sh"
old=$(realpath "$1")/bin
cd "$(dirname "$0")/../../.."
work=$(mktemp -d /tmp/mgrp-optional-XXXXXX)
trap 'rm -rf "$work"' EXIT
git ls-files -z plugins/rest/frontend packaging plugin-sdk/javascript | tar --null -T - -c | tar -C "$work" -x
cd "$work"
unset MGRP_CONSOLE
scripts=(plugins/rest/frontend/build.sh plugin-sdk/javascript/vendor/build.sh)

# is_skipped REASON VARIABLE=VALUE...
is_skipped() {
  for script in "${scripts[@]}"; do
    says "Skipping [^:]*: $1" env "${@:2}" "$script"
    says "Cannot build [^:]*: $1" fails env "${@:2}" MGRP_CONSOLE=required npm_config_fetch_retries=0 "$script"
  done
  [ ! -e artifacts/console ]
  [ ! -e plugin-sdk/javascript/vendor/babel-parser.js ]
}

step "Node.js $("$old/node" --version)"
is_skipped 'Node.js .* is too old' PATH="$old:$PATH"

step "no Node.js, and no npm"
mkdir bin
for program in dirname flock cksum cat; do ln -s "$(command -v $program)" bin; done
is_skipped 'Node.js was not found' PATH="$work/bin"
ln -s "$(node -p process.execPath)" bin/node
is_skipped 'npm was not found' PATH="$work/bin"

step "an unreachable registry"
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
is_skipped ".*npm can reach its registry" npm_config_registry="http://127.0.0.1:$port" npm_config_replace_registry_host=always \
  npm_config_noproxy=127.0.0.1 npm_config_cache="$work/empty-cache"

step "a build that is killed during the installation"
for script in "${scripts[@]}"; do
  modules=${script%/*}/node_modules
  rm -rf "$modules"
  setsid "$script" > /dev/null 2>&1 &
  soon test -d "$modules"
  # On a fast machine, the build may already have finished.
  kill -KILL -- "-$!" || true
  wait "$!" || true
done

step "the next build has both parts"
for script in "${scripts[@]}"; do NODE_ENV=production "$script"; done
for file in artifacts/console/{index.html,console.js,licenses.md} plugin-sdk/javascript/vendor/{babel-parser.js,LICENSES.txt}; do
  [ -s "$file" ]
done
step passed
