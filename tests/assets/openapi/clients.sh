#!/bin/bash
# clients.sh MGRP: serves the tutorial's API in each language, and calls it with a client that openapi-typescript generates.
set -euo pipefail
mgrp=$(realpath "$1")
assets=$(dirname "$(realpath "$0")")
tutorial=$assets/../../../docs/start/build-an-api.md
work=$(mktemp -d)
cluster=
stop() { [ -z "$cluster" ] || { kill "$cluster"; wait "$cluster" || true; cluster=; }; }
trap 'stop; rm -rf "$work"' EXIT
cd "$work"
# shellcheck source=generators.sh
. "$assets/generators.sh"
install_typescript_generator

# The tutorial's first code block in a language.
block() { awk -v fence="\`\`\`$1" 'inside && /^```/ { exit } inside { print } $0 == fence { inside = 1 }' "$tutorial"; }
ceph() { "$mgrp" ceph --dir "$language/cluster" "$@"; }
find_document() {
  url=$(ceph mgr services | grep -m 1 -oE 'https://127[0-9.:]+') && fetch_document "$url/api/v2/module/quotas/openapi.json" "$admin"
}

for language in dotnet python javascript; do
  module=$language/plugins/quotas
  mkdir -p "$module"
  block json | sed "s/\"dotnet\"/\"$language\"/" > "$module/plugin.json"
  case $language in
    python) block python > "$module/module.py" ;;
    javascript) block js > "$module/index.mjs" ;;
    dotnet)
      block csharp > "$module/QuotasModule.cs"
      # shellcheck disable=SC2016 # MSBuild expands it.
      echo '<Project Sdk="Microsoft.NET.Sdk"><Import Project="$(MGRP_SDK)/MgrPlatform.Plugin.props" /></Project>' > "$module/quotas.csproj"
      ;;
  esac

  "$mgrp" dev --dir "$language/cluster" --plugin-path "$language/plugins" < /dev/null > "$language/log" 2>&1 &
  cluster=$!
  grep -q '^READY' <(timeout 180 tail --pid "$cluster" -n +1 -F "$language/log") || { cat "$language/log"; exit 1; }
  ceph mgr module enable quotas
  ceph osd pool create red 1
  admin=ada:$(ceph auth_key_create ada)
  for _ in $(seq 120); do find_document && break; sleep 1; done
  find_document
  team=red:$(ceph auth_key_create red --module quotas)

  echo "$language:"
  call_with_typescript "$assets/tutorial.mts" "$team"
  stop
done
